import assert from "node:assert/strict";
import { hakubeCommand } from "../../../scripts/hakube_command.ts";
import { networkNamespace } from "./lab.ts";
import { withYes } from "../../support/with_yes.ts";

/** An event that commands such as `hakube install --json` print. */
export interface HakubeEvent {
  /** `ProgressEvent` or `RunSummary`. */
  readonly kind: string;
  readonly event?: string;
  readonly node?: string;
  readonly master?: string;
  readonly step?: string;
  readonly result?: string;
  readonly seconds?: number;
  readonly message?: string;
  readonly line?: string;
}

/** A running command of hakube in the lab's network, which prints its progress as events. */
export class HakubeProcess {
  readonly #process: Deno.ChildProcess;
  readonly #onEvent: (event: HakubeEvent) => void;
  readonly #events: HakubeEvent[] = [];
  readonly #read: Promise<void>;
  readonly #stderr: Promise<string>;

  /** @param onEvent called for each event as soon as it is printed; must not throw */
  constructor(
    directory: string,
    args: readonly string[],
    onEvent: (event: HakubeEvent) => void = () => {},
    env: Record<string, string> = {},
  ) {
    // Start hakube directly, not through the lab's script, so that kill() hits hakube itself.
    const network = `--net=/run/netns/${networkNamespace}`;
    this.#onEvent = onEvent;
    this.#process = new Deno.Command("nsenter", {
      args: [network, "--", ...hakubeCommand(), ...withYes(args), "--json"],
      cwd: directory,
      env,
      stdin: "null",
      stdout: "piped",
      stderr: "piped",
    }).spawn();
    this.#read = this.#readEvents();
    this.#stderr = new Response(this.#process.stderr).text();
  }

  get events(): readonly HakubeEvent[] {
    return this.#events;
  }

  /** Sends a signal, and waits for the end. Does nothing if it has already exited. */
  async kill(signal: Deno.Signal = "SIGKILL"): Promise<void> {
    try {
      this.#process.kill(signal);
    } catch (error) {
      if (!(error instanceof TypeError)) throw error;
    }
    await this.exit();
  }

  /** Waits until the process exits. @returns its exit code and stderr */
  async exit(): Promise<{ readonly code: number; readonly stderr: string }> {
    const [{ code }, stderr] = await Promise.all([
      this.#process.status,
      this.#stderr,
      this.#read,
    ]);
    return { code, stderr };
  }

  /** Waits until the process exits. @throws AssertionError if it has another exit code */
  async expectExitCode(code: number): Promise<void> {
    const result = await this.exit();
    const summary = this.#events.filter(({ kind }) => kind === "RunSummary");
    assert.equal(result.code, code, `${result.stderr}\n${JSON.stringify(summary)}`);
  }

  async #readEvents(): Promise<void> {
    let rest = "";
    for await (const text of this.#process.stdout.pipeThrough(new TextDecoderStream())) {
      const lines = `${rest}${text}`.split("\n");
      rest = lines.pop() ?? "";
      for (const line of lines) {
        const event: HakubeEvent = JSON.parse(line);
        this.#events.push(event);
        this.#onEvent(event);
      }
    }
  }
}
