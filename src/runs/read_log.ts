import { Buffer } from "node:buffer";
import { join } from "node:path";
import type { UnverifiedAssets } from "../assets/check_assets.ts";
import { sha256 } from "../assets/digest.ts";
import { withDeadline } from "../deadline.ts";
import type { NodeDefinition } from "../definition/cluster_definition.ts";
import { ConnectionError, PreconditionError } from "../errors.ts";
import { isIssuedPerRun } from "../spec/secret_specs.ts";
import { type ClusterSpec, getNodeSpec } from "../spec/spec.ts";
import { bundleSecrets, isAvailable, type SecretSources } from "./bundle.ts";
import { type RunOutput, RunOutputParser } from "./follow_run.ts";
import type { LauncherSession, NodeGreeting } from "./launcher.ts";
import { createSecretMask, type SecretMask } from "./secret_mask.ts";

/** A run whose log is on the node. */
export interface LoggedRun {
  readonly runId: string;
  readonly inProgress: boolean;
}

/** Finds the run that is in progress on a node, or else the last one. @returns undefined when there was none */
export function findLastRun({ run, lastRun }: NodeGreeting): LoggedRun | undefined {
  if (run !== null) return { runId: run.runId, inProgress: true };
  return lastRun === null ? undefined : { runId: lastRun.runId, inProgress: false };
}

/**
 * Reads a run's log from its node: output and journal, with secrets hidden.
 * @param options.follow whether to wait for more output until the run ends
 * @throws ConnectionError `lost`; PreconditionError when the node does not have the log
 */
export async function* readLog(
  session: LauncherSession,
  { runId, follow, stop, mask }: {
    readonly runId: string;
    readonly follow: boolean;
    /** Asks the run to stop at its next safe point. */
    readonly stop?: boolean;
    readonly mask: SecretMask;
  },
): AsyncGenerator<RunOutput> {
  const answer = await (follow ? session.attach(runId, 0) : session.read(runId, 0));
  if (answer.hakube === "refused") {
    throw new PreconditionError(`the node does not have this log: ${mask.hide(answer.reason)}`, [
      "look in logs/ on the machine that ran the command",
    ]);
  }
  // The run may have ended, and the launcher with it. A lost connection is reported below.
  if (stop) await session.stopRun().catch(() => {});
  const parser = new RunOutputParser(mask);
  for await (const bytes of session.output()) yield* parser.push(bytes);
  yield* parser.end();
  // Throws if the output ended because the connection broke, so that half a log does not pass for a whole one.
  await session.ended();
}

/**
 * Creates a mask for the secrets that all runs on a node receive, if they are on this machine. It cannot hide the
 * keys that hakube issued only for a run, because it does not keep them.
 * @param sources.onMissing called for each missing asset, because its content cannot be hidden
 */
export async function createNodeMask(
  spec: ClusterSpec,
  node: NodeDefinition,
  sources: Omit<SecretSources, "assets"> & {
    readonly assets: Pick<UnverifiedAssets, "directory" | "read">;
    readonly onMissing: (file: string) => void;
  },
): Promise<SecretMask> {
  const { secrets } = getNodeSpec(spec, node.nodeName);
  const kept = secrets.filter((secret) =>
    !isIssuedPerRun(secret.source) && isAvailable(secret, sources)
  );
  const { directory } = sources.assets;
  const read = async (path: string) => {
    const bytes = await sources.assets.read(path);
    if (bytes === undefined) sources.onMissing(join(directory, path));
    return bytes ?? new Uint8Array();
  };
  const assets = {
    clusterRecord: undefined, // it only changes the order in files
    directory,
    read,
    readLine: async (path: string) => new TextDecoder().decode(await read(path)).trimEnd(),
  };
  return createSecretMask(await bundleSecrets(spec, kept, { ...sources, assets }), sources);
}

/** In bytes. It leaves room for the largest hooks. */
const maxScriptSize = 8 * 1024 * 1024;

const scriptSeconds = 120;

/**
 * Reads the boot script that last ran on a node. The launcher keeps a copy there.
 * @param session whose greeting says that there is one
 * @throws ConnectionError `lost`; PreconditionError when the script is missing or does not match the greeting
 */
export async function readLastScript(session: LauncherSession): Promise<string> {
  const late = () =>
    new ConnectionError("lost", `the node did not send its last script within ${scriptSeconds} s`);
  const bytes = await withDeadline(readAll(session), scriptSeconds, late);
  // A run that started in the meantime has replaced the script.
  if (sha256(bytes) !== session.greeting.scriptSha256) {
    throw new PreconditionError("another run replaced the last script while hakube read it", [
      "run the command again",
    ]);
  }
  return new TextDecoder().decode(bytes);
}

async function readAll(session: LauncherSession): Promise<Uint8Array> {
  const answer = await session.script();
  if (answer.hakube !== "script") {
    throw new PreconditionError("the node no longer has its last script", [
      "the next run saves it again: hakube install DEFINITION",
    ]);
  }
  const chunks: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of session.output()) {
    chunks.push(chunk);
    length += chunk.length;
    if (length > maxScriptSize) {
      session.detach();
      throw new PreconditionError("the last script on the node is too large to be a boot script", [
        "check /var/lib/hakube/script.sh there: something else has changed it",
      ]);
    }
  }
  // Throws if the script is incomplete because the connection broke.
  await session.ended();
  return Buffer.concat(chunks);
}
