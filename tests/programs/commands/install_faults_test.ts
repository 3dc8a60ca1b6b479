// needs: node namespaces, sshd, ssh
import assert from "node:assert/strict";
import type { ProgressEvent } from "../../../src/runs/run_events.ts";
import { InstallSite } from "../../support/ssh/install_site.ts";
import { outputOf } from "../../support/run_program.ts";
import { sshTest } from "../../support/ssh/sshd.ts";
import { SshdCluster } from "../../support/ssh/sshd_cluster.ts";

/** Runs `hakube install` through a real sshd with too much output or too little disk space. */

const megabytes = 90;

/** Prints this many megabytes in lines of 1,000 bytes, then a last line. */
const flood =
  `head --bytes=${megabytes}000000 /dev/zero | tr '\\0' x | fold --width=999; echo; echo last`;

sshTest("install logs 90 MB of output completely, with little memory", async () => {
  await using cluster = await SshdCluster.make(0);
  await cluster.setBehavior("m1", flood);
  const before = Deno.memoryUsage().rss;
  let maxMemory = 0;
  let lines = 0;
  const onEvent = (event: ProgressEvent): void => {
    if (event.kind !== "output" || event.node !== "m1") return;
    if (++lines % 5000 === 0) maxMemory = Math.max(maxMemory, Deno.memoryUsage().rss - before);
  };
  await using planned = await cluster.prepare({ onEvent });
  const outcomes = await planned.installation.run();
  assert.deepEqual(outcomes.map(({ state }) => state), ["ok", "ok", "ok"]);
  const log = await Deno.stat(`${cluster.logs}/m1.log`);
  assert.ok(log.size > megabytes * 1_000_000, `${log.size} bytes are in the log`);
  assert.ok(lines > megabytes * 1000, `${lines} lines were reported`);
  assert.ok(maxMemory < 250e6, `${(maxMemory / 1e6).toFixed(0)} MB more than before`);
});

sshTest("install continues when the disk for its logs is full", async () => {
  await using cluster = await SshdCluster.make(0);
  await Deno.mkdir(cluster.logs, { mode: 0o700 });
  await outputOf(["mount", "-t", "tmpfs", "-o", "size=64k", "disk", cluster.logs]);
  try {
    await cluster.setBehavior("m1", `head --bytes=200000 /dev/zero | tr '\\0' x | fold; echo last`);
    const { outcomes } = await cluster.install();
    assert.deepEqual(outcomes.map(({ state }) => state), ["ok", "ok", "ok"]);
    assert.deepEqual(outcomes[1]?.changed, ["first", "second"]);
    assert.match(outcomes[1]?.hints.join() ?? "", /the log is incomplete: .*the disk is full/);
  } finally {
    await outputOf(["umount", cluster.logs]);
  }
});

sshTest("an installed cluster refuses settings that cannot change", async () => {
  await using site = await InstallSite.make({ masters: 1, workers: 0 });
  await site.succeed("install", "cluster.json", "--yes", "--accept-new-host-keys");
  const definition = `${site.directory}/cluster.json`;
  const other = { ...JSON.parse(await Deno.readTextFile(definition)), encryptionAtRest: false };
  await Deno.writeTextFile(definition, JSON.stringify(other));
  for (const command of ["render", "install"]) {
    const { stderr } = await site.fail(4, command, "cluster.json");
    assert.match(stderr, /encryptionAtRest: the cluster has true, the definition has false/);
  }
});
