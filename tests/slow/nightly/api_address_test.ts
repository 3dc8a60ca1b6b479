// needs: node namespaces, ip, openssl, etcd, etcdctl, etcdutl, kube-apiserver
// needs: kube-controller-manager, kubeadm, kubectl
import assert from "node:assert/strict";
import { formatEndpoint } from "../../../src/definition/endpoint.ts";
import { ApiSite } from "../../support/kubernetes/api_site.ts";

const old = "10.9.9.9:6443";

Deno.test("a running master and its cluster get a new address of the API", async () => {
  await using api = await ApiSite.start("api_address", "apply_settings");
  const { masterLoadBalancerAddress } = api.site.spec.definition;
  const [address, { host }] = [
    formatEndpoint(masterLoadBalancerAddress),
    masterLoadBalancerAddress,
  ];
  const run = async (commands: string) => {
    const { code, stdout } = await api.shell(`set -e; ${commands}`);
    assert.equal(code, 0, `${commands}\n${stdout}`);
    return stdout;
  };
  const decisions = { runId: "r1", oldAddresses: old, first: "yes", kubeProxy: "yes" };
  const runJson = new TextEncoder().encode(JSON.stringify(decisions, null, 2));
  await api.site.member.addFile("/run/hakube/bundle/run.json", runJson);
  // There is no systemd.
  await run("cd /usr/local/bin; echo '#!/bin/bash' >systemctl; chmod +x systemctl");

  // The cluster still has its old address, and the certificate does not contain the new one.
  const phase = (name: string) => `kubeadm init phase ${name} --config=/run/old.yaml\n`;
  await run(`sed 's/${address}/${old}/; /- ${host}$/d' /etc/hakube/kubeadm-init.yaml >/run/old.yaml
    sed --in-place 's/${address}/${old}/' /etc/kubernetes/{admin,kubelet}.conf
    rm /etc/kubernetes/pki/apiserver.{crt,key}
    ${phase("certs apiserver")}${phase("upload-config kubeadm")}${phase("addon kube-proxy")}
    ${phase("bootstrap-token --skip-token-print")}
    ip address add ${host}/32 dev lo`);
  assert.notEqual((await api.call("api_address", "api_certificate_has_all_names")).code, 0);
  await run(
    "bash /run/api_address.sh wait_for_api_address; bash /run/api_address.sh add_api_names",
  );
  await run("bash /run/api_address.sh api_certificate_has_all_names");

  for (const step of ["update_kubeconfigs", "store_settings", "upload_kube_proxy_settings"]) {
    await run(`bash /run/apply_settings.sh ${step}`);
  }
  const get = "kubectl get configmap --output=yaml --kubeconfig=/etc/kubernetes/admin.conf";
  const stored = await run(`grep server: /etc/kubernetes/*.conf
    ${get} --namespace=kube-system kubeadm-config kube-proxy; ${get} --namespace=kube-public cluster-info`);
  assert.ok(!stored.includes(old), stored);
  assert.equal(
    stored.match(new RegExp(`(server: https://|controlPlaneEndpoint: )${address}`, "g"))?.length,
    5,
  );
});
