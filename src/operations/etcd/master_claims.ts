import { quote } from "../../text.ts";
import { ConnectionError, PreconditionError } from "../../errors.ts";
import type { Ports } from "../../ports.ts";
import type { ConnectedNode } from "../../runs/connect_nodes.ts";
import type { Claim, NodeGreeting } from "../../runs/launcher.ts";
import { runIdPrefix } from "../../runs/script_runs.ts";
import { SnapshotSession } from "../../snapshots/snapshot_session.ts";
import { quoteForShell } from "../../quote_for_shell.ts";

/** The master to claim, and what it reports now. */
type Master = Pick<ConnectedNode, "connection" | "node"> & {
  readonly greeting: Pick<NodeGreeting, "claim">;
};

/** The `source` of the restore in a rollback starts with this, so that `hakube etcd restore` cannot finish only half of it. */
export const rollbackSource = "rollback-";

export interface ClaimOptions {
  readonly clusterName: string;
  /** The operation, which is the same when the user runs the same command again. */
  readonly operation: Pick<Claim, "command" | "source">;
  readonly startedBy: string;
  /** Whether to replace the claims of other operations. */
  readonly takeOver: boolean;
  /** The last revision that the assets know. */
  readonly recordedRevision: string | undefined;
  readonly ports: Pick<Ports, "clock" | "random">;
  /** Text of `lib/sessions/snapshot.sh`. */
  readonly program: string;
}

/**
 * Claims masters for an operation that stops etcd. Without etcd there is no lock in etcd, so each master keeps a file
 * that names the operation and refuses others (docs/development/design.md).
 */
export class MasterClaims {
  private constructor(
    /** Set by the first run of the operation. */
    readonly claim: Omit<Claim, "startedAt">,
    /** The claim of an interrupted run of the same operation. */
    readonly resumed: Claim | undefined,
    /** The newest revision on each master, by name. */
    readonly revisions: ReadonlyMap<string, bigint>,
    readonly masters: readonly Master[],
    readonly program: string,
  ) {}

  /**
   * Plans the claims. Nothing is changed yet.
   * @throws PreconditionError when another operation has claimed a master
   */
  static async plan(masters: readonly Master[], options: ClaimOptions): Promise<MasterClaims> {
    const { clusterName, operation, recordedRevision = "0", ports, program } = options;
    const resumed = findResumed(masters, options);
    const measured = await Promise.all(masters.map(async (master) => {
      await using session = await openSession(master, program);
      return [master.node.nodeName, await session.revision()] as const;
    }));
    const floor = [BigInt(recordedRevision), ...measured.map(([, revision]) => revision)]
      .reduce((one, other) => one > other ? one : other);
    const claim = resumed ?? {
      ...operation,
      token: `${clusterName}-${runIdPrefix(ports)}`,
      revisionFloor: `${floor}`,
      startedBy: options.startedBy.replaceAll(/[^A-Za-z0-9@._-]/g, "_") || "unknown",
    };
    return new MasterClaims(claim, resumed, new Map(measured), masters, program);
  }

  /**
   * Claims all masters, or none.
   * @throws PreconditionError when another operation was faster; ConnectionError
   */
  async take(): Promise<void> {
    const claimed = await Promise.allSettled(this.masters.map(async (master) => {
      await using session = await openSession(master, this.program);
      await session.claim(this.claim, master.greeting.claim?.token);
    }));
    const failed = claimed.find((result) => result.status === "rejected");
    if (failed === undefined) return;
    if (this.resumed === undefined) await this.release();
    throw failed.reason;
  }

  /** Removes the claims. A master that does not answer keeps its claim until the same command runs again. */
  async release(): Promise<void> {
    await Promise.all(this.masters.map(async (master) => {
      try {
        await using session = await openSession(master, this.program);
        await session.release(this.claim.token);
      } catch (error) {
        if (!(error instanceof ConnectionError)) throw error;
      }
    }));
  }
}

function openSession({ connection, node }: Master, program: string): Promise<SnapshotSession> {
  return SnapshotSession.open(connection, program, node.nodeName);
}

/** @throws PreconditionError when another operation has claimed a master */
function findResumed(
  masters: readonly Master[],
  { operation: { command, source }, takeOver }: ClaimOptions,
): Claim | undefined {
  const resumed = masters.map(({ greeting: { claim } }) => claim)
    .find((claim) => claim?.command === command && claim.source === source);
  for (const { node, greeting: { claim } } of masters) {
    if (takeOver || claim === undefined || claim.token === resumed?.token) continue;
    const isRollback = claim.command === "restore" && claim.source.startsWith(rollbackSource);
    throw new PreconditionError(
      `${quote(node.nodeName)} is claimed by "hakube ${
        isRollback ? "rollback" : `etcd ${claim.command}`
      }", ` +
        `which ${claim.startedBy} started at ${claim.startedAt}`,
      [
        isRollback
          ? "if it was interrupted, complete it: hakube rollback DEFINITION"
          : claim.command === "recover"
          ? `if it was interrupted, complete it: hakube etcd recover DEFINITION ${
            quoteForShell(claim.source)
          }`
          : "if it was interrupted, complete it: hakube etcd restore DEFINITION FILE, with the same snapshot",
        "to abandon it and start this operation, add --take-over",
      ],
    );
  }
  return resumed;
}
