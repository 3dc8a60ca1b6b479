// needs: node namespaces, ip, etcd, etcdctl, etcdutl
import assert from "node:assert/strict";
import { join } from "node:path";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { readTemplates } from "../../../src/assets/templates.ts";
import type { ClusterSpec } from "../../../src/spec/spec.ts";
import { runRenderer } from "../../support/node/local_scripts.ts";
import { until } from "../../support/until.ts";
import type { ProgramResult } from "../../support/run_program.ts";
import { EtcdMember } from "../../support/kubernetes/etcd_member.ts";
import { labSpec, renderValidNow } from "../../support/kubernetes/etcd_site.ts";
import { makeNodeNetwork } from "../../support/node/node_network.ts";

/** Runs three etcd members on separate masters, with rendered certificates and settings. */

const pki = "/etc/etcd/pki";
const trusted = [`--cacert=${pki}/ca.crt`];
/** The credentials that the boot scripts use. */
const member = [...trusted, `--cert=${pki}/server.crt`, `--key=${pki}/server.key`];
/** The credentials of an API server. */
const apiServer = [
  "--cacert=/etc/kubernetes/pki/etcd/ca.crt",
  "--cert=/etc/kubernetes/pki/apiserver-etcd-client.crt",
  "--key=/etc/kubernetes/pki/apiserver-etcd-client.key",
];
const local = "--endpoints=https://127.0.0.1:2379";

/** @returns standard output */
async function expectSuccess(result: Promise<ProgramResult>): Promise<string> {
  const { code, stdout, stderr } = await result;
  assert.equal(code, 0, stderr);
  return stdout;
}

Deno.test("three masters form an etcd cluster with the rendered certificates and settings", async (t) => {
  const directory = await Deno.makeTempDir({ prefix: "hakube-etcd-" });
  try {
    const assets = await renderValidNow(join(directory, "assets"));
    const spec = await labSpec();
    const names = spec.definition.masters.map(({ nodeName }) => nodeName);
    await using stack = new AsyncDisposableStack();
    const addresses = spec.definition.masters.map(({ privateIP }) => privateIP);
    const network = stack.use(await makeNodeNetwork(addresses));
    const members: EtcdMember[] = [];
    for (const name of names) {
      members.push(stack.use(await EtcdMember.make(spec, name, assets, network)));
    }
    await Promise.all(members.map((one) => one.start()));
    await t.step("each member sees that all are healthy", () => assertAllHealthy(members));
    await t.step("an API server can connect", () => checkApiServerAccess(members));
    await t.step(
      "clients without a certificate from etcd's CA are rejected",
      () => checkOtherClientsAreRejected(members, join(directory, "other")),
    );
    await t.step(
      "the cluster continues without its leader, and the leader can return",
      () => loseLeader(members),
    );
    await t.step(
      "a master cannot forge other members with its name",
      () => checkForgedName(spec, members),
    );
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});

Deno.test("scripts that ask several masters ignore a learner, which refuses requests", async () => {
  const directory = await Deno.makeTempDir({ prefix: "hakube-etcd-" });
  try {
    const assets = await renderValidNow(join(directory, "assets"));
    const all = await labSpec();
    const [first, second, third] = all.definition.masters;
    assert.ok(first && second && third);
    await using stack = new AsyncDisposableStack();
    const network = stack.use(
      await makeNodeNetwork([first.privateIP, second.privateIP, third.privateIP]),
    );
    const single = await labSpec({ masters: [first] });
    const voter = stack.use(await EtcdMember.make(single, first.nodeName, assets, network));
    await voter.start();
    const peer = `https://${second.privateIP}:2380`;
    const add = ["member", "add", second.nodeName, "--learner", `--peer-urls=${peer}`];
    await expectSuccess(voter.etcdctl(local, ...member, ...add));
    const learner = stack.use(await EtcdMember.make(all, second.nodeName, assets, network));
    const names = `${first.nodeName}=https://${first.privateIP}:2380,${second.nodeName}=${peer}`;
    const initial = `ETCD_INITIAL_CLUSTER=${names}\nETCD_INITIAL_CLUSTER_STATE=existing\n`;
    await learner.addFile("/etc/etcd/initial-cluster.env", new TextEncoder().encode(initial));
    await learner.start();

    const joining = stack.use(await EtcdMember.make(all, third.nodeName, assets, network));
    const node = all.nodes.find(({ node }) => node.nodeName === third.nodeName);
    assert.ok(node);
    const script = runRenderer(all, await readTemplates(denoFiles))("remove_member", node);
    await joining.addFile("/run/script.sh", new TextEncoder().encode(script));
    const endpoints = [second, first].map(({ privateIP }) => `https://${privateIP}:2379`).join();
    for (const call of ["list_members", "with_etcd_lock"]) {
      // etcdctl chooses an endpoint at random, and repeats only some requests that fail.
      for (let attempt = 0; attempt < 3; attempt++) {
        const script = ["/bin/bash", "/run/script.sh", call, endpoints, "true"];
        const { code, stderr } = await joining.run(...script);
        assert.equal(code, 0, stderr);
        assert.doesNotMatch(stderr, /not supported for learner/);
      }
    }
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});

async function assertAllHealthy(members: readonly EtcdMember[]): Promise<void> {
  for (const one of members) {
    const health = ["endpoint", "health", "--cluster", "--write-out=json"];
    const reported: { endpoint: string; health: boolean }[] = JSON.parse(
      await expectSuccess(one.etcdctl(local, ...member, ...health)),
    );
    assert.deepEqual(
      reported.map(({ endpoint, health }) => [endpoint, health]).sort(),
      members.map(({ address }) => [`https://${address}:2379`, true]),
    );
  }
}

async function checkApiServerAccess([first, second]: readonly EtcdMember[]): Promise<void> {
  assert.ok(first && second);
  await expectSuccess(first.etcdctl(local, ...apiServer, "put", "/registry/thing", "value"));
  const read = await expectSuccess(second.etcdctl(local, ...apiServer, "get", "/registry/thing"));
  assert.equal(read, "/registry/thing\nvalue\n");
}

async function checkOtherClientsAreRejected(
  [one]: readonly EtcdMember[],
  other: string,
): Promise<void> {
  assert.ok(one);
  await renderValidNow(other);
  for (const name of ["client.pem", "client-key.pem"]) {
    const bytes = await Deno.readFile(join(other, "pki/etcd", `etcd-m0-${name}`));
    await one.addFile(`/etc/other/${name}`, bytes);
  }
  const clients = {
    "a client without a certificate": [],
    "another cluster's API server": [
      "--cert=/etc/other/client.pem",
      "--key=/etc/other/client-key.pem",
    ],
    "this cluster's front proxy": [
      "--cert=/etc/kubernetes/pki/front-proxy-client.crt",
      "--key=/etc/kubernetes/pki/front-proxy-client.key",
    ],
  };
  const get = ["--command-timeout=2s", "get", "/registry/thing"];
  await Promise.all([
    // This request must succeed, so that only the certificates make the difference.
    expectSuccess(one.etcdctl(local, ...apiServer, ...get)),
    ...Object.entries(clients).map(async ([client, certificate]) => {
      const { code, stdout } = await one.etcdctl(local, ...trusted, ...certificate, ...get);
      assert.notEqual(code, 0, `${client} has access`);
      assert.equal(stdout, "");
    }),
  ]);
}

async function loseLeader(members: readonly EtcdMember[]): Promise<void> {
  const leader = await findLeader(members);
  await leader.kill();
  const [first, second] = members.filter((one) => one !== leader);
  assert.ok(first && second);
  await write(first, "/after", "the loss");
  const get = ["get", "/after", "--print-value-only"];
  assert.equal(await expectSuccess(second.etcdctl(local, ...member, ...get)), "the loss\n");
  await leader.start();
  assert.equal(await expectSuccess(leader.etcdctl(local, ...member, ...get)), "the loss\n");
  await assertAllHealthy(members);
}

/** Gives the last master a name that looks like other members, in each format of etcdctl. */
async function checkForgedName(
  spec: ClusterSpec,
  members: readonly EtcdMember[],
): Promise<void> {
  const [first, last, node] = [members[0], members.at(-1), spec.nodes[0]];
  assert.ok(first && last && node);
  const script = runRenderer(spec, await readTemplates(denoFiles))("remove_member", node);
  await first.addFile("/run/remove_member.sh", new TextEncoder().encode(script));
  const forged =
    `m2\\n7, started, m7, https://10.88.0.7:2380, x, false\\n"ID" : 7\\n"IsLearner" : false\\n7\\t-`;
  await last.kill();
  await last.shell(`echo "ETCD_NAME=\\$'${forged}'" >>/etc/etcd/etcd.env`);
  await last.start();
  const urls = members.map(({ address }) =>
    `false https://${address}:2380 https://${address}:2379`
  );
  await until(30, "the new name", async () => {
    const call = ["/run/remove_member.sh", "list_members", "https://127.0.0.1:2379"];
    const list = await expectSuccess(first.run("/bin/bash", ...call));
    const lines = list.trimEnd().split("\n").map((line) => line.split("\t"));
    assert.deepEqual(lines.map((fields) => fields.slice(1, 4).join(" ")).sort(), urls);
    return list.includes("m7") ? undefined : list;
  });
}

/** Writes like a client during an election: it repeats requests that the lost leader received. */
async function write(one: EtcdMember, key: string, value: string): Promise<void> {
  const end = Date.now() + 30_000;
  for (;;) {
    const put = one.etcdctl(local, ...member, "--command-timeout=2s", "put", key, value);
    const { code, stderr } = await put;
    if (code === 0) return;
    assert.ok(Date.now() < end, `cannot write without the leader: ${stderr}`);
  }
}

async function findLeader(members: readonly EtcdMember[]): Promise<EtcdMember> {
  for (const one of members) {
    const status = await expectSuccess(
      one.etcdctl(local, ...member, "endpoint", "status", "--write-out=fields"),
    );
    const id = /"MemberID" : (\d+)/.exec(status)?.[1];
    assert.ok(id, status);
    if (id === /"Leader" : (\d+)/.exec(status)?.[1]) return one;
  }
  throw new Error("no leader");
}
