import type { LiveCluster } from "../cluster/live_cluster.ts";
import { mapLimit } from "../concurrency.ts";
import { checkContents } from "../pack/upload/check_contents.ts";
import { checkPackFile } from "../pack/upload/pack_file.ts";
import {
  type MirrorSurvey,
  openPackSession,
  type PackSession,
  type StoredEntries,
  surveyMirror,
} from "../pack/upload/pack_session.ts";
import { localPack, uploadedPack } from "../pack/upload/readable_pack.ts";
import { planTransfers, sizeOf, type StoredPack, storedPack } from "../pack/upload/stored_pack.ts";
import { assertRoom, mebibytes } from "../pack/upload/upload_pack.ts";
import type { PackSupport } from "../preflight/check_pack.ts";
import type { ConnectedNode } from "../runs/connect_nodes.ts";
import { distributePack } from "./distribute_pack.ts";
import type { Stage } from "./plan.ts";

/** What has to happen before nodes can download from the masters. Without `pack` in the definition, it is empty. */
export interface PackService {
  readonly stages: readonly Stage[];
  /** For the preflight checks. */
  readonly pack?: PackSupport | undefined;
}

export interface PackServiceOptions {
  /** Whether masters compute the checksums of what they have. Otherwise, only sizes count. */
  readonly verifies?: boolean;
  /** Whether a stage starts the mirrors of masters in the cluster, because other nodes may come before their scripts. */
  readonly startsMirrors?: boolean;
}

interface Mirror extends MirrorSurvey {
  readonly master: ConnectedNode;
  readonly session: PackSession;
  readonly stored: StoredEntries;
}

/**
 * Checks the definition's pack, and plans its upload to the masters that lack it.
 * @throws PreconditionError if the file is wrong, or a master has no room for it
 */
export async function planPackService(
  cluster: LiveCluster,
  { verifies = false, startsMirrors = false }: PackServiceOptions = {},
): Promise<PackService> {
  const { spec, packFile = "", ports, runs } = cluster;
  const sha256 = spec.definition.pack?.sha256;
  if (sha256 === undefined) return { stages: [] };
  const program = await runs.scripts.program("pack");
  await using sessions = new AsyncDisposableStack();
  const mirrors = await mapLimit(cluster.masters, cluster.concurrency, async (master) => {
    const { connection, node } = master;
    const session = sessions.use(await openPackSession(connection, program, node.nodeName));
    const [survey, stored] = await Promise.all([
      surveyMirror(session, node, sha256),
      session.ask("parts", verifies ? "contents" : "sizes"),
    ]);
    return { ...survey, master, session, stored };
  });
  const starts = startsMirrors ? startStages(mirrors) : [];
  const lacking = mirrors.filter(({ isComplete, stored }) =>
    !isComplete || stored.damaged.length > 0
  );
  if (lacking.length === 0 && mirrors[0] !== undefined) {
    const uploaded = await uploadedPack(mirrors[0].session, sha256);
    return { stages: starts, pack: await checkContents(spec, uploaded, ports.clock.now()) };
  }
  const file = await checkPackFile(packFile, sha256, cluster);
  const pack = await checkContents(spec, localPack(file, ports.files), ports.clock.now());
  const stored = { ...storedPack(file, ports.files), sha256 };
  return { stages: [uploadStage(cluster, stored, lacking), ...starts], pack };
}

function uploadStage(
  cluster: LiveCluster,
  pack: StoredPack & { readonly sha256: string },
  mirrors: readonly Mirror[],
): Stage {
  const details = mirrors.map(({ master: { node: { nodeName } }, stored }) => {
    const transfers = planTransfers(pack, stored);
    assertRoom(nodeName, transfers, stored);
    return `${nodeName}: ${mebibytes(sizeOf(transfers))}`;
  });
  return {
    title: `upload ${cluster.spec.definition.pack?.file} to the masters`,
    details,
    runs: [],
    before: () => distributePack(cluster, pack, mirrors),
  };
}

function startStages(mirrors: readonly Mirror[]): Stage[] {
  const nodes = mirrors
    .filter(({ isServing, master: { greeting } }) =>
      !isServing && greeting.joined && greeting.run === null
    )
    .map(({ master }) => master.node.nodeName);
  if (nodes.length === 0) return [];
  const runs = [{ script: "start_mirror", nodes }] as const;
  return [{
    title: "start the mirrors",
    details: nodes,
    runs,
  }];
}
