import assert from "node:assert/strict";
import { ConnectionError, exitCodes } from "../../src/errors.ts";
import type { Screen } from "../../src/ports.ts";
import type { ProgramEnvironment } from "../support/fakes/cli_context.ts";
import { SimulatedCluster } from "../support/fakes/simulated_cluster.ts";
import { typingPrompter } from "../support/fakes/typing_prompter.ts";
import {
  changingCommands,
  commandsWithoutRow,
  prepareCommand,
} from "../support/in_process/changing_commands.ts";
import { documentsIn } from "../support/json_documents.ts";

/** Nothing runs without a "yes", and the plan says what will happen. redirected_questions_test.ts has a real terminal. */

function screenWith(...streams: string[]): Screen & { shown: string } {
  return {
    hasInput: streams.includes("input"),
    hasMessages: streams.includes("messages"),
    shown: "",
    show(text) {
      this.shown += text;
      return Promise.resolve();
    },
  };
}

Deno.test("the table has every command that changes machines", () => {
  assert.deepEqual(commandsWithoutRow(), []);
});

const home = { HOME: "/home/me", USER: "me" };

/** The ways in which hakube cannot ask. */
const withoutQuestion: readonly (readonly [string[], ProgramEnvironment])[] = [
  [[], {}],
  [[], { stdin: "yes\n" }],
  [[], { stdin: "no\n", environment: { ...home, CI: "true" } }],
  [[], { screen: screenWith("input") }],
  [["--interactive"], {}],
  [["--quiet"], {}],
  [["--no-input"], { prompter: typingPrompter([]) }],
];

Deno.test("every command prints its plan and stops with 2 if it cannot ask", async () => {
  const shared = new Map();
  for (const command of changingCommands) {
    const { run, cluster, line } = await prepareCommand(command, shared);
    for (const [options, environment] of withoutQuestion) {
      const { code, stderr } = await run(options, environment);
      assert.deepEqual([code, cluster.runs], [exitCodes.usage, []], `${line}\n${stderr}`);
      assert.match(stderr, line === "cancel" ? /^m0: /m : /^ {2}1\. \w/m, `${line} ${options}`);
      assert.match(stderr, /not confirmed[^]*add --(yes|confirm)/);
    }
    assert.equal((await run(["--json"])).code, exitCodes.usage, line);
  }
});

Deno.test("hakube asks in a terminal, whatever the variable CI says", async () => {
  const { run, cluster } = await prepareCommand({ line: "install w0", question: "" });
  const prompter = typingPrompter(["no"]);
  const { code } = await run([], {
    prompter,
    screen: screenWith("messages"),
    environment: { ...home, CI: "true" },
  });
  assert.deepEqual([code, cluster.runs], [exitCodes.interrupted, []]);
});

Deno.test("--yes starts without a question", async () => {
  const { run, cluster } = await prepareCommand({ line: "install w0", question: "" });
  for (const options of [["--yes"], ["--interactive", "--yes"], ["--no-input", "--yes"]]) {
    for (const environment of [{}, { prompter: typingPrompter([]) }]) {
      const { code, stderr } = await run(options, environment);
      assert.deepEqual([code, cluster.runs[0]], [0, "w0 node"], stderr);
    }
  }
});

Deno.test("only a first installation starts unasked, and not if the user counts on a question", async () => {
  for (const line of ["install", "apply"]) {
    const { run, cluster } = await prepareCommand({ line, question: "" });
    await cluster.files.remove("/site/assets/cluster.json");
    // The record alone does not decide: the assets may be an old copy.
    assert.deepEqual([(await run([])).code, cluster.runs], [exitCodes.usage, []]);
    for (const name of cluster.nodes.keys()) cluster.wipe(name);
    assert.equal((await run(["--interactive"])).code, exitCodes.usage);
    assert.equal((await run([], { screen: screenWith("input") })).code, exitCodes.usage);
    const { stderr } = await run([]);
    assert.ok(cluster.runs.includes("m0 node"), stderr);
  }
});

Deno.test("the person who is asked sees the plan, also with --json and --quiet", async () => {
  const { run, cluster } = await prepareCommand({ line: "install", question: "" });
  for (const option of ["--json", "--quiet"]) {
    const screen = screenWith("input", "messages");
    const { code, stderr } = await run([option], { screen, prompter: typingPrompter(["no"]) });
    assert.equal(code, exitCodes.interrupted);
    assert.match(screen.shown, /run the boot scripts:\n +m0 /);
    assert.doesNotMatch(stderr, /boot scripts/);
  }
  const prompter = typingPrompter(["no"]);
  const piped = { prompter, screen: screenWith(), stdin: await cluster.definition() };
  await cluster.run(["install", "-", "--assets-dir", "/site/assets"], piped);
  assert.deepEqual([prompter.questions.length, cluster.runs], [1, []]);
});

Deno.test("after an edit of the definition, the question stays that of the operation", async () => {
  const cluster = await SimulatedCluster.install();
  for (
    const [command, edit, question] of [
      ["install", { sshLoginUser: "root" }, "Run these scripts as root on these machines?"],
      ["apply", { sshLoginUser: "root" }, "Render the assets?"],
      ["upgrade", { kubernetesVersion: "1.36.3" }, "Upgrade the cluster?"],
      ["apply", { kubernetesVersion: "1.36.3" }, "Change the cluster?"],
    ] as const
  ) {
    await cluster.define(edit);
    const prompter = typingPrompter(["no"]);
    const { stderr } = await cluster.run([command, "/site/cluster.json"], { prompter });
    assert.deepEqual(prompter.questions, [question], stderr);
    assert.match(
      stderr,
      /^hakube first renders the assets from the definition(\.|:\n( {2}.*\n)+To see the changed lines.*)\n(error|$)/m,
    );
    assert.equal(stderr.includes("would change"), !("sshLoginUser" in edit));
  }
});

Deno.test("every plan names a node without a login, and the dry run exits as the real run does", async () => {
  const wrong: string[] = [];
  for (const command of changingCommands.filter(({ line }) => line !== "cancel")) {
    for (const [node, failure] of [["w0", "host-key-changed"], ["m2", "unreachable"]] as const) {
      const { run, cluster, line, question } = await prepareCommand(command);
      cluster.failedLogins.set(node, new ConnectionError(failure, `no login to ${node}`));
      const dry = await run(["--dry-run"]);
      if (!cluster.logins.includes(node)) continue;
      const real = await run([question.startsWith("Type") ? "--confirm=lab" : "--yes"]);
      const isNamed = dry.stderr.includes(`no login to ${node}`);
      if (isNamed && (dry.code === exitCodes.connection) === (real.code === exitCodes.connection)) {
        continue;
      }
      wrong.push(
        `${line} without ${node}: ${dry.code}, then ${real.code}\n${dry.stderr}${real.stderr}`,
      );
    }
  }
  assert.ok(wrong.length === 0, wrong.join("\n"));
});

Deno.test("the plan of install says what a refused login means, for people and in JSON", async () => {
  const { run, cluster } = await prepareCommand({ line: "install --dry-run", question: "" });
  cluster.failedLogins.set("w0", new ConnectionError("login-refused", "w0 said no", ["ask"]));
  assert.match(
    (await run([])).stderr,
    /^w0 is left out: w0 said no\n {2}hint: ask\n.*exit code 5/m,
  );
  const { code, stdout } = await run(["--json"]);
  assert.equal(code, exitCodes.connection);
  assert.deepEqual(
    documentsIn(stdout).find(({ kind }) => kind === "InstallPlan")?.["failedLogins"],
    [
      { node: "w0", failure: "login-refused", message: "w0 said no", isLeftOut: true },
    ],
  );
});
