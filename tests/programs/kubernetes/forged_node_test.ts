// needs: openssl, etcd, kube-apiserver, kubectl
import assert from "node:assert/strict";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { builtInPrograms } from "../../../src/assets/scripts/library.ts";
import {
  parseFailedWebhooks,
  parseNodes,
  parsePods,
} from "../../../src/cluster/facts/cluster_state.ts";
import { stateAnswers } from "../../../src/cluster/facts/state_protocol.ts";
import { maxJsonLevels } from "../../../src/formats/limits.ts";
import { nodeJson } from "../../support/samples/api_lists.ts";
import { runProgram } from "../../support/run_program.ts";
import { labProgram } from "../../support/lab_program.ts";

/**
 * Starts an API server, where a worker reports a kubelet version that contains other nodes, and makes its own object
 * large and deeply nested. Prints the answer to `versions` of `lib/sessions/state.sh`, without its last line, which waits
 * for requests. It writes the list of pods to a file. Then it adds a webhook without a service, and writes the API
 * server's refusals of new pods to a file.
 */
const listNodes = `set -eu
cd "$1"
openssl ecparam -name prime256v1 -genkey -noout -out sa.key
openssl ec -in sa.key -pubout -out sa.pub 2>/dev/null
free_port() { echo $((20000 + RANDOM % 20000)); }
client=$(free_port) peer=$(free_port) port=$(free_port)
trap 'kill -KILL $(jobs -p)' EXIT
"$ETCD" --data-dir=etcd --listen-client-urls=http://127.0.0.1:$client --advertise-client-urls=http://127.0.0.1:$client \
  --listen-peer-urls=http://127.0.0.1:$peer --initial-advertise-peer-urls=http://127.0.0.1:$peer \
  --initial-cluster=default=http://127.0.0.1:$peer >etcd.log 2>&1 &
echo 'secret,admin,admin,system:masters' >tokens
"$API_SERVER" --etcd-servers=http://127.0.0.1:$client --cert-dir=certs --bind-address=127.0.0.1 --secure-port=$port \
  --advertise-address=10.88.0.10 --service-cluster-ip-range=10.96.0.0/16 --token-auth-file=tokens \
  --service-account-issuer=https://kubernetes.default.svc --service-account-key-file=sa.pub \
  --service-account-signing-key-file=sa.key --disable-admission-plugins=ServiceAccount >api.log 2>&1 &
source <(sed '$d' state.sh)
kubectl_admin() { "$KUBECTL" --server=https://127.0.0.1:$port --token=secret --insecure-skip-tls-verify "$@"; }
own_api_server() { echo https://127.0.0.1:$port; }
curl_admin() { curl --silent --insecure --noproxy '*' --user-agent hakube --oauth2-bearer secret "$@"; }
for _ in {1..120}; do
  if kubectl_admin get --raw=/readyz >/dev/null 2>&1; then break; fi
  sleep 1
done
for name in m0 w0; do
  kubectl_admin create --filename=- >/dev/null <<<'{"apiVersion":"v1","kind":"Node","metadata":{"name":"'$name'"}}'
done
kubectl_admin patch node m0 --subresource=status --patch='{"status":{"conditions":[{"type":"Ready","status":"False"}]}}' >/dev/null
kubectl_admin patch node w0 --subresource=status --patch-file=forged.json >/dev/null
kubectl_admin patch node w0 --type=merge --patch-file=bloated.json >/dev/null
kubectl_admin get --raw=/api/v1/nodes/w0 >w0.json
kubectl_admin --namespace=kube-system run dns --image=none --labels=k8s-app=kube-dns,component=dns \
  --overrides='{"spec":{"nodeName":"w0"}}' >/dev/null
kubectl_admin --namespace=kube-system patch pod dns --subresource=status --patch-file=pod.json >/dev/null
answer pods api_list namespaces/kube-system/pods -- refused api_list unknown >pods.json
versions
(pod_refusals) >before
kubectl_admin create --filename=webhook.json >/dev/null
for _ in {1..20}; do
  (pod_refusals) >after
  if [ -s after ]; then break; fi
  sleep 0.5
done`;

/** Its service does not exist. */
const webhook = {
  apiVersion: "admissionregistration.k8s.io/v1",
  kind: "ValidatingWebhookConfiguration",
  metadata: { name: "policy" },
  webhooks: [{
    name: "check.policy.example",
    admissionReviewVersions: ["v1"],
    sideEffects: "None",
    clientConfig: { service: { namespace: "policy", name: "webhook" } },
    rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] }],
  }],
};

const podStatus = {
  conditions: [
    { type: "Initialized", status: "True" },
    { type: "Ready", status: "False", reason: "ContainersNotReady" },
  ],
  containerStatuses: [{ name: "dns", image: "none", imageID: "", ready: false, restartCount: 7 }],
};

const nested = `${'{"f:a":'.repeat(2 * maxJsonLevels)}{}${"}".repeat(2 * maxJsonLevels)}`;

/** The API server compresses answers of more than 128 KiB. */
const bloated = {
  annotations: { large: "a".repeat(200_000) },
  managedFields: [{
    manager: "w0",
    operation: "Update",
    apiVersion: "v1",
    fieldsType: "FieldsV1",
    fieldsV1: JSON.parse(nested),
  }],
};

Deno.test("a worker cannot forge or hide the state of another node, and a webhook that refuses pods is named", async () => {
  const directory = await Deno.makeTempDir();
  try {
    const ready = { type: "Ready", status: "True", reason: "KubeletReady" };
    const forged = nodeJson("m0");
    const kubeletVersion = `v1.36.3\x1b]0;title\x07\n\\"}}},\n${forged}]}`;
    const info = Object.fromEntries(
      ["architecture", "bootID", "containerRuntimeVersion", "kernelVersion", "kubeProxyVersion"]
        .concat("machineID", "operatingSystem", "osImage", "systemUUID").map((key) => [key, ""]),
    );
    const status = { conditions: [ready], nodeInfo: { ...info, kubeletVersion } };
    await Deno.writeTextFile(`${directory}/forged.json`, JSON.stringify({ status }));
    await Deno.writeTextFile(`${directory}/bloated.json`, JSON.stringify({ metadata: bloated }));
    await Deno.writeTextFile(`${directory}/pod.json`, JSON.stringify({ status: podStatus }));
    await Deno.writeTextFile(`${directory}/webhook.json`, JSON.stringify(webhook));
    await Deno.writeTextFile(
      `${directory}/state.sh`,
      await builtInPrograms(denoFiles).program("state"),
    );
    const programs = [
      `ETCD=${await labProgram("etcd")}`,
      `API_SERVER=${await labProgram("kube-apiserver")}`,
      `KUBECTL=${await labProgram("kubectl")}`,
    ];
    const { stdout } = await runProgram([
      "env",
      ...programs,
      "bash",
      "-c",
      listNodes,
      "-",
      directory,
    ]);
    assert.ok((await Deno.readTextFile(`${directory}/w0.json`)).includes(nested));
    assert.ok(stdout.length < 20_000, "the list is not compressed");
    const nodes = parseNodes(stateAnswers.versions.parse(JSON.parse(stdout)).nodes);
    assert.deepEqual(nodes.map(({ name, ready }) => [name, ready]), [["m0", "False"], [
      "w0",
      "True",
    ]]);
    assert.equal(nodes[1]?.version, kubeletVersion.slice(1));
    const { pods, refused } = JSON.parse(await Deno.readTextFile(`${directory}/pods.json`));
    assert.deepEqual(parsePods(atob(pods)), [{
      name: "dns",
      nodeName: "w0",
      component: "dns",
      app: "kube-dns",
      isReady: false,
      reason: "ContainersNotReady",
      restarts: 7,
    }]);
    assert.equal(refused, "");
    assert.equal(await Deno.readTextFile(`${directory}/before`), "");
    const refusals = await Deno.readTextFile(`${directory}/after`);
    assert.deepEqual(parseFailedWebhooks(refusals), ["check.policy.example"], refusals);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});
