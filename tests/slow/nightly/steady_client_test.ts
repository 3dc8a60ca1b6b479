// needs: node namespaces, ip, openssl, etcd, etcdctl, etcdutl, kube-apiserver
// needs: kube-controller-manager, kubeadm, kubectl, curl
import assert from "node:assert/strict";
import { type ClientReport, SteadyClient } from "../../lab/scenarios/operations/steady_client.ts";
import { ApiSite } from "../../support/kubernetes/api_site.ts";

/** Runs a command. If it is curl, the third line of its output is lost. */
const loseLine = 'if [ "$1" = curl ]; then "$@" | sed --unbuffered 3d; else exec "$@"; fi';

/** Sets the client's number back three times. Waits each time until the client has written again. */
const rollBack = (address: string) => `
kubectl() { command kubectl --kubeconfig=/etc/kubernetes/super-admin.conf --server=https://${address}:6443 "$@"; }
for _ in 1 2 3; do
  kubectl patch configmap steady --patch='{"data":{"number":"0"}}' || exit
  while [ "$(kubectl get configmap steady --output='jsonpath={.data.number}')" = 0 ]; do sleep 0.1; done
done`;

Deno.test("the client of the lab's tests notices lost writes and watch events, and tolerates a restart", async () => {
  await using api = await ApiSite.start();
  const { address, enter } = api.site.member;
  const kubeconfig = `${api.site.directory}/kubeconfig`;
  const { stdout } = await api.shell("cat /etc/kubernetes/super-admin.conf");
  await Deno.writeTextFile(kubeconfig, stdout);
  const measure = async (
    prefix: readonly string[],
    work: () => Promise<void>,
  ): Promise<ClientReport> => {
    const network = { server: `https://${address}:6443`, enter: [...enter, ...prefix] };
    const client = await SteadyClient.start(kubeconfig, network);
    await new Promise((resolve) => setTimeout(resolve, 10_000));
    await work();
    return await client.stop();
  };

  const restarted = await measure([], () => api.restart());
  assert.ok(restarted.failed.length > 0, "the API server was not available for some time");
  assert.deepEqual([restarted.lost, restarted.missed], [[], []]);
  assert.ok(restarted.requests > restarted.failed.length + 20, `${restarted.requests} requests`);

  const incomplete = await measure(["bash", "-c", loseLine, "-"], () => Promise.resolve());
  assert.equal(incomplete.missed.length, 1, incomplete.missed.join("\n"));

  const rolledBack = await measure([], async () => {
    const { code, stderr } = await api.shell(rollBack(address));
    assert.equal(code, 0, stderr);
  });
  assert.equal(rolledBack.lost.length, 3, rolledBack.lost.join("\n"));
});
