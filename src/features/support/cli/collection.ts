import type { CommandContext } from "../../../cli/cli_context.ts";
import type { ReachedNodes, ReadOptions } from "../../../cli/session/reach_nodes.ts";
import type { ClusterStatus } from "../../../cluster/cluster_status.ts";
import type { KnownSecrets } from "../known_secrets.ts";
import type { SupportArchive } from "../support_archive.ts";

/** The options of `hakube support`. */
export type SupportOptions = ReadOptions & {
  readonly logDir: string;
  readonly concurrency: number;
  readonly force?: true | undefined;
  readonly allowUnmasked?: true | undefined;
};

/** Reads what `hakube status` reports. */
export type StatusReport = (
  access: ReachedNodes,
  path: string,
  options: ReadOptions,
  context: CommandContext,
) => Promise<
  { readonly status: ClusterStatus; readonly describe: (status: ClusterStatus) => string }
>;

/** What all code shares that collects evidence. */
export interface Collection {
  /** Of the definition. */
  readonly path: string;
  readonly options: SupportOptions;
  readonly context: CommandContext;
  readonly statusReport: StatusReport;
  readonly archive: SupportArchive;
  readonly secrets: KnownSecrets;
}
