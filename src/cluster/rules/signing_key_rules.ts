import { Buffer } from "node:buffer";
import { builtInPrograms } from "../../assets/scripts/library.ts";
import type { NodeDefinition, PackageManager } from "../../definition/cluster_definition.ts";
import { ConnectionError } from "../../errors.ts";
import type { Ports, SshConnection } from "../../ports.ts";
import {
  acceptHint,
  decisiveCopy,
  describeEnd,
  type EndingKey,
  keyCopy,
  warningTime,
} from "../../preflight/key_end.ts";
import type { DownloadSettings } from "../../preflight/node_downloads.ts";
import { ignoredChecks } from "../../preflight/preflight_report.ts";
import { openPreflight } from "../../preflight/preflight_protocol.ts";
import { QuickDownloads } from "../../preflight/quick_downloads.ts";
import { listRepositories, type Repository } from "../../preflight/repositories.ts";
import { type Background, type Rule, rule } from "./rule.ts";

export const signingKeyRule: Rule = rule({
  id: "signing-key",
  reads: {},
  blocks: [],
  find: (_, background) =>
    (background.endingKeys ?? []).map((key) => describe(key, background)).toSorted()
      .map((message) => ({ message, isNote: true })),
});

function describe(key: EndingKey, { spec, now }: Background): string {
  const what = `the signing key of the ${key.name}`;
  if (key.isRevoked) return `${what} has been revoked, so no node can be added or upgraded`;
  const condition = key.isCertain
    ? "without an extended copy"
    : "unless the repository has an extended copy (hakube could not find out)";
  const end = describeEnd(key.end, now.getTime());
  return `${what} ${end}; ${condition}, no node can be added or upgraded after that; ` +
    acceptHint(spec.definition, key.fingerprint);
}

/**
 * Finds the keys that end before long, for `hakube status`.
 *
 * One node for each package manager shows the keys that it has. It asks a repository only if such a key is missing or
 * ends soon, because the repository may have an extended copy.
 */
export class SigningKeyReader {
  readonly #asked = new Set<PackageManager>();
  readonly #found = new Map<string, EndingKey>();

  constructor(
    private readonly settings: DownloadSettings,
    private readonly ports: Pick<Ports, "files" | "clock">,
  ) {}

  /** Asks a node if it is the first one of its kind. A failure is no finding, because the cluster does not need the keys. */
  readonly read = async (node: NodeDefinition, connection: SshConnection): Promise<void> => {
    const { definition } = this.settings;
    if (definition.pack !== undefined || this.#asked.has(node.packageManager)) return;
    if (ignoredChecks(definition, []).has("signing-keys")) return;
    this.#asked.add(node.packageManager);
    const program = await builtInPrograms(this.ports.files).program("preflight");
    try {
      const session = await openPreflight(connection, program, node.nodeName);
      await using downloads = new QuickDownloads(session, this.settings, this.ports.clock);
      const answer = await session.ask("keys");
      for (const repository of listRepositories(definition, node, answer)) {
        const { name, fingerprint, mirrorKey } = repository;
        if (definition.acceptExpiredKeys?.includes(fingerprint)) continue;
        const installed = Buffer.from(answer[mirrorKey], "base64");
        const key = await this.#find(repository, installed, downloads);
        if (key !== undefined) this.#found.set(`${name} ${fingerprint}`, key);
      }
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error;
    }
  };

  get endingKeys(): EndingKey[] {
    return [...this.#found.values()];
  }

  /** @param installed the node's file with the key @returns undefined if the key lasts, or if hakube finds no copy */
  async #find(
    { name, keyUrl, newerKeyUrls: urls, fingerprint, mirror }: Repository,
    installed: Uint8Array,
    downloads: QuickDownloads,
  ): Promise<EndingKey | undefined> {
    const until = this.ports.clock.now().getTime() + warningTime;
    const onNode = keyCopy(keyUrl, installed, fingerprint);
    if (onNode !== undefined && onNode.end > until) return undefined;
    const read = (url: string): Promise<Uint8Array | undefined> => downloads.read({ url, mirror });
    const served = keyCopy(keyUrl, await read(keyUrl) ?? new Uint8Array(), fingerprint);
    const key = served ? await decisiveCopy(served, { fingerprint, urls, until, read }) : onNode;
    if (key === undefined || !key.isRevoked && key.end > until) return undefined;
    return { ...key, name, fingerprint, isCertain: served !== undefined && !downloads.isLate };
  }
}
