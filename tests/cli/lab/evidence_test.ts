import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { Evidence } from "../../lab/cluster/evidence.ts";

async function withLab(work: (evidence: Evidence, cache: string) => Promise<void>) {
  const cache = await Deno.makeTempDir();
  const files = {
    "lab": '#!/bin/sh\n[ "$2" = m1 ] && echo "events from $2"',
    "machines/m0/var/log/pods/etcd/0.log": "pod of m0",
    "machines/m1/var/log/journal/system.journal": "journal of m1",
    "admin/logs/m0.log": "run on m0",
    "admin/key": "secret",
  };
  for (const [path, text] of Object.entries(files)) {
    await Deno.mkdir(dirname(`${cache}/${path}`), { recursive: true });
    await Deno.writeTextFile(`${cache}/${path}`, text, { mode: 0o700 });
  }
  await work(new Evidence(cache, `${cache}/lab`), cache)
    .finally(() => Deno.remove(cache, { recursive: true }));
}

Deno.test("a failed test keeps the logs of machines that it has deleted", () =>
  withLab(async (evidence, cache) => {
    await evidence.saveMachines(["m0"]);
    await Deno.remove(`${cache}/machines/m0`, { recursive: true });
    await evidence.saveAdministrator(`${cache}/admin`);
    await evidence.saveMachines([]);
    await Deno.remove(`${cache}/machines`, { recursive: true });
    const [, directory] = /^logs and events: (.*)/.exec(evidence.keep("drill: too slow")) ?? [];
    assert.equal(await Deno.readTextFile(`${directory}/failure.txt`), "drill: too slow\n");
    evidence.finish();
    const read = (path: string) => Deno.readTextFile(`${directory}/${path}`);
    assert.equal(await read("1-machines/m0/pods/etcd/0.log"), "pod of m0");
    assert.equal(await read("1-machines/cluster.txt"), "events from m1\n");
    assert.equal(await read("2-administrator/logs/m0.log"), "run on m0");
    assert.equal(await read("3-machines/m1/journal/system.journal"), "journal of m1");
    assert.ok(!existsSync(`${directory}/2-administrator/key`));
  }));

Deno.test("a test that passes leaves no logs, also after one that failed", () =>
  withLab(async (evidence, cache) => {
    evidence.keep("drill: too slow");
    evidence.finish();
    await evidence.saveMachines([]);
    evidence.finish();
    assert.equal((await Array.fromAsync(Deno.readDir(`${cache}/evidence`))).length, 1);
  }));
