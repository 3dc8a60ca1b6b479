// needs: node namespaces
import assert from "node:assert/strict";
import { parse } from "yaml";
import { labProgram } from "../../support/lab_program.ts";
import { ScriptedNode } from "../../support/node/scripted_node.ts";

const pki = "/etc/kubernetes/pki";

/** A master that has joined the cluster and has a certificate for its API server. @param damage shell commands */
async function joinedMaster(damage: string): Promise<ScriptedNode> {
  const master = await ScriptedNode.make();
  await master.write("/etc/kubernetes/kubelet.conf", "");
  await master.write("/etc/kubernetes/manifests/kube-apiserver.yaml", "");
  await master.write("/etc/hakube/kubeadm-init.yaml", "kind: ClusterConfiguration\n");
  await master.write(`${pki}/ca.crt`, "");
  await master.write("/etc/ssl/openssl.cnf", await Deno.readTextFile("/etc/ssl/openssl.cnf"));
  const created = await master.node.shell(`set -e; cd ${pki}
    openssl req -x509 -newkey ed25519 -noenc -subj /CN=old -keyout apiserver.key -out apiserver.crt
    cp apiserver.key apiserver-kubelet-client.key; cp apiserver.crt apiserver-kubelet-client.crt
    ${damage}`);
  assert.equal(created.code, 0, created.stderr);
  await master.addProgram("kubectl", "echo node-role.kubernetes.io/control-plane");
  await master.addProgram("systemctl", 'echo "systemctl $*" >>/run/done');
  // Like the real kubeadm, this one fails if only the key exists.
  await master.addProgram(
    "kubeadm",
    `directory=$(sed -n 's/^certificatesDir: //p' "\${5#--config=}")
    [ ! -e $directory/$4.key ] || exit 1; echo "kubeadm $4" >>/run/done; touch $directory/$4.{crt,key}`,
  );
  return master;
}

Deno.test("a master that lost its API server certificate in a power cut gets a new one", async (t) => {
  for (
    const damage of [
      "rm apiserver.crt apiserver.key",
      "rm apiserver.crt",
      "rm apiserver.key",
      "openssl genpkey -algorithm ed25519 -out apiserver.key",
    ]
  ) {
    await t.step(damage, async () => {
      await using master = await joinedMaster(damage);
      const { code, stderr } = await master.call("join_control_plane");
      assert.equal(code, 0, stderr);
      assert.equal(
        (await master.node.shell("cat /run/done")).stdout,
        "kubeadm apiserver\nsystemctl restart kubelet\nsystemctl start kubelet\n",
      );
    });
  }
});

Deno.test("a master whose key for kubelets is damaged gets a new one", async () => {
  await using master = await joinedMaster("echo damaged >apiserver-kubelet-client.key");
  const probe = await master.call("api_certificate_has_all_names");
  assert.match(probe.stderr, /apiserver-kubelet-client.key does not belong to its certificate/);
  assert.equal((await master.call("create_api_certificate")).code, 0);
  const { stdout } = await master.node.shell("cat /run/done");
  assert.equal(stdout, "kubeadm apiserver\nkubeadm apiserver-kubelet-client\n");
});

Deno.test("a master keeps an existing API server certificate", async () => {
  await using master = await joinedMaster("");
  const { code, stderr } = await master.call("join_control_plane");
  assert.equal(code, 0, stderr);
  assert.equal((await master.node.shell("cat /run/done")).stdout, "systemctl start kubelet\n");
});

Deno.test("a master that has lost the manifest of its API server gets a new one", async () => {
  await using master = await joinedMaster("rm ../manifests/kube-apiserver.yaml");
  await master.addProgram("kubeadm", 'echo "kubeadm $3 $4" >>/run/done');
  assert.equal((await master.call("join_control_plane")).code, 0);
  const { stdout } = await master.node.shell("cat /run/done");
  assert.equal(stdout, "kubeadm control-plane apiserver\nsystemctl start kubelet\n");
});

/** The cluster's configuration. Its pod network differs from the definition's. */
const clusterConfiguration = `apiServer:
  certSANs:
  - old.example.com
  extraArgs:
  - name: encryption-provider-config
    value: /etc/kubernetes/encryption/config.yaml
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
networking:
  podSubnet: 10.99.0.0/16
`;

/** The real kubectl, with a file in place of the API server. */
const kubectlWithoutServer = (kubectl: string) => `
case " $* " in
  *' get configmap '*) cat /run/configuration ;;
  *' apply '*) cat >/run/applied ;;
  *) exec ${kubectl} "$@" ;;
esac
`;

Deno.test("new names for the API server change nothing else in the cluster's configuration", async () => {
  await using master = await ScriptedNode.make();
  await master.write("/run/configuration", clusterConfiguration);
  await master.addProgram("kubectl", kubectlWithoutServer(await labProgram("kubectl")));
  const { code, stderr } = await master.call("update_cluster_names");
  assert.equal(code, 0, stderr);
  const applied = parse((await master.node.shell("cat /run/applied")).stdout);
  assert.equal(applied.metadata.name, "kubeadm-config");
  const before = parse(clusterConfiguration);
  const after = parse(applied.data.ClusterConfiguration);
  assert.deepEqual(after, {
    ...before,
    apiServer: { ...before.apiServer, certSANs: after.apiServer.certSANs },
  });
  assert.ok(after.apiServer.certSANs.includes(master.spec.node.privateIP), stderr);
});

Deno.test("the cluster's configuration stays when it cannot be read", async () => {
  await using master = await ScriptedNode.make();
  await master.write("/run/configuration", "");
  await master.addProgram("kubectl", kubectlWithoutServer(await labProgram("kubectl")));
  assert.notEqual((await master.call("update_cluster_names")).code, 0);
  assert.notEqual((await master.node.shell("cat /run/applied")).code, 0);
});
