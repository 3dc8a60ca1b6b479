import assert from "node:assert/strict";
import type { LoginKey, Ssh } from "../../src/ports.ts";
import { definitionPath } from "../support/fakes/installed_site.ts";
import { launcherConnection } from "../support/fakes/launcher_connection.ts";
import { SimulatedCluster } from "../support/fakes/simulated_cluster.ts";

const recorded = "hakube: sudo records the input";

/** Machines whose sudo records its input. A command without the check gets no answer. */
function recordingMachines(commands: string[]): Ssh {
  const key: LoginKey = { label: "key", fingerprint: "SHA256:key", handle: undefined };
  const { connection } = launcherConnection({ stdout: [] });
  const run = (command: string) => {
    commands.push(command);
    const stdout = command.includes(recorded) ? [`${recorded}\n`] : [];
    return launcherConnection({ stdout }).connection.run(command);
  };
  return {
    connect: () => Promise.resolve({ ...connection, run }),
    readLoginKey: () => Promise.resolve(key),
    parseLoginKey: () => Promise.resolve(key),
    agentKeys: () => Promise.resolve([key]),
  };
}

Deno.test("a sudo that records its input stops changes, but no status, backup or restore", async () => {
  const cluster = await SimulatedCluster.install();
  const table = [
    ...["install --yes", "apply --yes", "certs renew --yes", "preflight"]
      .map((line) => [line, true] as const),
    ...["status", "logs m0", "support -o /a.tar.gz", "etcd snapshot", "etcd recover m0 --dry-run"]
      .map((line) => [line, false] as const),
  ];
  for (const [line, isRefused] of table) {
    const commands: string[] = [];
    const words = [...line.split(" "), "--file", definitionPath];
    const { stdout, stderr } = await cluster.run(words, { ssh: recordingMachines(commands) });
    const checks = new Set(commands.map((command) => command.includes(recorded)));
    assert.deepEqual([...checks], [isRefused], `${line}: ${stderr}`);
    assert.equal(/records its input \(log_input\)/.test(stdout + stderr), isRefused, stderr);
    if (/^(?:install|apply)/.test(line)) assert.match(stderr, /!log_input.* sudo tee /);
  }
});
