import { parseKeyText, readKeyFile } from "../../../src/adapters/ssh2/key_file.ts";
import { semaphore } from "../../../src/concurrency.ts";
import { ConnectionError } from "../../../src/errors.ts";
import {
  assertSameCluster,
  type ConnectedNode,
  reconnect,
} from "../../../src/runs/connect_nodes.ts";
import { type LauncherAnswer, LauncherSession } from "../../../src/runs/launcher.ts";
import { readLastScript, readLog } from "../../../src/runs/read_log.ts";
import { startAsRoot } from "../../../src/runs/remote_script.ts";
import { changedMeanwhileError, lockedError } from "../../../src/runs/change_lock.ts";
import { otherRunError } from "../../../src/runs/resumable_run.ts";
import { SecretMask } from "../../../src/runs/secret_mask.ts";
import { expandPath } from "../../../src/ssh/expand_value.ts";
import { assertValidUser, parseJumpHops, parseSeconds } from "../../../src/ssh/route_settings.ts";
import { FixedClock } from "../../support/fakes/fixed_clock.ts";
import { launcherConnection } from "../../support/fakes/launcher_connection.ts";
import { nodeGreeting } from "../../support/samples/node_greeting.ts";
import { SeededRandom } from "../../support/fakes/seeded_random.ts";
import { byCall, type Provocation } from "../../support/in_process/provocation.ts";

const program = { name: "test", text: "true", args: [], greeting: '{"hakube":' };
const call = { launcher: "true", nodeName: "m0", runner: "systemd" } as const;
const ready = `${JSON.stringify(nodeGreeting())}\n`;

/** Starts a script on a machine that only prints this error. */
function startedAs(user: string, stderr: string): Promise<unknown> {
  const { connection } = launcherConnection({ stdout: [], stderr });
  return startAsRoot({ ...connection, user }, program, "m0");
}

/** Starts a script on a machine where sudo rejects all known passwords. */
function rejectedPassword(tried: number): Promise<unknown> {
  const { connection } = launcherConnection({ stdout: [] });
  const sudoPasswords = () => ({
    tried,
    isKnown: true,
    next: () => Promise.resolve(undefined),
    accepted: () => {},
    rejected: () => {},
    [Symbol.dispose]: () => {},
  });
  const run = async (command: string) => {
    const prompt = /-p (\S+)/.exec(command)?.[1] ?? "";
    const channel = await connection.run(command);
    const stderr = (async function* () {
      yield await Promise.resolve(new TextEncoder().encode(prompt));
    })();
    return { ...channel, stdout: noOutput(), stderr };
  };
  return startAsRoot({ ...connection, run, sudoPasswords }, program, "m0");
}

async function* noOutput(): AsyncGenerator<Uint8Array> {
  yield await new Promise<never>(() => {});
}

/** A launcher session with this answer, followed by this number of bytes. */
function fakeSession(answer: LauncherAnswer | { readonly hakube: string }, bytes = 0) {
  return {
    greeting: nodeGreeting({ scriptSha256: "0" }),
    script: () => Promise.resolve(answer),
    read: () => Promise.resolve(answer),
    async *output() {
      yield await Promise.resolve(new Uint8Array(bytes));
    },
    detach: () => {},
    ended: () => Promise.resolve(),
  } as unknown as LauncherSession;
}

async function readAll(session: LauncherSession): Promise<void> {
  const mask = new SecretMask([]);
  for await (const _ of readLog(session, { runId: "r", follow: false, mask }));
}

async function startRun(): Promise<unknown> {
  const { connection } = launcherConnection({
    stdout: [ready],
    stderr: "cat: write error: No space left on device\n",
  });
  const session = await LauncherSession.open(connection, call);
  const bundle = { bytes: new Uint8Array(), sha256: "0", scriptSha256: "0" };
  return await session.start("r", bundle, "me@here");
}

function reconnectWithoutTime(): Promise<void> {
  const loss = new ConnectionError("lost", "the connection to m0 at 10.88.0.10:22 was lost");
  const signal = new AbortController().signal;
  return reconnect({ node: { nodeName: "m0" } } as ConnectedNode, loss, {
    ports: { clock: new FixedClock(), random: new SeededRandom() },
    reconnectSeconds: 0,
    connecting: semaphore(1),
    leave: signal,
    onEvent: () => {},
  });
}

function checkForeignNode(): void {
  const greeting = nodeGreeting({ caSha256: "d".repeat(64) });
  assertSameCluster([["m0", greeting]], { clusterName: "lab", caSha256: ["0".repeat(64)] });
}

const setting = (name: string, ...args: readonly string[]) => ({
  keyword: name.toLowerCase(),
  name,
  args,
  place: "~/.ssh/config:3",
});
const expansion = { home: "/home/me", tokens: {}, environment: () => undefined };
const run = {
  runId: "r",
  scriptSha256: "0".repeat(64),
  startedBy: "ann@there",
  startedAt: "2026-11-28T09:30:00Z",
};

/** Problems with machines, keys and SSH settings. */
export const machineErrors: readonly Provocation[] = [
  byCall(
    "sudo needs a password",
    () => startedAs("ubuntu", "sudo: a password is required"),
  ),
  byCall("sudo records its input", () => {
    const { connection } = launcherConnection({ stdout: ["hakube: sudo records the input\n"] });
    return startAsRoot(connection, program, "m0");
  }),
  byCall("sudo rejects the password", () => rejectedPassword(2)),
  byCall("sudo needs a different password on one node", () => rejectedPassword(0)),
  byCall(
    "an expired password",
    () => startedAs("ubuntu", "WARNING: Your password has expired.\nPassword change required."),
  ),
  byCall("a node without bash", () => startedAs("root", "/bin/bash: No such file or directory")),
  byCall(
    "the launcher of another hakube version",
    () =>
      LauncherSession.open(
        launcherConnection({ stdout: ['{"hakube":"ready","protocol":9}\n'] }).connection,
        call,
      ),
  ),
  byCall("a full disk", startRun),
  byCall(
    "another user's run",
    () => otherRunError("m0", run),
  ),
  byCall("another user's command", () => lockedError("ann@there at 2026-11-28T09:30:00Z")),
  byCall("a change during the question", changedMeanwhileError),
  byCall("a lost connection that does not return", reconnectWithoutTime),
  byCall("a master of another cluster", checkForeignNode),
  byCall(
    "a deleted log",
    () => readAll(fakeSession({ hakube: "refused", reason: "there is no such run" })),
  ),
  byCall("a deleted boot script", () => readLastScript(fakeSession({ hakube: "refused" }))),
  byCall("a replaced boot script", () => readLastScript(fakeSession({ hakube: "script" }, 8))),
  byCall(
    "a boot script that is too large",
    () => readLastScript(fakeSession({ hakube: "script" }, 9 * 2 ** 20)),
  ),
  byCall("an invalid SSH key", () => parseKeyText("junk", "~/.ssh/id")),
  byCall(
    "a public key instead of a private one",
    () => parseKeyText("ssh-ed25519 AAAA me@here", "~/.ssh/id"),
  ),
  byCall(
    "an SSH key in PuTTY format",
    () => parseKeyText("PuTTY-User-Key-File-3: ssh-ed25519\n", "~/.ssh/id"),
  ),
  byCall("a directory instead of an SSH key", () => readKeyFile("/", undefined, [])),
  byCall("a missing SSH key", () => readKeyFile("/nonexistent/id", undefined, [])),
  byCall("an invalid user name", () => assertValidUser("a b", "m0", { place: "~/.ssh/config:3" })),
  byCall("an empty user name", () => assertValidUser("", "m0")),
  byCall("an invalid timeout", () => parseSeconds(setting("ConnectTimeout", "soon"))),
  byCall("an invalid jump host", () => parseJumpHops(setting("ProxyJump", "fd00::1"))),
  byCall(
    "an unsupported % token",
    () => expandPath("~/.ssh/%k", setting("IdentityFile"), expansion),
  ),
  byCall(
    "an environment variable that is not set",
    () => expandPath("${KEYS}/id", setting("IdentityFile"), expansion),
  ),
];
