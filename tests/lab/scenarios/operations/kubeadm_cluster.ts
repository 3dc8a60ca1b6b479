import { Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { addressOf, gateway, lab, loadBalancer, onMachine } from "../../cluster/lab.ts";
import { until } from "../../../support/until.ts";

const program = await Deno.readTextFile(new URL("kubeadm_node.sh", import.meta.url));

interface KubeadmSettings {
  readonly kubernetesVersion: string;
  readonly etcdVersion: string;
  readonly containerdVersion: string;
  readonly mirrors: { readonly manifests: { readonly flannel: string } };
}

/** How a cluster with one master differs from the usual one. */
export interface Customization {
  /** Commands for the master, before `kubeadm init`. */
  readonly preparation: string;
  /** Of the API server and etcd. The kubelet reports the machine's own address. */
  readonly advertised: string;
  /** Empty: no `controlPlaneEndpoint`. */
  readonly endpoint: string;
  readonly apiServer: object;
  readonly etcdArguments: readonly object[];
  /** Changes flannel's manifest. */
  readonly network: (manifest: string) => string;
}

/**
 * Creates a cluster with kubeadm, with stacked etcd and flannel, and without hakube.
 * @param names masters first
 * @param definition of the lab
 */
export async function makeKubeadmCluster(
  names: readonly string[],
  definition: object,
  custom?: Customization,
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
    const { endpoint = `${loadBalancer}:6443`, network = (text: string) => text } = custom ?? {};
    const settings = custom === undefined
      ? []
      : [custom.advertised, JSON.stringify(custom.apiServer), JSON.stringify(custom.etcdArguments)];
    if (custom) await expectSuccess(onMachine(first, "bash", "-ec", custom.preparation));
    await onNode(first, "init", first, addressOf(first), endpoint, ...versions, ...settings);
    const server = endpoint || `${custom?.advertised}:6443`;
    for (const name of others) {
      const role = name.startsWith("m") ? ["master"] : [];
      await onNode(name, "join", name, addressOf(name), server, ...role);
    }
    const kubeconfig = await expectSuccess(onMachine(first, "cat", "/etc/kubernetes/admin.conf"));
    await Deno.writeTextFile(`${admin.directory}/kubeconfig`, kubeconfig);
    const download = ["curl", "--fail", "--silent", "--location", mirrors.manifests.flannel];
    await admin.apply(network(await expectSuccess(onMachine(first, ...download))));
    await until(180, "all nodes Ready", () => admin.findNodeProblem(names.length));
    return admin;
  } catch (error) {
    await admin[Symbol.asyncDispose]();
    throw error;
  }
}

/** The command that takes over such a cluster. */
export const adopt = ["adopt", "--yes", "--accept-new-host-keys"];

/** Writes a definition with a single master, and with what the cluster cannot know: the login and the site's mirrors. */
export async function defineLogin(
  admin: Administrator,
  complete: object,
  others: object = {},
): Promise<string> {
  const { sshLoginUser, sshLoginKey, mirrors } = complete as Record<string, unknown>;
  const kubeadm = { ignorePreflightErrors: ["SystemVerification"] };
  const login = { sshLoginUser, sshLoginKey, mirrors, kubeadm };
  await admin.define({ masters: [addressOf("m0")], ...login, ...others });
  return await Deno.readTextFile(admin.definitionFile);
}

/** Runs a function of `kubeadm_node.sh`. */
async function onNode(name: string, ...call: string[]): Promise<void> {
  const environment = `GATEWAY=${gateway}`;
  await expectSuccess(onMachine(name, "env", environment, "bash", "-c", program, "node", ...call));
}
