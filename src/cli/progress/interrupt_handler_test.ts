import assert from "node:assert/strict";
import { FakeTerminal } from "../../../tests/support/fakes/fake_terminal.ts";
import { InterruptedError } from "../../errors.ts";
import type { Choice } from "../../ports.ts";
import { needs } from "../../workspace/needs.ts";
import type { CliContext, EndingSignal } from "../cli_context.ts";
import { InterruptHandler } from "./interrupt_handler.ts";

/** A handler with fake surroundings. */
class Scene {
  readonly terminal = new FakeTerminal();
  readonly handler: InterruptHandler;
  readonly happened: string[] = [];
  readonly offered: string[][] = [];
  /** Answers the open question. */
  answer: (value: string) => void = () => {};
  refuse: (error: unknown) => void = () => {};
  /** Sends a signal to the process. */
  signal: (signal: EndingSignal) => void = () => {};

  constructor(interactive = true) {
    const record = (event: string) => () => void this.happened.push(event);
    this.handler = new InterruptHandler(
      {
        ...this.#context(interactive),
        terminal: this.terminal,
        questions: { areExpected: interactive, explain: () => {} },
        secrets: {
          file: "",
          recipients: [],
          isStrict: false,
          sealFor: () => assert.fail(),
          seal: () => assert.fail(),
        },
        needs: () => needs.nothing,
        atEnd: () => {},
        commandLine: "",
        directories: () => ({ definition: ".", snapshots: "snapshots" }),
        setExitCode: () => {},
      },
      { pause: record("pause"), resume: record("resume") },
      "prod.yaml",
    );
    this.handler.listen({ stopAfterStep: record("stop after step") });
  }

  get state(): { stop: boolean; leave: boolean } {
    return { stop: this.handler.stop.aborted, leave: this.handler.leave.aborted };
  }

  #context(interactive: boolean): CliContext {
    const choose = <Value extends string>(
      _question: string,
      choices: readonly Choice<Value>[],
      signal: AbortSignal,
    ): Promise<Value> => {
      this.offered.push(choices.map(({ value }) => value));
      const { promise, resolve, reject } = Promise.withResolvers<Value>();
      this.answer = (value) => resolve(value as Value);
      this.refuse = reject;
      signal.addEventListener("abort", () => reject(signal.reason));
      return promise;
    };
    const context: Partial<CliContext> = {
      onInterrupt: (handler) => {
        this.signal = handler;
        return () => this.signal = () => this.happened.push("default handling");
      },
      exit: (code) => void this.happened.push(`exit ${code}`),
      ports: { prompter: { interactive, choose } } as unknown as CliContext["ports"],
    };
    return context as CliContext;
  }
}

/** Runs everything that waits for an answer. */
async function flush(): Promise<void> {
  for (let turn = 0; turn < 10; turn++) await Promise.resolve();
}

const untouched = { stop: false, leave: false };
const detached = { stop: true, leave: true };

Deno.test("InterruptHandler pauses the view and asks at a terminal, then continues", async () => {
  const scene = new Scene();
  scene.signal("SIGINT");
  assert.deepEqual([scene.offered, scene.happened], [[["continue", "detach", "stop"]], ["pause"]]);
  scene.answer("continue");
  await flush();
  assert.deepEqual([scene.state, scene.happened], [untouched, ["pause", "resume"]]);
});

Deno.test("InterruptHandler stops runs after their current step, and offers this only once", async () => {
  const scene = new Scene();
  scene.signal("SIGINT");
  scene.answer("stop");
  await flush();
  assert.deepEqual(scene.state, { stop: true, leave: false });
  assert.deepEqual(scene.happened, ["pause", "stop after step", "resume"]);
  scene.signal("SIGINT");
  assert.deepEqual(scene.offered[1], ["continue", "detach"]);
});

Deno.test("InterruptHandler detaches on request, and on Ctrl-C in the question", async () => {
  for (const choose of ["answer", "Ctrl-C"]) {
    const scene = new Scene();
    scene.signal("SIGINT");
    if (choose === "answer") scene.answer("detach");
    else scene.refuse(new InterruptedError("canceled"));
    await flush();
    assert.deepEqual(scene.state, detached);
    assert.match(
      scene.terminal.stderr,
      /^interrupted: running scripts continue, .*: hakube cancel prod.yaml\n$/,
    );
    assert.ok(!scene.happened.includes("resume"), "the view must not be drawn again");
  }
});

Deno.test("InterruptHandler detaches at once without a terminal, and on SIGTERM and SIGHUP", async () => {
  const unattended = new Scene(false);
  unattended.signal("SIGINT");
  await flush();
  assert.deepEqual([unattended.state, unattended.offered], [detached, []]);
  for (const signal of ["SIGTERM", "SIGHUP"] as const) {
    const scene = new Scene();
    scene.signal(signal);
    await flush();
    assert.deepEqual([scene.state, scene.offered], [detached, []]);
  }
});

Deno.test("InterruptHandler cancels its question on SIGTERM", async () => {
  const scene = new Scene();
  scene.signal("SIGINT");
  scene.signal("SIGTERM");
  await flush();
  assert.deepEqual([scene.state, scene.offered.length], [detached, 1]);
  assert.equal(scene.terminal.stderr.split("continue").length, 2, "printed once");
});

Deno.test("InterruptHandler exits immediately on the second signal without a terminal", async () => {
  const scene = new Scene(false);
  scene.signal("SIGINT");
  await flush();
  scene.signal("SIGINT");
  assert.deepEqual(scene.happened, ["pause", "exit 8"]);
});

Deno.test("InterruptHandler.ignore() cancels the question", async () => {
  const scene = new Scene();
  scene.signal("SIGINT");
  await scene.handler.ignore();
  assert.deepEqual([scene.state, scene.terminal.stderr], [untouched, ""]);
  scene.signal("SIGINT");
  assert.deepEqual(scene.happened, ["pause", "default handling"]);
});
