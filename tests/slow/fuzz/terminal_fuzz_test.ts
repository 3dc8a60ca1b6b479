import assert from "node:assert/strict";
import { createCA } from "../../../src/assets/pki/x509_certificates.ts";
import { printCertificates } from "../../../src/cli/commands/certs/run_certs_list.ts";
import { drillText } from "../../../src/features/drill/cli/run_drill.ts";
import { printLoginTests } from "../../../src/features/init/cli/node_access.ts";
import { statusText } from "../../../src/cli/commands/status/status_view.ts";
import { verifyText } from "../../../src/cli/commands/verify/run_verify.ts";
import { diffText, scriptDifference } from "../../../src/cli/output/diff_view.ts";
import { reportError } from "../../../src/cli/output/error_report.ts";
import { JsonRunView } from "../../../src/cli/progress/json_view.ts";
import { LiveRunView } from "../../../src/cli/progress/live_view.ts";
import type { RunView } from "../../../src/cli/progress/run_view.ts";
import { TextRunView } from "../../../src/cli/progress/text_view.ts";
import { checkCluster } from "../../../src/cluster/status.ts";
import { ConnectionError, PreconditionError } from "../../../src/errors.ts";
import { describeDestruction } from "../../../src/operations/reset/destroy.ts";
import { describeReset } from "../../../src/operations/reset/reset.ts";
import { describeUpgrade } from "../../../src/operations/upgrade/describe_upgrade.ts";
import { planUpgrade } from "../../../src/operations/upgrade/plan_upgrade.ts";
import { VerifyFindings } from "../../../src/operations/verify/verify_report.ts";
import { readCADigests } from "../../../src/runs/connect_nodes.ts";
import { NodeLog } from "../../../src/runs/follow_run.ts";
import { skippedOutcome } from "../../../src/runs/node_outcome.ts";
import type { ProgressEvent } from "../../../src/runs/run_events.ts";
import { safeLines, type SafeText } from "../../../src/safe_text.ts";
import { clusterSpec } from "../../../src/spec/cluster_spec.ts";
import { definitionPath, installedSiteOf } from "../../support/fakes/installed_site.ts";
import { ProgramFiles, runInProcess } from "../../support/fakes/cli_context.ts";
import { drilled } from "../../support/samples/drilled.ts";
import { FakeTerminal } from "../../support/fakes/fake_terminal.ts";
import { FixedClock } from "../../support/fakes/fixed_clock.ts";
import { hostileSsh } from "../../support/fakes/hostile_node.ts";
import { MemoryFiles } from "../../support/fakes/memory_files.ts";
import { observedMasters } from "../../support/samples/observed_masters.ts";
import { resolvedDefinition } from "../../support/samples/resolved_definition.ts";
import { sealedSnapshot } from "../../support/samples/sealed_snapshot.ts";
import { SeededRandom } from "../../support/fakes/seeded_random.ts";
import { newVersions, versionsOf } from "../../support/samples/installed_versions.ts";
import { fc } from "../../support/property/fast_check.ts";
import { fuzz } from "../../support/property/fuzz.ts";
import { anyText } from "./mutations.ts";
import { readSafely } from "./reading.ts";
import { withYes } from "../../support/with_yes.ts";

/** Sends hostile text from every place where a node can speak, and checks what reaches the terminal. */

const controls = [
  ...[
    "\x1b[2J",
    "\x1b[1A\x1b[2K",
    "\x1b]0;title\x07",
    "\x1b]8;;http://x\x1b\\",
    "\x1b[8m",
    "\x1bc",
  ],
  ...["\x9b2J", "\x9d0;title\x9c", "\x00", "\x07", "\b\b\b", "\x7f", "\r", "\r\n", "\x0b", "\x0c"],
  ...["\u202e", "\u2066", "\u200f", "\u061c", "\u2028", "\u2029", "\x85", "\u{1f6d1}", "日本"],
  ...[
    "\nerror: forged",
    "\n  hint: forged",
    "\rwarning: forged",
    "\u2028hint: forged",
    '"}\n{"a":1}',
    "$(forged)",
  ],
];

const hostile = fc.oneof(
  fc.array(fc.constantFrom(...controls, "m0", " "), { minLength: 1, maxLength: 12 })
    .map((parts) => parts.join("")),
  anyText,
);

/** What hakube itself sends: its styles, and the sequences that redraw the live view. */
const ownSequences =
  // deno-lint-ignore no-control-regex -- these are expected
  /\x1b\[(?:(?:1|2|22|3[1236]|39)m|\d+A|K|J|\?2026[hl]|\?7[hl])|\r(?=\x1b\[)/g;

const unsafe = /(?![\n\t])[\p{Cc}\p{Bidi_Control}\u2028\u2029]/u;

function assertSafe(text: string): void {
  const rest = text.replaceAll(ownSequences, "");
  assert.doesNotMatch(rest, unsafe);
  assert.doesNotMatch(rest, /^\s*(?:error|hint|warning): forged/m);
  // Users paste the commands in hints. In JSON, a quotation mark ends them.
  assert.doesNotMatch(
    rest,
    /: (?:hakube|chmod|apt-get|openssl|ssh\S*) (?:(?!['\n]|"[,}\]]).)*\$\(forged\)/,
  );
}

/** Everything that views show about a node, with these words in every text that comes from it. */
function events(words: string): ProgressEvent[] {
  const node = "m0";
  const step = { node, step: words, number: 1, of: 2 };
  const outcome = {
    ...skippedOutcome(node, words),
    hints: [words],
    lastLines: [words, words],
    step: words,
    changed: [words],
  };
  return [
    { kind: "connected", node },
    { kind: "waiting", node, startedBy: words },
    { kind: "run-started", node, phase: words, attached: true },
    { kind: "step-started", ...step },
    { kind: "output", node, line: words },
    { kind: "step-ended", ...step, result: "failed", exitCode: 1, seconds: 1 },
    { kind: "connection-lost", node, message: words, retryIn: 1 },
    { kind: "reconnected", node },
    { kind: "run-ended", node, outcome: { ...outcome, state: "failed" } },
    { kind: "run-ended", node, outcome: { ...outcome, state: "stopped", hints: [] } },
  ];
}

function showAll(view: RunView, words: string, draw: () => void = () => {}): void {
  view.resume();
  const all = events(words);
  for (const event of all) {
    view.show(event);
    draw();
  }
  view.summarize(all.flatMap((event) => event.kind === "run-ended" ? event.outcome : []));
  view[Symbol.dispose]();
}

Deno.test("the progress views show only printable text of a node", async () => {
  await fuzz(fc.property(hostile, fc.boolean(), (words, color) => {
    const terminal = new FakeTerminal(color, { columns: 80, rows: 24 });
    const clock = new FixedClock();
    showAll(new TextRunView(terminal, ["m0"], "verbose"), words);
    let draw = (): void => {};
    const ticker = (action: () => void) => {
      draw = action;
      return () => {};
    };
    const live = new LiveRunView({ terminal, clock, terminalType: "xterm", ticker }, ["m0"]);
    showAll(live, words, () => draw());
    assertSafe(terminal.stderr);

    const json = new FakeTerminal();
    showAll(new JsonRunView(json, clock, "1"), words);
    const documents = json.stdout.trimEnd().split("\n").map((line) => JSON.parse(line));
    assert.equal(documents.length, events(words).length + 1);
    assert.equal(documents[1].startedBy, words, "programs read the original text");
    assertSafe(json.stdout);
  }));
});

const spec = clusterSpec(resolvedDefinition());
const definition = spec.definition;

/** The plans and reports that show words of nodes. */
const texts: Readonly<Record<string, (words: string) => SafeText>> = {
  reset: (words) =>
    safeLines(describeReset(
      {
        coordinator: "m1",
        nodes: [{ name: "m0", peerUrl: words, unreachable: words, isOfOtherCluster: false }],
      },
      { drainSeconds: 1, force: false, purgePackages: false },
    )),
  "reset --all": (words) =>
    safeLines(describeDestruction(definition, new Map([["m0", { message: words }]]), new Set())),
  upgrade: (words) => {
    const inCluster = { version: words, isBeingUpgraded: false };
    const state = versionsOf({ w0: { kubernetes: words, changes: { inCluster } } });
    return safeLines(describeUpgrade(planUpgrade(state, newVersions, 1)));
  },
  status: (words) => {
    const observations = observedMasters(spec, (answer, name) =>
      name === "m2" ? undefined : {
        ...answer,
        etcd: {
          ...answer.etcd,
          // A member that is not a master.
          members: answer.etcd.members.replace('"m0"', () => JSON.stringify(words))
            .replace("10.88.0.10:2380", "10.88.0.99:2380"),
        },
        master: { ...answer.master, versions: `etcd ${words}\n` },
        cluster: {
          ...answer.cluster,
          nodes: answer.cluster.nodes.replaceAll(
            /"v1\.37\.2"|"KubeletReady"/g,
            () => JSON.stringify(words),
          ),
        },
      }, new ConnectionError("lost", words, [words]));
    return statusText(checkCluster(observations, { spec, now: new Date("2026-11-28T00:00:00Z") }));
  },
  verify: (words) => {
    const findings = new VerifyFindings();
    findings.add("pods problem", words);
    findings.add("pods detail", words);
    return verifyText(findings.report({ clusterName: "lab", masters: 3, node: "m0" }));
  },
  drill: (words) => drillText({ ...drilled({ seconds: 3 }), problems: [words] }),
  diff: (words) => {
    const difference = scriptDifference("scripts/m0.sh", `a\n${words}\n`, "a\n");
    return diffText(difference === undefined ? [] : [difference], {
      color: true,
      each: true,
      ownWords: new Map(),
    });
  },
};

for (const [name, describe] of Object.entries(texts)) {
  Deno.test(`the text of ${name} contains only printable text of a node`, async () => {
    await fuzz(
      fc.property(hostile, (words) => {
        const text = String(describe(words));
        if (name !== "diff") assertSafe(text);
        // The lines of a script are marked with + or -.
        else assertSafe(text.replaceAll(ownSequences, "").replaceAll(/^[-+ ]/gm, "|"));
      }),
      0.3,
    );
  });
}

Deno.test("errors, login tests and warnings contain only printable text of a node", async () => {
  await fuzz(fc.property(hostile, (words) => {
    const terminal = new FakeTerminal(true);
    const errors = [
      new ConnectionError("lost", words, [words]),
      new PreconditionError(`"m0" refused the run: ${words}`, [words]),
      new TypeError(words),
    ];
    for (const error of errors) reportError(error, terminal, { json: false });
    printLoginTests([
      { nodeName: "m0", user: words },
      { nodeName: "m1", error: new ConnectionError("sudo", words, [words]) },
    ], terminal);
    printCertificates({
      kind: "CertificateList",
      warnDays: 30,
      passed: true,
      certificates: [],
      unreachable: [{ node: "m1", message: words }],
    }, terminal);
    assertSafe(terminal.stderr);
    assertSafe(terminal.stdout);
  }));
});

Deno.test("a node's log contains one printable line per line of output", async () => {
  await fuzz(fc.property(hostile, async (words) => {
    const files = new MemoryFiles();
    const log = new NodeLog(files, "logs", "m0");
    log.add(words);
    assert.equal(await log.close(), undefined);
    const text = new TextDecoder().decode(await files.read("logs/m0.log"));
    assert.equal(text.indexOf("\n"), text.length - 1);
    assert.doesNotMatch(text, unsafe);
  }));
});

Deno.test("a line of one megabyte is made printable within seconds", async () => {
  for (const text of ["\x1b[0;", "\x1b", " ", "\n", "a", "\u202e"]) {
    const terminal = new FakeTerminal(true, { columns: 80, rows: 24 });
    const words = text.repeat(1_000_000 / text.length);
    await readSafely(() => showAll(new TextRunView(terminal, ["m0"], "verbose"), words));
    assertSafe(terminal.stderr);
  }
});

/** Every command that talks to nodes. Commands with a plan run once to show it, and once to change the nodes. */
const commands: readonly (readonly string[])[] = [
  ["status"],
  ["preflight"],
  ["verify"],
  ["certs", "list"],
  ["diff", "--against", "nodes"],
  ["logs", "m0"],
  ["logs", "--timeline"],
  ["etcd", "snapshot"],
  ...[
    ["install"],
    ["upgrade"],
    ["apply", "--remove-nodes"],
    ["reboot", "--run", "true"],
    ["drill"],
    ["reset", "w0"],
    ["reset", "--all", "--confirm", "lab"],
    ["certs", "renew"],
    ["etcd", "recover", "m0", "--confirm", "lab"],
    ["etcd", "restore", "/site/lab.db", "--confirm", "lab"],
    ["rotate", "ssh-keys"],
    ["rotate", "encryption-key"],
    ["rotate", "service-account-key"],
    ["rotate", "ca"],
  ].flatMap((words) => [[...words, "--dry-run"], [...words, "--yes"]]),
];

const attacks = fc.record({
  words: hostile,
  start: fc.constantFrom("run", "refuse", "busy"),
  // Of 256. With few replacements, commands continue for longer.
  replacements: fc.constantFrom(0, 2, 20),
  seed: fc.string(),
});

Deno.test("no command prints control characters of an attacker who has root on all nodes", async (t) => {
  const site = await installedSiteOf(definition);
  await site.writeAtomically("/site/lab.db", sealedSnapshot(512), 0o600);
  const read = (path: string) => site.read(`/site/assets/${path}`);
  const [caSha256 = ""] = await readCADigests({ read });
  for (const command of commands) {
    const property = fc.property(attacks, fc.boolean(), async (attack, json) => {
      const { words, start, replacements, seed } = attack;
      const ports = { clock: new FixedClock(), random: new SeededRandom(seed) };
      const { certificate } = await createCA(
        { commonName: words.toWellFormed(), validityHours: 1 },
        ports,
      );
      const replaces = () => (ports.random.bytes(1)[0] ?? 0) < replacements;
      const pem = certificate.toString("pem");
      const ssh = hostileSsh({ spec, words, replaces, start, caSha256, pem });
      const args = [...withYes(command), "--file", definitionPath, ...(json ? ["--json"] : [])];
      const { stdout, stderr } = await runInProcess(args, { files: copyOf(site), ssh });
      // The text of a log or script is what the node says.
      if (/^(?:logs|diff)$/.test(command[0] ?? "")) assert.doesNotMatch(stdout, unsafe);
      else assertSafe(stdout);
      assertSafe(stderr);
      assert.doesNotMatch(stdout + stderr, /this is a bug|"error":"bug"/);
      if (json) { for (const line of stdout.trimEnd().split("\n")) JSON.parse(line); }
    });
    await t.step(command.join(" "), () => fuzz(property, 0.03));
  }
});

function copyOf({ files, directories }: ProgramFiles): ProgramFiles {
  const copy = new ProgramFiles();
  for (const [path, file] of files) copy.files.set(path, { ...file });
  for (const [path, mode] of directories) copy.directories.set(path, mode);
  return copy;
}
