// needs: node namespaces, sshd, ssh, script
import assert from "node:assert/strict";
import { InstallSite, type SiteOptions } from "../../support/ssh/install_site.ts";
import { sshTest } from "../../support/ssh/sshd.ts";
import type { TerminalProcess } from "../../support/terminal_process.ts";

/** Runs `hakube install` at a terminal, with questions and Ctrl-C. */

const passphrase = "correct horse battery";
const nodes: SiteOptions = { masters: 1, workers: 2 };
const runQuestion = "Run these scripts as root on these machines?";
const interruptQuestion = "Interrupted. What do you want to do?";
const ctrlC = "\x03";
const arrowDown = "\x1b[B";

function install(site: InstallSite, ...options: string[]): TerminalProcess {
  return site.atTerminal(["install", ...options, "cluster.json"]);
}

/** Starts an installation in which one node waits in its second step. Returns when all nodes are in that step. */
async function installAndWait(site: InstallSite, name: string): Promise<TerminalProcess> {
  const others = site.nodes.filter((node) => node.name !== name);
  for (const { namespace } of site.nodes) {
    await namespace.shell("mkfifo /run/go");
    const behavior = namespace === site.node(name)
      ? "echo waiting; read -r _ <>/run/go; echo resumed"
      : "echo >/run/go";
    await Deno.writeTextFile(`${namespace.directory}/run/behavior`, `${behavior}\n`);
  }
  const hakube = install(site, "--yes", "--accept-new-host-keys", "--verbose");
  await hakube.until("  waiting\n");
  await Promise.all(others.map(async ({ namespace }) => {
    assert.equal((await namespace.shell("timeout 60 cat /run/go")).code, 0);
  }));
  return hakube;
}

sshTest(
  "install asks once for each missing secret or approval, then runs",
  async () => {
    await using site = await InstallSite.make({ ...nodes, passphrase });
    await using unwilling = install(site);
    await unwilling.until("Trust them, and save them in the assets directory?");
    await unwilling.type("n\r");
    const { code: unwillingCode, output: unwillingOutput } = await unwilling.end();
    assert.equal(unwillingCode, 5);
    assert.match(unwillingOutput, /\nerror: the host keys were not accepted\n {2}hint: to see the/);

    await using first = install(site);
    const hosts = await first.until("Trust them, and save them in the assets directory?");
    for (const { name, address } of site.nodes) {
      const line = `\n  ${name} (${address}:${site.port}) ssh-ed25519 SHA256:`;
      assert.equal(hosts.split(line).length, 2, hosts);
    }
    await first.type("y\r");
    await first.until(`Passphrase for ${site.directory}/login:`);
    await first.type(`${passphrase}\r`);
    const plan = await first.until(runQuestion);
    assert.ok(!plan.includes(passphrase), plan);
    assert.ok(plan.includes('New cluster "site":\n'), plan);
    for (const { name, address } of site.nodes) {
      const line = `${address}): assets/scripts/${name}.sh\n`;
      assert.ok(plan.includes(line), plan);
    }
    await first.type("n\r");
    const refused = await first.end();
    assert.deepEqual([refused.code, await site.runCounts()], [130, [0, 0, 0]], refused.output);

    // People know the option from other tools. It changes nothing.
    await using second = install(site, "--interactive");
    // The host keys are known from the first attempt.
    const shown = await second.until(`Passphrase for ${site.directory}/login:`);
    assert.ok(!shown.includes("Trust them"), shown);
    await second.type(`${passphrase}\r`);
    await second.until(runQuestion);
    await second.type("y\r");
    const { code, output } = await second.end();
    assert.deepEqual([code, await site.runCounts()], [0, [2, 1, 1]], output);
    assert.match(output, /\n3 of 3 nodes ok, 6 steps changed\n/);
  },
);

sshTest("install asks nothing without a terminal, or with --no-input", async () => {
  await using site = await InstallSite.make({ ...nodes, passphrase });
  const error = `error: the SSH key ${site.directory}/login is encrypted\n` +
    "  hint: run the command in a terminal to enter its passphrase\n";
  const { code, stderr } = await site.hakube("install", "--interactive", "cluster.json");
  assert.deepEqual([code, stderr.includes(error)], [5, true], stderr);
  await using hakube = install(site, "--no-input");
  const { code: silentCode, output } = await hakube.end();
  assert.deepEqual([silentCode, output.includes(error)], [5, true], output);
});

sshTest("install without a terminal refuses unknown host keys", async () => {
  await using site = await InstallSite.make(nodes);
  const { stderr } = await site.fail(5, "install", "cluster.json");
  assert.match(
    stderr,
    /\nerror: 3 unknown host keys\n {2}hint: m0 .*\n[^]*\n {2}hint: .*--accept-new-host-keys\n/,
  );
  assert.deepEqual(await site.runCounts(), [0, 0, 0]);
});

sshTest("install asks what to do after Ctrl-C, and can continue", async () => {
  await using site = await InstallSite.make(nodes);
  await using hakube = await installAndWait(site, "w1");
  await hakube.type(ctrlC);
  await hakube.until(interruptQuestion);
  // hakube reports events that happen during the question afterwards.
  await site.resume("w1");
  await hakube.type("\r");
  await hakube.until("w1   resumed\n");
  const { code, output } = await hakube.end();
  assert.match(output, /\n3 of 3 nodes ok, 6 steps changed\n/);
  assert.deepEqual([code, await site.runCounts()], [0, [2, 1, 1]]);
});

sshTest("install can stop after the current steps, and then starts nothing new", async () => {
  await using site = await InstallSite.make(nodes);
  await using hakube = await installAndWait(site, "w1");
  await hakube.type(ctrlC);
  await hakube.until(interruptQuestion);
  await hakube.type(`${arrowDown}${arrowDown}\r`);
  await hakube.until("stopping each node after its current step");
  await site.resume("w1");
  await hakube.until("w1   resumed\n");
  const { code, output } = await hakube.end();
  assert.match(output, /\n3 of 3 nodes ok, 6 steps changed\n/);
  // The cluster phase has not run, so hakube must report that.
  assert.match(output, /\nerror: stopped before the final steps[^]*\n {2}hint: /);
  assert.deepEqual([code, await site.runCounts()], [130, [1, 1, 1]]);
});

sshTest("install detaches after a second Ctrl-C, and later reattaches to the run", async () => {
  await using site = await InstallSite.make(nodes);
  await using hakube = await installAndWait(site, "w1");
  await hakube.type(ctrlC);
  await hakube.until(interruptQuestion);
  await hakube.type(ctrlC);
  const { code, output } = await hakube.end();
  assert.equal(code, 8, output);
  assert.match(output, /\n(m0, )?(w0, )?w1: still running\n/);
  const command = "hakube install --yes --accept-new-host-keys --verbose cluster.json";
  assert.match(output, /\n(1 node is|[23] nodes are) still running\. /);
  assert.ok(output.includes(`:\n  ${command}\n`), output);

  await using again = install(site, "--yes", "--verbose");
  await again.until("assets/scripts/w1.sh, already running");
  await again.until("w1 attached to the run in progress\n");
  await site.resume("w1");
  await again.until("w1   resumed\n");
  const ended = await again.end();
  assert.deepEqual([ended.code, await site.runCounts()], [0, [3, 2, 1]], ended.output);
});
