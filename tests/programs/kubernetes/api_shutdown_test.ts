// needs: node namespaces, ip, openssl, etcd, etcdctl, etcdutl, kube-apiserver
// needs: kube-controller-manager, kubeadm, kubectl
import assert from "node:assert/strict";
import { ApiSite } from "../../support/kubernetes/api_site.ts";

/**
 * Restarts the API server as `hakube rotate` and `hakube upgrade` do. Prints `failed` for each request that fails, until a
 * load balancer has noticed that the API server is not ready. It needs four seconds, or more on a slow machine.
 */
const stopUnderLoad = (address: string) => `
request() { kubectl --kubeconfig=/etc/kubernetes/super-admin.conf --server=https://${address}:6443 get --raw="$1"; }
request '/api/v1/nodes?watch=true' &
bash /run/use_keys.sh stop_static_pod kube-apiserver &
stopping=$!
while request /readyz >/dev/null 2>&1; do :; done
for ((end = SECONDS + 6; SECONDS < end;)); do request /api/v1/namespaces/default >/dev/null || echo failed; done
wait $stopping
[ $SECONDS -lt 60 ] || echo 'failed to exit by itself'
pidof kube-apiserver`;

Deno.test("an API server that stops serves requests until load balancers use another one", async () => {
  await using api = await ApiSite.start("use_keys");
  const { code, stdout } = await api.shell(stopUnderLoad(api.site.member.address));
  assert.equal(code, 1, "it is still running");
  assert.doesNotMatch(stdout, /failed/);
});
