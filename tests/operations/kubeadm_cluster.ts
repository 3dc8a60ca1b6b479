import { Administrator, expectSuccess } from "../e2e/administrator.ts";
import { addressOf, gateway, lab, loadBalancer, onMachine } from "../e2e/lab.ts";

const program = await Deno.readTextFile(new URL("kubeadm_node.sh", import.meta.url));
const endpoint = `${loadBalancer}:6443`;

interface KubeadmSettings {
  readonly kubernetesVersion: string;
  readonly etcdVersion: string;
  readonly containerdVersion: string;
  readonly mirrors: { readonly manifests: { readonly flannel: string } };
}

/**
 * Creates a cluster with kubeadm, with stacked etcd and flannel, and without hakube.
 * @param names masters first
 * @param definition of the lab
 */
export async function makeKubeadmCluster(
  names: readonly string[],
  definition: object,
): Promise<Administrator> {
  const admin = await Administrator.withFreshMachines(names);
  try {
    const { kubernetesVersion, etcdVersion, containerdVersion, mirrors } = {
      ...JSON.parse(await lab("versions")),
      ...definition,
    } as KubeadmSettings;
    await Promise.all(
      names.map((name) => onNode(name, "prepare", kubernetesVersion, containerdVersion)),
    );
    const [first = "", ...others] = names;
    const versions = [kubernetesVersion, etcdVersion];
    await onNode(first, "init", first, addressOf(first), endpoint, ...versions);
    for (const name of others) {
      const role = name.startsWith("m") ? ["master"] : [];
      await onNode(name, "join", name, addressOf(name), endpoint, ...role);
    }
    const kubeconfig = await expectSuccess(onMachine(first, "cat", "/etc/kubernetes/admin.conf"));
    await Deno.writeTextFile(`${admin.directory}/kubeconfig`, kubeconfig);
    await expectSuccess(admin.kubectl("apply", `--filename=${mirrors.manifests.flannel}`));
    return admin;
  } catch (error) {
    await admin[Symbol.asyncDispose]();
    throw error;
  }
}

/** Runs a function of `kubeadm_node.sh`. */
async function onNode(name: string, ...call: string[]): Promise<void> {
  const environment = `GATEWAY=${gateway}`;
  await expectSuccess(onMachine(name, "env", environment, "bash", "-c", program, "node", ...call));
}
