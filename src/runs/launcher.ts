import * as z from "zod";
import { ConnectionError, PreconditionError } from "../errors.ts";
import { parseJson } from "../formats/read_json.ts";
import type { SshConnection } from "../ports.ts";
import type { Bundle } from "./bundle.ts";
import { maxHistoryLength } from "./history.ts";
import { type RemoteSession, startAsRoot } from "./remote_script.ts";

export interface LauncherOptions {
  /** Text of the parts in `lib/launcher/`. */
  readonly launcher: string;
  readonly nodeName: string;
  readonly runner: Runner;
}

/** A launcher that has reported the state of its node and waits for a request. */
export class LauncherSession<Greeting extends RunGreeting = NodeGreeting> {
  readonly greeting: Greeting;
  readonly #session: RemoteSession;

  private constructor(greeting: Greeting, session: RemoteSession) {
    this.greeting = greeting;
    this.#session = session;
  }

  /** @throws ConnectionError `sudo` when the launcher cannot run as root, `lost` */
  static open(connection: SshConnection, options: LauncherOptions): Promise<LauncherSession> {
    return LauncherSession.#open(connection, options, "facts", parseGreeting);
  }

  /** Like {@link open}, but quicker, because the launcher asks neither etcd nor the package manager. */
  static openForRun(connection: SshConnection, options: LauncherOptions): Promise<RunSession> {
    const parse = (line: string): RunGreeting | undefined =>
      runGreeting.safeParse(parseJson(line)).data;
    return LauncherSession.#open(connection, options, "run_facts", parse);
  }

  static async #open<Greeting extends RunGreeting>(
    connection: SshConnection,
    { launcher, runner, nodeName }: LauncherOptions,
    report: "facts" | "run_facts",
    parse: (line: string) => Greeting | undefined,
  ): Promise<LauncherSession<Greeting>> {
    const session = await startAsRoot(connection, {
      name: "hakube-launcher",
      text: launcher,
      args: [runner, report],
      greeting: '{"hakube":"ready"',
    }, nodeName);
    const { channel, greeting: line } = session;
    const greeting = parse(line);
    if (greeting !== undefined) return new LauncherSession(greeting, session);
    channel.end();
    throw new ConnectionError(
      "sudo",
      `"${nodeName}" sent an invalid answer: ${line.slice(0, 300)}`,
      ["check whether a shell startup file or a forced command on the node prints this"],
    );
  }

  /**
   * Asks for the node's services, the entries of its key `host`, and these files. Another request may follow.
   * @param patterns paths without spaces, which may contain `*`
   * @returns the lines that `describe` in `lib/launcher/facts.sh` prints; undefined if the answer is invalid
   * @throws ConnectionError `lost`
   */
  async describe(patterns: readonly string[]): Promise<string | undefined> {
    await this.#session.send(`describe ${patterns.join(" ")}`);
    const line = await this.#session.answer(maxDescriptionLength);
    return description.safeParse(parseJson(line ?? "")).data?.text;
  }

  /**
   * Takes the cluster's lock on this master, or keeps it. It lasts as long as this session.
   * @returns undefined if the answer is invalid
   */
  async lock(startedBy: string, isForced: boolean): Promise<LockAnswer | undefined> {
    await this.#session.send(`lock ${asWord(startedBy)}${isForced ? " force" : ""}`);
    const line = await this.#session.answer(2 * maxHistoryLength);
    return lockAnswer.safeParse(parseJson(line ?? "")).data;
  }

  /**
   * Stores the history of changes on the node, if this session has the lock. Another request may follow.
   * @returns its answer; undefined if it has ended
   */
  async remember(history: string): Promise<string | undefined> {
    await this.#session.send(`remember ${history}`);
    return await this.#session.answer();
  }

  /** Uploads a bundle and starts its script. The run continues when we disconnect. */
  async start(runId: string, bundle: Bundle, startedBy: string): Promise<LauncherAnswer> {
    const request = startRequest({
      runId,
      scriptSha256: bundle.scriptSha256,
      bundleLength: bundle.bytes.length,
      bundleSha256: bundle.sha256,
      startedBy,
    });
    return await this.#ask(request, bundle.bytes);
  }

  /** Follows a run, from an offset in its output. */
  async attach(runId: string, offset: number): Promise<LauncherAnswer> {
    return await this.#ask(attachRequest(runId, offset));
  }

  /** Requests the existing output of a run, from an offset. */
  async read(runId: string, offset: number): Promise<LauncherAnswer> {
    return await this.#ask(`read ${runId} ${offset}\n`);
  }

  /** Requests the last script that ran. */
  async script(): Promise<LauncherAnswer> {
    return await this.#ask("script\n");
  }

  /** What follows the answer: the run's output after `start`, `attach` and `read`; the script after `script`. */
  output(): AsyncIterable<Uint8Array> {
    return this.#session.reader.rest();
  }

  /** Asks the run to stop before its next step. */
  async stopRun(): Promise<void> {
    await this.#session.send("stop");
  }

  /**
   * Resolves when the launcher has exited.
   * @throws ConnectionError `lost` when the connection broke instead
   */
  async ended(): Promise<void> {
    await this.#session.channel.exit;
  }

  /** Stops the launcher. The run continues. */
  detach(): void {
    this.#session.channel.end();
  }

  async #ask(request: string, bundle?: Uint8Array): Promise<LauncherAnswer> {
    await this.#session.channel.write(new TextEncoder().encode(request));
    if (bundle !== undefined) await this.#session.channel.write(bundle);
    const line = await this.#session.answer();
    const answer = line === undefined ? undefined : parseAnswer(line);
    if (answer !== undefined) return answer;
    this.detach();
    await this.ended();
    // The launcher exited without an answer, for example because the node's disk is full.
    const output = `${line ?? ""} ${await this.#session.stderr}`.trim().replaceAll(/\s+/g, " ");
    throw new PreconditionError(
      `"${this.#session.nodeName}" did not start the run: ${output.slice(0, 300) || "no output"}`,
      ["nothing was changed there; fix the problem and run the command again"],
    );
  }
}

/**
 * The protocol between hakube and the launcher (`lib/launcher/main.sh`): one line per request and per answer. Answers
 * are validated, because a node may be compromised.
 */

const version = z.string().regex(/^[0-9A-Za-z.+~-]{0,40}$/);

const runId = z.string().regex(/^[0-9a-z-]{1,64}$/);

const currentRun = z.object({
  runId,
  scriptSha256: z.string().regex(/^[0-9a-f]{64}$/),
  startedAt: z.string().max(40),
  startedBy: z.string().max(200),
});

/** A run that is in progress on a node. */
export type CurrentRun = z.infer<typeof currentRun>;

const claimWords =
  /^(recover|restore) (\S{1,200}) ([A-Za-z0-9-]{1,100}) (\d{1,18}) (\S{1,200}) (\S{1,40})$/;

/** One line of words; empty if there is no claim. */
const claim = z.string().max(800).default("").transform((line): Claim | undefined => {
  const [, command, source = "", token = "", revisionFloor = "", startedBy = "", startedAt = ""] =
    claimWords.exec(line) ?? [];
  if (command !== "recover" && command !== "restore") return undefined;
  return { command, source, token, revisionFloor, startedBy, startedAt };
});

/** A master's note that `hakube etcd recover` or `hakube etcd restore` works on it. It refuses other operations. */
export interface Claim {
  readonly command: "recover" | "restore";
  /** What the new data is made from: the name of a master, or the SHA-256 of a snapshot. */
  readonly source: string;
  /** Name of the new etcd cluster. */
  readonly token: string;
  /** The new etcd cluster continues above this revision, because clients may have seen it. */
  readonly revisionFloor: string;
  readonly startedBy: string;
  readonly startedAt: string;
}

const nodeGreeting = z.object({
  hakube: z.literal("ready"),
  protocol: z.literal(1),
  run: currentRun.nullable(),
  /** The latest run with output. If it is neither in progress nor ended, it was interrupted. */
  lastRun: z.object({ runId, ended: z.boolean() }).nullable(),
  /** The latest run that could change the node; null if an earlier release started it, and did not note that. */
  lastChange: z.object({
    startedAt: z.iso.datetime(),
    startedBy: z.string().regex(/^[A-Za-z0-9@._-]{1,200}$/),
  }).nullable().catch(null),
  /** All runs with output, in no particular order. */
  runs: z.array(runId).max(100),
  etcdData: z.boolean(),
  etcdHadQuorum: z.boolean(),
  /** Peer URL of the etcd member whose data is on the node; empty if there is none. */
  etcdPeerUrl: z.string().regex(/^(https:\/\/[0-9a-f.:[\]]{1,60})?$/),
  /** ID of the etcd cluster whose data is on the node; empty if there is none. */
  etcdClusterId: z.string().regex(/^\d{0,20}$/),
  claim,
  etcdVersion: version,
  /** Whether etcd has the key of an initialized cluster; `unknown`: etcd is running but does not answer. */
  initialised: z.enum(["yes", "no", "unknown", "no-etcd"]),
  /** On masters: names of the nodes that `hakube reset` has removed. */
  removedNodes: z.array(z.string().regex(/^[a-z0-9.-]{1,253}$/)).max(10_000),
  controlPlane: z.boolean(),
  joined: z.boolean(),
  /** Whether the kubelet has the file with which it logs in to the API. A running kubelet stays ready without it. */
  kubeletHasCertificate: z.boolean().default(false),
  /** SHA-256 of the first certificate in `/etc/kubernetes/pki/ca.crt`, in hex; empty if there is none. */
  caSha256: z.string().regex(/^([0-9a-f]{64})?$/),
  /** On masters: `KIND:SHA256 ` for each key that they share. */
  sharedKeys: z.string().max(20_000).regex(/^([a-z-]+:[0-9a-f]{64} )*$/).default(""),
  /** See `listedSecrets()`. */
  secretHistory: z.string().max(20_000).default(""),
  /** On masters: see `history.ts`. */
  changes: z.string().max(maxHistoryLength).default(""),
  /** Paths of expired certificates of etcd and the control plane. */
  endedCertificates: z.array(z.string().regex(/^[A-Za-z0-9./_-]{1,200}$/)).max(100),
  kubeadmVersion: version,
  kubeletVersion: version,
  /** With the revision of its package: `2.4.2-4`. */
  containerdVersion: version,
  /** SHA-256 of the last script that ran, in hex; empty if none has. */
  scriptSha256: z.string().regex(/^([0-9a-f]{64})?$/),
  /** The hakube that started the last boot script; empty if there was none, or if that was the first release. */
  hakubeVersion: version.default(""),
  /** Whether the last boot script was interrupted, or failed. */
  unfinished: z.boolean(),
  /** The node's clock: seconds since 1970, until the year 9999. */
  clock: z.number().positive().max(253_402_300_799),
});

/** The state of a node, as its launcher reports it. Versions are empty if nothing is installed. */
export type NodeGreeting = z.infer<typeof nodeGreeting>;

const runGreeting = nodeGreeting.pick({ hakube: true, protocol: true, run: true, lastRun: true });

/** What hakube has to know about a node to start a run there, or to attach to it. */
export type RunGreeting = z.infer<typeof runGreeting>;

/** A launcher that may have reported only {@link RunGreeting}. */
export type RunSession = LauncherSession<RunGreeting>;

const lockAnswer = z.discriminatedUnion("hakube", [
  /** The first answer of a session has the history at that moment. */
  z.object({ hakube: z.literal("locked"), changes: nodeGreeting.shape.changes }),
  /** `isLost`: a rescue has taken the lock from this session. */
  z.object({ hakube: z.literal("taken"), holder: z.string().max(200), isLost: z.boolean() }),
]);

export type LockAnswer = z.infer<typeof lockAnswer>;

const description = z.object({ hakube: z.literal("described"), text: z.string() });

/** In bytes. It is enough for a thousand files. */
const maxDescriptionLength = 512 * 1024;

const answer = z.discriminatedUnion("hakube", [
  z.object({ hakube: z.literal("started") }),
  z.object({ hakube: z.literal("attached") }),
  z.object({ hakube: z.literal("reading") }),
  z.object({ hakube: z.literal("script") }),
  z.object({ hakube: z.literal("busy"), run: currentRun }),
  z.object({ hakube: z.literal("refused"), reason: z.string().max(500) }),
]);

export type LauncherAnswer = z.infer<typeof answer>;

/** Parses a launcher's first line. @returns undefined when it is not valid */
export function parseGreeting(line: string): NodeGreeting | undefined {
  return nodeGreeting.safeParse(parseJson(line)).data;
}

/** Parses a launcher's answer. @returns undefined when it is not valid */
export function parseAnswer(line: string): LauncherAnswer | undefined {
  return answer.safeParse(parseJson(line)).data;
}

/** The request to start a run. The bundle follows it. */
export function startRequest(run: {
  runId: string;
  scriptSha256: string;
  bundleLength: number;
  bundleSha256: string;
  startedBy: string;
}): string {
  const startedBy = asWord(run.startedBy);
  return `start ${run.runId} ${run.scriptSha256} ${run.bundleLength} ${run.bundleSha256} ${startedBy}\n`;
}

/** Writes who has started a command as the launcher accepts it. */
export function asWord(startedBy: string): string {
  return startedBy.replaceAll(/[^A-Za-z0-9@._-]/g, "_") || "unknown";
}

/** The request to follow a run's output from an offset in bytes. */
export function attachRequest(runId: string, offset: number): string {
  return `attach ${runId} ${offset}\n`;
}

/** How a run outlives its connection: in a transient unit, or with setsid on a machine without systemd. */
export type Runner = "systemd" | "setsid";

/**
 * Runs need systemd, except in tests. The launcher refuses `setsid` on a machine with systemd, so this variable cannot
 * weaken a real installation.
 */
export function runnerFromEnvironment(
  environment: (name: string) => string | undefined,
): Runner {
  return environment("HAKUBE_TEST_RUNNER") === "setsid" ? "setsid" : "systemd";
}
