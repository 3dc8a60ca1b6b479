// needs: node namespaces, ip, curl, etcd, etcdctl, etcdutl, etcd 3.5
import assert from "node:assert/strict";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { builtInPrograms } from "../../../src/assets/scripts/library.ts";
import { readTemplates } from "../../../src/assets/templates.ts";
import { releases } from "../../../src/catalog/kubernetes.ts";
import { parseEtcdMembers } from "../../../src/cluster/facts/etcd_members.ts";
import { openStateSession } from "../../../src/cluster/facts/state_protocol.ts";
import { runRenderer } from "../../support/node/local_scripts.ts";
import { EtcdSite } from "../../support/kubernetes/etcd_site.ts";
import { observeMembers } from "../../support/kubernetes/observe_members.ts";

for (const etcdVersion of new Set(releases.map(({ etcd }) => etcd))) {
  Deno.test(`hakube reads the members and the limit of etcd ${etcdVersion}`, async () => {
    await using site = await EtcdSite.start({ etcdVersion });
    const { member, spec } = site;
    const [nodeSpec] = spec.nodes;
    assert.ok(nodeSpec);
    const program = await builtInPrograms(denoFiles).program("state");
    await using session = await openStateSession(member.connection(), program, "m0");
    const members = parseEtcdMembers(await session.ask("etcd"));
    assert.deepEqual(members?.map(({ name, status }) => [name, status?.version]), [[
      "m0",
      etcdVersion,
    ]]);
    const observed = await observeMembers(spec, [member.connection()]);
    assert.equal(observed.masters.get("m0")?.etcdQuota, 2 ** 31);

    const script = runRenderer(spec, await readTemplates(denoFiles))(
      "recover_check",
      nodeSpec,
    );
    await member.addFile("/run/script.sh", new TextEncoder().encode(script));
    const { stdout, stderr } = await member.run("bash", "/run/script.sh", "voting_members");
    assert.match(stdout, /^\[\{"id":\d+,.*"name":"m0"/, stderr);
  });
}
