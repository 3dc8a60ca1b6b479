// needs: node namespaces, ip, openssl, etcd, etcdctl, etcdutl, kube-apiserver
// needs: kube-controller-manager, kubeadm, kubectl
import assert from "node:assert/strict";
import { ApiSite } from "../../support/kubernetes/api_site.ts";

const pair = "/var/lib/kubelet/pki/kubelet";

Deno.test("API servers talk only to a kubelet with a certificate from the cluster's CA", async () => {
  await using api = await ApiSite.start("renew_kubelet");
  const { member } = api.site;
  const expectSuccess = async (commands: string) => {
    const { code, stdout } = await api.shell(`(set -e; ${commands})`);
    assert.equal(code, 0, `${commands}\n${stdout}`);
  };
  await expectSuccess(
    "kubeadm init phase bootstrap-token --config=/etc/hakube/kubeadm-init.yaml --skip-token-print",
  );
  const status = {
    addresses: [{ type: "InternalIP", address: member.address }],
    daemonEndpoints: { kubeletEndpoint: { Port: 10250 } },
  };
  const node = { apiVersion: "v1", kind: "Node", metadata: { name: "m0" }, status };
  const kubectl = "bash /run/master.sh kubectl_admin";
  await expectSuccess(`${kubectl} create --filename=- <<<'${JSON.stringify(node)}'`);

  /** Sends a request to whatever listens at the node's address, in the same way as `kubectl logs`. */
  const request = async (certificate: string) => {
    const serve =
      `openssl s_server -quiet -www -accept 10250 -cert ${certificate}.crt -key ${certificate}.key`;
    const { code, stdout } = await api.shell(`(${serve} >/dev/null & server=$!; sleep 1
      ${kubectl} get --raw=/api/v1/nodes/m0/proxy/; code=$?; kill $server; exit $code)`);
    return code === 0 ? "answered" : stdout;
  };

  // The kubelet creates a certificate like this one, and so could an intruder who has taken over the address.
  await expectSuccess(
    `mkdir -p /var/lib/kubelet/pki; openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -noenc \\
    -keyout /run/own.key -out /run/own.crt -subj /CN=m0 -addext subjectAltName=IP:${member.address}`,
  );
  assert.match(await request("/run/own"), /certificate signed by unknown authority/);

  await expectSuccess(`cp /run/own.crt ${pair}.crt; cp /run/own.key ${pair}.key`);
  const isValid = async () => (await api.call("master", "node_certificate_is_valid")).code === 0;
  assert.equal(await isValid(), false);
  const bundled = "/run/hakube/bundle/secrets/node-certificate.pem";
  const install = async (nodeName: string) => {
    await member.addFile(bundled, await api.issued(nodeName, "node-certificate.pem"));
    await expectSuccess("bash /run/master.sh install_node_certificate");
  };
  await install("w0");
  assert.equal(await isValid(), false);
  assert.match(await request(pair), /certificate is valid for/);
  await install("m0");
  assert.equal(await isValid(), true);
  assert.equal(await request(pair), "answered");
  const login = await api.shell(
    `curl --silent --cacert /etc/kubernetes/pki/ca.crt --cert ${pair}.crt --key ${pair}.key \\
      https://${member.address}:6443/api/v1/nodes`,
  );
  assert.match(login.stdout, /"code": 401/, "the certificate is not for clients");

  // No certificate is valid for longer than its CA, so the end of the CA is good enough.
  const ca = "/etc/kubernetes/pki/ca.crt";
  await expectSuccess(`cp ${ca} /run/ca.crt; cp /run/own.crt ${ca}; cp /run/own.crt ${pair}.crt`);
  assert.equal(await isValid(), true);
  await expectSuccess(`cp /run/ca.crt ${ca}`);
  await install("m0");

  // `certs renew --force` also renews a valid one, but only once.
  for (const [since, code] of [[Date.now(), 1], [0, 0]]) {
    const decisions = JSON.stringify({ force: "yes", since: `${since}` }, null, 2);
    await member.addFile("/run/hakube/bundle/run.json", new TextEncoder().encode(decisions));
    assert.equal((await api.call("renew_kubelet", "node_certificate_is_new")).code, code);
  }

  // A cluster from before this check still works. SECURITY.md says how to add the flag.
  await expectSuccess(
    "sed -i /kubelet-certificate-authority/d /etc/kubernetes/manifests/kube-apiserver.yaml",
  );
  await api.restart();
  assert.equal(await request("/run/own"), "answered");
});
