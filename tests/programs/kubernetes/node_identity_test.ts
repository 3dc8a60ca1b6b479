// needs: node namespaces, ip, openssl, etcd, etcdctl, etcdutl, kube-apiserver
// needs: kube-controller-manager, kubeadm, kubectl
import assert from "node:assert/strict";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { builtInPrograms } from "../../../src/assets/scripts/library.ts";
import { parseNodes } from "../../../src/cluster/facts/cluster_state.ts";
import { networkFiles } from "../../../src/spec/network/network_files.ts";
import { until } from "../../support/until.ts";
import type { ProgramResult } from "../../support/run_program.ts";
import { ApiSite } from "../../support/kubernetes/api_site.ts";

function assertRefused({ code, stdout }: ProgramResult, reason: RegExp): void {
  assert.notEqual(code, 0, stdout);
  assert.match(stdout, reason);
}

function assertDone({ code, stdout }: ProgramResult): void {
  assert.equal(code, 0, stdout);
}

/** Also makes the user of `admin.conf` an administrator. */
const bootstrap =
  "kubeadm init phase bootstrap-token --config=/etc/hakube/kubeadm-init.yaml --skip-token-print";

Deno.test("a worker's certificate is good for its own name, until the worker is removed", async () => {
  await using api = await ApiSite.start("forget");
  assertDone(await api.shell(bootstrap));
  assertRefused(await api.call("master", "join_tokens_are_disabled"), /node-autoapprove-bootstrap/);
  assertDone(await api.call("master", "disable_join_tokens"));
  assertDone(await api.call("master", "join_tokens_are_disabled"));

  assert.match((await api.intrude("request_certificate w0")).stdout, /BEGIN CERTIFICATE/);
  assertRefused(await api.intrude("request_certificate m0"), /CN=system:node:w0/);
  assertRefused(await api.intrude("register w1"), /not allowed to modify node "w1"/);
  assertDone(await api.intrude("register w0"));
  // With this mark, `hakube reboot` would leave out all other nodes.
  const mark = "node-restriction.kubernetes.io/hakube-reboot";
  assertRefused(
    await api.intrude(`kubectl label node w0 ${mark}=0`),
    /not allowed to modify labels/,
  );

  // This also works for a cluster that has no policy yet, and a second time.
  for (const _ of [1, 2]) assertDone(await api.call("forget", "refuse_node w0"));
  assertDone(await api.call("forget", "refuse_node w1"));
  // A restore brings back pods, whose Secrets their node may read.
  await api.call("master", "kubectl_admin create serviceaccount default");
  for (const node of ["w0", "w1"]) {
    const pod = `on-${node} --image=pause --overrides='{"spec":{"nodeName":"${node}"}}'`;
    assertDone(await api.call("master", `kubectl_admin run ${pod}`));
  }
  assertDone(await api.call("forget", "delete_node_and_pods w0"));
  const pods = await api.call("master", "kubectl_admin get pods --output=name");
  assert.equal(pods.stdout.trim(), "pod/on-w1");
  assertRefused(await api.intrude("register w0"), /was removed from the cluster/);
  assertRefused(await api.intrude("request_certificate w0"), /was removed from the cluster/);
  const facts = await api.call(
    "master",
    "etcd_client https://127.0.0.1:2379 get --prefix /hakube/",
  );
  assert.match(facts.stdout, /\/hakube\/removed\/w0\nr1\n\/hakube\/removed\/w1\n/);

  assertDone(await api.call("forget", "allow_node w0"));
  assertDone(await api.intrude("register w0"));
  assertRefused(await api.call("forget", "node_is_allowed w1"), /^$/);
});

/** The permissions that flannel's manifest gives to its pods, and the pod on w0. */
const flannelPods = `
apiVersion: v1
kind: Namespace
metadata: { name: kube-flannel }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: flannel, namespace: kube-flannel }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: flannel }
rules:
- { apiGroups: [""], resources: [nodes], verbs: [get, list, watch] }
- { apiGroups: [""], resources: [nodes/status], verbs: [patch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: flannel }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: flannel }
subjects: [{ kind: ServiceAccount, name: flannel, namespace: kube-flannel }]
---
apiVersion: v1
kind: Pod
metadata: { name: on-w0, namespace: kube-flannel }
spec: { nodeName: w0, serviceAccountName: flannel, containers: [{ name: flannel, image: flannel }] }
`;

Deno.test("a worker cannot change other nodes, or its labels, with the token of its flannel pod", async () => {
  await using api = await ApiSite.start();
  assertDone(await api.shell(bootstrap));
  const { spec, member } = api.site;
  const write = (path: string, text: string) =>
    member.addFile(path, new TextEncoder().encode(text));
  await write("/run/flannel.yaml", flannelPods);
  await write("/run/policy.yaml", networkFiles(spec.definition)["node-policy.yaml"] ?? "");
  for (const name of ["m0", "w0"]) {
    const node = { apiVersion: "v1", kind: "Node", metadata: { name, labels: { name } } };
    await write(`/run/${name}.json`, JSON.stringify(node));
    assertDone(await api.call("master", `kubectl_admin create --filename=/run/${name}.json`));
  }
  assertDone(await api.call("master", "kubectl_admin create --filename=/run/flannel.yaml"));
  const token = "bash /run/master.sh kubectl_admin --namespace=kube-flannel create token flannel " +
    "--bound-object-kind=Pod --bound-object-name=on-w0";
  const patch = (node: string, metadata: object) => {
    const url = `https://${member.address}:6443/api/v1/nodes/${node}/status`;
    return api.shell(
      `curl --silent --fail-with-body --cacert /etc/kubernetes/pki/ca.crt --request PATCH \\
      --header "Authorization: Bearer $(${token})" --header 'Content-Type: application/merge-patch+json' \\
      --data '${JSON.stringify({ metadata })}' ${url}`,
    );
  };
  assertDone(await patch("m0", { annotations: { route: "without a policy" } }));

  assertDone(await api.call("master", "kubectl_admin create --filename=/run/policy.yaml"));
  await until(30, "the policy", async () => {
    const { code } = await patch("m0", { annotations: { route: `${Math.random()}` } });
    return code === 0 ? "not in use yet" : undefined;
  });
  const annotations = { route: "to the worker" };
  assertRefused(await patch("m0", { annotations }), /may only change its own node/);
  assertRefused(await patch("w0", { labels: { role: "master" } }), /may not change labels/);
  assertDone(await patch("w0", { annotations }));
});

Deno.test("a worker with an invalid boot ID does not stop the reboot of other nodes", async () => {
  await using api = await ApiSite.start("plan_reboot", "uncordon_nodes");
  assertDone(await api.shell(bootstrap));
  const boots = { m0: "c0ffee00-1111-4222-8333-444455556666", w0: "$(id) /" };
  for (const [name, bootID] of Object.entries(boots)) {
    const status = JSON.stringify({ status: { nodeInfo: { bootID } } });
    assertDone(
      await api.call(
        "master",
        `kubectl_admin create --filename=- <<<'{"apiVersion":"v1","kind":"Node","metadata":{"name":"${name}"}}'`,
      ),
    );
    assertDone(
      await api.call(
        "master",
        `kubectl_admin patch node ${name} --subresource=status --patch='${status}'`,
      ),
    );
  }
  const hash = "0123456789ab";
  const decide = (nodes: string, start = 1) =>
    api.site.member.addFile(
      "/run/hakube/bundle/run.json",
      new TextEncoder().encode(
        JSON.stringify({ runId: "r1", nodes, request: `${hash}.${start}` }, null, 2),
      ),
    );
  await api.site.member.addFile(
    "/run/state.sh",
    new TextEncoder().encode(await builtInPrograms(denoFiles).program("state")),
  );
  const marks = async () => {
    const { stdout } = await api.shell("source <(sed '$d' /run/state.sh); nodes");
    return parseNodes(stdout).map(({ name, rebootMark }) => [name, rebootMark]);
  };
  await decide("m0 w0");
  assertDone(await api.call("plan_reboot", "mark_nodes"));
  assertDone(await api.call("plan_reboot", "nodes_are_marked"));
  const marked = { m0: { boot: boots.m0, hash, start: 1 }, w0: { boot: "0", hash, start: 1 } };
  assert.deepEqual(await marks(), Object.entries(marked));
  await decide("m0");
  assertDone(await api.call("uncordon_nodes", "uncordon_nodes"));
  assert.deepEqual(await marks(), [["m0", undefined], ["w0", marked.w0]]);

  // Another reboot replaces the marks of all nodes, and leaves none if it cannot mark them all.
  await decide("m0", 2);
  assertRefused(await api.call("plan_reboot", "nodes_are_marked"), /m0 is not marked/);
  assertDone(await api.call("plan_reboot", "mark_nodes"));
  assertDone(await api.call("plan_reboot", "nodes_are_marked"));
  assert.deepEqual(await marks(), [["m0", { ...marked.m0, start: 2 }], ["w0", undefined]]);
  await decide("w0 missing", 3);
  assertRefused(await api.call("plan_reboot", "mark_nodes"), /missing/);
  assert.deepEqual(await marks(), [["m0", undefined], ["w0", undefined]]);
});
