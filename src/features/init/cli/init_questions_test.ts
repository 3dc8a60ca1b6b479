import assert from "node:assert/strict";
import { runInProcess } from "../../../../tests/support/fakes/cli_context.ts";
import { runInit, textOf } from "../../../../tests/support/in_process/run_init.ts";
import {
  type TypingPrompter,
  typingPrompter,
} from "../../../../tests/support/fakes/typing_prompter.ts";
import { ConnectionError, InterruptedError } from "../../../errors.ts";
import type { Ssh } from "../../../ports.ts";
import { Workstation } from "../../../../tests/support/in_process/workstation.ts";

const nodes = ["--masters", "10.2.0.10-12", "--address", "kube.example.com"];

/** Answers and the start of each question. An empty answer accepts the default. */
const answers = [
  ["demo", "Cluster name"],
  ["10.2.0.10-12", "Addresses of the masters"],
  ["m0", "Name of the first master"],
  ["10.2.0.20-21", "Addresses of the workers"],
  ["", "Name of the first worker"],
  ["keepalived", "How will the nodes reach"],
  ["10.2.0.9", "Address of the Kubernetes API"],
  ["calico", "Pod network"],
  ["172.28.0.0/16", "Address range for pods"],
  ["", "Address range for services"],
  ["", "Kubernetes version"],
  ["5y", "Lifetime of certificates"],
  ["metallb", "Add-ons"],
  ["10.2.0.200-220", "Unused addresses for services"],
  ["debian", "SSH user"],
  ["ops@gate.example.com", "SSH jump host"],
  ["~/.ssh/work", "SSH key"],
  ["no", "Test the SSH login"],
  ["yes", "Write cluster.yaml"],
] as const;

const keys = { "/home/me/.ssh/work": "a key", "/home/me/.ssh/work.pub": "its public half" };

Deno.test("init asks all questions and shows the file before writing it", async () => {
  const prompter = typingPrompter(answers.map(([answer]) => answer));
  const { code, files, stderr } = await runInit([], keys, { prompter });
  assert.equal(code, 0, stderr);
  for (const [index, [, question]] of answers.entries()) {
    assert.ok(prompter.questions[index]?.startsWith(question), prompter.questions[index]);
  }
  const text = await textOf(files, "cluster.yaml");
  assert.ok(stderr.includes(text), stderr);
  await new Workstation({ files }).succeed("render", "cluster.yaml");
  for (
    const line of [
      "clusterName: demo",
      "loadBalancer: { type: keepalived }",
      "sshLoginUser: debian",
      "sshLoginKey: ~/.ssh/work",
      "sshJumpHost: ops@gate.example.com",
      "hooks: { networkProvider: calico }",
      "podNetworkCIDR: 172.28.0.0/16",
      "certificateValidityPeriod: 43800h",
      "{ nodeName: worker1, privateIP: 10.2.0.21 }",
    ]
  ) assert.ok(text.includes(line), text);
});

Deno.test("init does not ask questions that options answer, and none with --yes", async () => {
  const args = [...nodes, "--cluster-name", "demo", "--login-key", "~/.ssh/work"];
  const asked = typingPrompter([...Array(11).fill(""), "no", "yes"]);
  assert.equal((await runInit(args, keys, { prompter: asked })).code, 0);
  assert.ok(
    !asked.questions.some((question) =>
      /masters \(|Cluster name|Address of|SSH key/.test(question)
    ),
  );
  const unused = typingPrompter([]);
  assert.equal((await runInit([...args, "--yes"], keys, { prompter: unused })).code, 0);
  assert.deepEqual(unused.questions, []);
});

Deno.test("init writes cluster.json for scripts, and for people who have started with it", async () => {
  const cases = [
    [["--yes"], {}],
    [["--json"], {}],
    [["--force"], { "cluster.json": "{}" }],
    [[], { ".cluster.json.answers": '{"Cluster name:": "demo"}' }],
  ] as const;
  for (const [args, texts] of cases) {
    const prompter = typingPrompter([...Array(13).fill(""), "no", "yes"]);
    const { files, stderr } = await runInit([...nodes, ...args], { ...keys, ...texts }, {
      prompter,
    });
    assert.match(await textOf(files), /"masters"/, stderr);
    assert.ok(!files.files.has("cluster.yaml"));
  }
});

Deno.test("init explains invalid answers and asks again", async () => {
  const prompter = typingPrompter([
    ...["Demo", "demo", "10.2.0.10-11", "10.2.0.12-10", "10.2.0.10", "master0"],
    ...["10.2.0.10", ...Array(11).fill(""), "make", "no"],
  ]);
  const { code, added } = await runInit([], {}, { prompter });
  assert.equal(code, 130);
  assert.deepEqual(added, [".cluster.yaml.answers"]);
  assert.match(
    prompter.questions[1] ?? "",
    /^the cluster name "Demo" is not .*; use lowercase letters/,
  );
  assert.match(prompter.questions[3] ?? "", /2 masters|two masters|masters.* worse/);
  assert.match(prompter.questions[4] ?? "", /descending order/);
  assert.match(prompter.questions[7] ?? "", /10\.2\.0\.10/);
});

Deno.test("init keeps your answers if the new SSH key cannot be copied", async () => {
  const typed = ["demo", "10.2.0.10", ...Array(12).fill(""), "make", "yes", "a password"];
  const prompter = typingPrompter([...typed, "no"]);
  const refuse = () => Promise.reject(new ConnectionError("unreachable", "connection refused"));
  const ssh: Ssh = {
    connect: refuse,
    readLoginKey: refuse,
    parseLoginKey: refuse,
    agentKeys: () => Promise.resolve([]),
  };
  const { code, stderr, added } = await runInit([], {}, { prompter, ssh });
  assert.deepEqual([code, added], [5, [".cluster.yaml.answers"]], stderr);
  assert.match(stderr, /hint: your answers are saved; to continue with them: hakube init\n/);
  const anyway = await runInit([], {}, { prompter: typingPrompter([...typed, "yes"]), ssh });
  assert.deepEqual([anyway.code, anyway.added], [0, [
    ".gitignore",
    "cluster.yaml",
    "hakube.schema.json",
  ]]);
  assert.doesNotMatch(await textOf(anyway.files, "cluster.yaml"), /sshLoginKey/);
});

Deno.test("init needs no SSH key, and writes no ranges if you accept the defaults", async () => {
  const prompter = typingPrompter([...Array(12).fill(""), "usual", "no", "yes"]);
  const { code, files, stderr } = await runInit(nodes, {}, { prompter });
  assert.equal(code, 0, stderr);
  assert.doesNotMatch(await textOf(files, "cluster.yaml"), /CIDR|sshLoginKey/);
});

Deno.test("init lets masters run applications if there are no workers, but not by default in scripts", async () => {
  const count = (text: string) => text.match(/"?schedulable"?: true/g)?.length ?? 0;
  const prompter = typingPrompter([...Array(12).fill(""), "usual", "no", "yes"]);
  assert.equal(
    count(await textOf((await runInit(nodes, {}, { prompter })).files, "cluster.yaml")),
    3,
  );
  assert.equal(count((await runInit([...nodes, "--schedulable", "yes", "-"])).stdout), 3);
  const { stdout, stderr } = await runInit([...nodes, "-"]);
  assert.equal(count(stdout), 0);
  assert.match(stderr, /no node can run applications/);
});

/** Gives the answers, then presses Ctrl-C at the question with this index. */
function interruptedAt(index: number): TypingPrompter {
  const prompter = typingPrompter(answers.map(([answer]) => answer));
  const interrupting = <Args extends unknown[], Answer>(
    ask: (...args: Args) => Promise<Answer>,
  ) =>
  async (...args: Args): Promise<Answer> => {
    if (prompter.questions.length === index) throw new InterruptedError("interrupted");
    return await ask(...args);
  };
  return {
    ...prompter,
    text: interrupting(prompter.text),
    confirm: interrupting(prompter.confirm),
    choose: interrupting(prompter.choose) as TypingPrompter["choose"],
  };
}

Deno.test("init continues with your answers after Ctrl-C at any question", async (t) => {
  const typed = answers.map(([answer]) => answer);
  const complete = await textOf(
    (await runInit([], keys, { prompter: typingPrompter(typed) })).files,
    "cluster.yaml",
  );
  for (const [index, [, question]] of answers.entries()) {
    await t.step(question, async () => {
      const interrupted = await runInit([], keys, { prompter: interruptedAt(index) });
      const { code, stdout, stderr, added, files } = interrupted;
      const saved = index === 0 ? [] : [".cluster.yaml.answers"];
      assert.deepEqual([code, stdout, added], [130, "", saved]);
      assert.equal(stderr.includes("to continue with them: hakube init\n"), index > 0, stderr);
      // Press Enter for everything that was answered before, except for yes and no.
      const prompter = typingPrompter(
        typed.map((answer, at) => at < index && answer !== "no" ? "" : answer),
      );
      const { code: next } = await runInProcess(["init"], { files, prompter });
      assert.equal(next, 0);
      assert.equal(await textOf(files, "cluster.yaml"), complete);
      assert.ok(!files.files.has(".cluster.yaml.answers"));
    });
  }
});
