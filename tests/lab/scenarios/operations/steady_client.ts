import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { fileURLToPath } from "node:url";
import { parse } from "yaml";
import { loadBalancer, networkNamespace } from "../../cluster/lab.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import { longestGap } from "./scenario.ts";
import { SteadyWatch } from "./steady_watch.ts";

const program = fileURLToPath(new URL("steady_client.sh", import.meta.url));

/** How long the watch may take to show the last write, in milliseconds. */
const watchDelay = 120_000;

/** What a client measured. */
export interface ClientReport {
  readonly requests: number;
  /** Failed requests with the reason, one line per request. */
  readonly failed: readonly string[];
  /** Successful writes that a later read did not return. */
  readonly lost: readonly string[];
  /** Successful writes that the watch did not show. */
  readonly missed: readonly string[];
  /** How often the watch had to list the objects again, because the API server no longer had all events. */
  readonly watchRestarts: number;
  /** The longest time between two successful requests, in seconds. */
  readonly longestGap: number;
}

/** Where the client runs, and which API it uses. */
export interface ClientNetwork {
  readonly server: string;
  /** The start of a command line that runs in the client's network. */
  readonly enter: readonly string[];
}

/** The client uses the load balancer, like the administrator. */
const lab: ClientNetwork = {
  server: `https://${loadBalancer}:6443`,
  enter: ["nsenter", `--net=/run/netns/${networkNamespace}`, "--"],
};

/** A client that continuously writes, reads, and watches what it writes. */
export class SteadyClient {
  static readonly #running = new Set<SteadyClient>();
  readonly #directory: string;
  readonly #process: Deno.ChildProcess;
  readonly #watch: SteadyWatch;
  readonly #reading: Promise<void>;
  /** The output since the last report. */
  #output = "";
  /** Until the last report. */
  #watchRestarts = 0;

  private constructor(directory: string, { server, enter }: ClientNetwork, pause: number) {
    SteadyClient.#running.add(this);
    this.#directory = directory;
    const [nsenter = "", ...args] = [...enter, "bash", program, server, directory, `${pause}`];
    this.#process = new Deno.Command(nsenter, { args, stdin: "null", stdout: "piped" }).spawn();
    this.#reading = this.#read();
    const object =
      `${server}/api/v1/namespaces/default/configmaps?fieldSelector=metadata.name=steady`;
    this.#watch = new SteadyWatch([
      ...enter,
      ...["curl", "--silent", "--no-buffer", "--connect-timeout", "5"],
      // If a master loses power, the connection stays open without events.
      ...["--speed-limit", "1", "--speed-time", "15"],
      // For curl, the API server would format the answers with line breaks.
      ...["--user-agent", "steady-watch", "--cacert", `${directory}/ca.crt`],
      ...["--cert", `${directory}/client.crt`, "--key", `${directory}/client.key`, object],
    ]);
  }

  /**
   * @param kubeconfig path of a kubeconfig with a client certificate
   * @param pause seconds after each pair of a write and a read
   */
  static async start(kubeconfig: string, network = lab, pause = 0.1): Promise<SteadyClient> {
    const directory = await Deno.makeTempDir({ prefix: "hakube-client-" });
    const document = parse(await Deno.readTextFile(kubeconfig));
    const { cluster } = document.clusters[0];
    const { user } = document.users[0];
    const files = {
      "ca.crt": cluster["certificate-authority-data"],
      "client.crt": user["client-certificate-data"],
      "client.key": user["client-key-data"],
    };
    for (const [name, base64] of Object.entries(files)) {
      await Deno.writeFile(`${directory}/${name}`, Buffer.from(base64, "base64"), { mode: 0o600 });
    }
    return new SteadyClient(directory, network, pause);
  }

  /** Waits until the watch has shown all writes so far. @returns the results since the last report */
  async report(): Promise<ClientReport> {
    const lines = this.#output.split("\n");
    // The last line may be incomplete.
    this.#output = lines.pop() ?? "";
    const writes = lines.filter((line) => line.includes(" write ok "));
    const last = revisionOf(writes.at(-1));
    const end = performance.now() + watchDelay;
    while (this.#watch.record.last < last && performance.now() < end) {
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
    const { record } = this.#watch;
    const missed = writes.filter((line) => record.hasMissed(revisionOf(line)));
    const watchRestarts = record.restarts - this.#watchRestarts;
    this.#watchRestarts = record.restarts;
    return { ...clientReport(lines), missed, watchRestarts };
  }

  /** Stops the client. */
  async stop(): Promise<ClientReport> {
    await this.#stopRequests();
    const report = await this.report();
    await this.#remove();
    return report;
  }

  /** Stops the clients that a failed test has left. They would take processor time from the next one. */
  static async abortAll(): Promise<void> {
    for (const client of SteadyClient.#running) {
      await client.#stopRequests();
      await client.#remove();
    }
  }

  async #stopRequests(): Promise<void> {
    await Deno.writeTextFile(`${this.#directory}/stop`, "");
    await this.#process.status;
    await this.#reading;
  }

  async #remove(): Promise<void> {
    SteadyClient.#running.delete(this);
    await this.#watch.stop();
    await Deno.remove(this.#directory, { recursive: true });
  }

  async #read(): Promise<void> {
    for await (const text of this.#process.stdout.pipeThrough(new TextDecoderStream())) {
      this.#output += text;
    }
  }
}

/** The last word of a write's line. */
function revisionOf(line = ""): number {
  return Number(line.trimEnd().split(" ").at(-1));
}

/** @param lines one per request */
function clientReport(lines: readonly string[]): Omit<ClientReport, "missed" | "watchRestarts"> {
  // The first and last requests count too, because the API may have been down from the start or until the end.
  const answered = lines.filter((line) => line.split(" ")[2] === "ok");
  const times = [...lines.slice(0, 1), ...answered, ...lines.slice(-1)];
  return {
    requests: lines.length,
    failed: lines.filter((line) => line.split(" ")[2] === "failed"),
    lost: lines.filter((line) => line.split(" ")[2] === "lost"),
    longestGap: longestGap(times.map((line) => parseInt(line))) / 1000,
  };
}

/** Combines the reports of clients that ran one after another. */
export function combineReports(reports: readonly ClientReport[]): ClientReport {
  return {
    requests: reports.reduce((sum, { requests }) => sum + requests, 0),
    failed: reports.flatMap(({ failed }) => failed),
    lost: reports.flatMap(({ lost }) => lost),
    missed: reports.flatMap(({ missed }) => missed),
    watchRestarts: reports.reduce((sum, { watchRestarts }) => sum + watchRestarts, 0),
    longestGap: Math.max(...reports.map(({ longestGap }) => longestGap)),
  };
}

/** Asserts that the cluster has kept all writes, and has shown them to the watch. */
export function assertNothingLost({ lost, missed }: ClientReport): void {
  assert.deepEqual({ lost, missed }, { lost: [], missed: [] });
}

/** Adds the results to the scenario's metrics. */
export function addClientMetrics(
  addMetric: AddMetric,
  { requests, failed, lost, missed, longestGap }: ClientReport,
): void {
  addMetric("failed API requests", { failed: failed.length, of: requests });
  addMetric("lost writes", `${lost.length}`);
  addMetric("missed watch events", `${missed.length}`);
  addMetric("longest time without a response", longestGap);
}
