// needs: node namespaces, ip, etcd, etcdctl
import assert from "node:assert/strict";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { readTemplates } from "../../../src/assets/templates.ts";
import { runRenderer } from "../../support/node/local_scripts.ts";
import { EtcdSite } from "../../support/kubernetes/etcd_site.ts";

const bundle = "/run/hakube/bundle";

/** Calls functions of verify's script on a master with a real etcd. */
class VerifyScript {
  private constructor(readonly site: EtcdSite) {}

  static async install(site: EtcdSite): Promise<VerifyScript> {
    const [master] = site.spec.nodes;
    assert.ok(master);
    const text = runRenderer(site.spec, await readTemplates(denoFiles))("verify", master);
    await site.member.addFile("/run/script.sh", new TextEncoder().encode(text));
    await site.member.shell("mkdir --parents /var/lib/hakube");
    return new VerifyScript(site);
  }

  /** Writes a `run.json` with the user who started the run. */
  async setUser(startedBy: string): Promise<void> {
    const decided = JSON.stringify({ runId: "r1", startedBy }, null, 2);
    await this.site.member.addFile(`${bundle}/run.json`, new TextEncoder().encode(decided));
  }

  /** Calls a function. Yields its standard output as it arrives. */
  async *call(name: string): AsyncGenerator<string> {
    // The process that holds the lock keeps running, and would keep standard error open.
    const { stdout } = await this.site.member.connection()
      .run(`bash /run/script.sh ${name} </dev/null 2>>/run/complaints`);
    const decoder = new TextDecoder();
    for await (const piece of stdout) yield decoder.decode(piece, { stream: true });
  }

  /** Calls a function. @returns its complete standard output */
  async output(name: string): Promise<string> {
    return (await Array.fromAsync(this.call(name))).join("");
  }
}

Deno.test("take_lock reports whose run it waits for", async () => {
  await using site = await EtcdSite.start();
  const verify = await VerifyScript.install(site);
  await verify.setUser("ann@laptop");
  // The step does the same. The lock must stay afterwards.
  assert.equal(await verify.output("with_timeout 60 take_lock"), "");
  assert.equal(await verify.output("lock_holder"), "ann@laptop\n");
  // Simulate another master, which has its own bundle.
  await site.member.shell(`rm ${bundle}/lock && mv ${bundle}/lock-process /run/first`);
  await verify.setUser("bob@desk");
  let output = "";
  for await (const piece of verify.call("take_lock")) {
    output += piece;
    if (output.includes('"waiting"')) await site.member.shell("kill $(</run/first)");
  }
  assert.match(output, /"event":"fact","name":"waiting","value":"ann@laptop"}\n$/);
  assert.equal(await verify.output("lock_holder"), "bob@desk\n");
  await verify.output("release_lock");
  const end = Date.now() + 10_000;
  while (await verify.output("lock_holder") !== "") {
    assert.ok(Date.now() < end, "the lock is not released");
  }
});
