import { Command } from "@commander-js/extra-typings";
import assert from "node:assert/strict";
import { resolve } from "node:path";
import type { CommandContext } from "../../src/cli/cli_context.ts";
import { operationCommand } from "../../src/cli/options.ts";
import { setDefaultDirectories } from "../../src/cli/session/cluster_directories.ts";
import { snapshotPath } from "../../src/snapshots/take_snapshot.ts";
import { ConnectionError } from "../../src/errors.ts";
import { needs } from "../../src/workspace/needs.ts";
import { ProgramFiles, runInProcess } from "../support/fakes/cli_context.ts";
import { FakeTerminal } from "../support/fakes/fake_terminal.ts";
import { FixedClock } from "../support/fakes/fixed_clock.ts";
import { markInstalled } from "../support/in_process/installed_assets.ts";
import { Workstation } from "../support/in_process/workstation.ts";

/** The first hakube had assets, logs, snapshots and a relative SSH key in the working directory. */

const path = "clusters/prod.json";
const caKey = "assets/pki/kubernetes/ca.key";
const master = { nodeName: "m0", privateIP: "10.0.0.11" };

function define(files: ProgramFiles, overrides: object = {}, file: string = path): void {
  const definition = { masterLoadBalancerAddress: "10.0.0.10", masters: [master], ...overrides };
  files.edit(file, JSON.stringify(definition));
}

async function renderedHere(overrides: object = {}): Promise<ProgramFiles> {
  const files = new ProgramFiles();
  await files.makeDirectory("clusters", 0o755);
  define(files, overrides);
  await new Workstation({ files }).succeed("render", path, "--assets-dir", "assets");
  return files;
}

/** Runs the search for directories as `etcd snapshot` does. @returns assets, logs and snapshots */
async function directories(files: ProgramFiles, ...args: string[]): Promise<string[]> {
  const command = operationCommand(new Command() as never, "snapshot", needs.useKeys);
  command.parse([path, ...args], { from: "user" });
  const ports = { files, clock: new FixedClock() };
  const context = { ports, terminal: new FakeTerminal() } as unknown as CommandContext;
  const { snapshots } = await setDefaultDirectories(command, path, context);
  return [command.opts().assetsDir, command.opts().logDir, snapshots];
}

Deno.test("commands use the cluster's assets in the working directory, with a warning", async () => {
  const files = await renderedHere();
  for (const command of ["render", "kubeconfig"]) {
    const { stderr } = await new Workstation({ files }).succeed(command, path);
    assert.match(stderr, /^warning: using \.\/assets, .*: mv assets clusters\/$/m);
  }
  assert.equal(await files.stat("clusters/assets"), undefined);
  assert.deepEqual(await directories(files), ["assets", "logs", "snapshots"]);
  assert.equal((await new Workstation({ files }).succeed("render", path, "--quiet")).stderr, "");
});

Deno.test("assets with an IPv6 address or a public address are found", async () => {
  const masters = [{ nodeName: "m0", privateIP: "fd00::11", publicIP: "203.0.113.1" }];
  const files = await renderedHere({ masters, masterLoadBalancerAddress: "[fd00::10]" });
  assert.equal((await directories(files))[0], "assets");
});

Deno.test("assets next to the definition win, unless only the others have a cluster", async () => {
  const files = await renderedHere();
  const ports = { files, clock: new FixedClock() };
  await new Workstation({ files }).succeed("render", path, "--assets-dir", "clusters/assets");
  assert.equal((await directories(files))[0], "clusters/assets");
  await markInstalled(ports, "assets");
  assert.match(
    (await new Workstation({ files }).succeed("kubeconfig", path)).stderr,
    /, and not clusters\/assets$/m,
  );
  await markInstalled(ports, "clusters/assets");
  assert.equal((await directories(files))[0], "clusters/assets");
});

Deno.test("the assets of another cluster in the working directory are never used", async () => {
  const cases = [
    [{ clusterName: "test" }, /^$/],
    [{ masters: [{ ...master, privateIP: "10.9.0.11" }] }, /^warning: not using \.\/assets/],
  ] as const;
  for (const [overrides, warning] of cases) {
    const files = await renderedHere();
    const manifest = files.text("assets/manifest.json");
    define(files, overrides);
    assert.match(
      (await new Workstation({ files }).succeed("render", path, "--quiet")).stderr,
      warning,
    );
    assert.equal(files.text("assets/manifest.json"), manifest);
    assert.ok(await files.stat(`clusters/${caKey}`));
    assert.equal((await new Workstation({ files }).succeed("render", path, "--quiet")).stderr, "");
  }
});

Deno.test("render creates no keys if the assets in the working directory may be the cluster's", async () => {
  const changes: ((files: ProgramFiles) => unknown)[] = [
    (files) => define(files, { masterLoadBalancerAddress: "10.0.0.9" }),
    (files) => define(files, { masters: [{ ...master, publicIP: "203.0.113.1" }] }),
    (files) => define(files, {}, "cluster.json"),
    (files) => files.remove("assets/manifest.json"),
  ];
  for (const change of changes) {
    const files = await renderedHere();
    await change(files);
    const { stderr } = await new Workstation({ files }).fail(4, "render", path);
    assert.match(stderr, /--assets-dir assets\n.*--assets-dir clusters\/assets\n$/);
    assert.equal(await files.stat("clusters/assets"), undefined);
    assert.match(
      (await new Workstation({ files }).fail(4, "kubeconfig", path)).stderr,
      /if so, add --assets-dir assets/,
    );
  }
});

Deno.test("with --assets-dir, logs and snapshots stay where the cluster has them", async () => {
  const files = await renderedHere();
  const find = (): Promise<string[]> => directories(files, "--assets-dir", "own");
  await files.makeDirectory("snapshots", 0o700);
  await files.makeDirectory("logs", 0o700);
  const snapshot = (clusterName: string): string =>
    snapshotPath("snapshots", clusterName, new Date(0));
  files.edit(snapshot("kubernetes-test"), "");
  assert.deepEqual(await find(), ["own", "clusters/logs", "clusters/snapshots"]);
  files.edit(snapshot("kubernetes"), "");
  files.edit("logs/m0.log", "");
  assert.deepEqual(await find(), ["own", "logs", "snapshots"]);
});

Deno.test("a definition from a pipe has its assets in the working directory", async () => {
  const files = new ProgramFiles();
  define(files, {}, "/dev/fd/63");
  await new Workstation({ files }).succeed("render", "/dev/fd/63");
  assert.ok(await files.stat(caKey));
});

Deno.test("a relative sshLoginKey is also found in the working directory", async () => {
  const files = await renderedHere({ sshLoginKey: "keys/id" });
  const keyFile = async (): Promise<string | undefined> => {
    const tried: string[] = [];
    const refuse = (): Promise<never> => Promise.reject(new ConnectionError("login-key", "no key"));
    const readLoginKey = (file: string): Promise<never> => (tried.push(file), refuse());
    const agentKeys = (): Promise<never[]> => Promise.resolve([]);
    const ssh = { connect: refuse, parseLoginKey: refuse, readLoginKey, agentKeys };
    await runInProcess(["status", path], { files, ssh });
    return tried[0];
  };
  const next = resolve("clusters/keys/id");
  assert.equal(await keyFile(), next);
  files.edit("keys/id", "");
  assert.equal(await keyFile(), "keys/id");
  files.edit(next, "");
  assert.equal(await keyFile(), next);
});
