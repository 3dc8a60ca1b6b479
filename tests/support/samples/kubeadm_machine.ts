import type { StateAnswer } from "../../../src/cluster/facts/state_protocol.ts";
import { nodeJson } from "./api_lists.ts";

const containerd = `[plugins.'io.containerd.cri.v1.runtime'.containerd]
default_runtime_name = 'runc'
runtimes.runc.options.SystemdCgroup = true
`;

/** What a node answers to `hakube adopt` if nothing is in the way. */
export function kubeadmMachine(
  changes: Partial<StateAnswer<"adoption">> = {},
): StateAnswer<"adoption"> {
  return {
    etcd: "",
    etcdVersion: "",
    etcdMembers: "",
    etcdDropIns: "",
    apiNames: "",
    staticPods: "",
    patches: "",
    kubelet: "",
    kubeletCommand: "",
    kubectlVersion: "",
    containerd,
    containerdAfter: containerd,
    containerdDefaults: containerd.replace("true", "false"),
    dnsReplicas: "2",
    masters: "",
    workloads: "kube-system/kube-proxy\nkube-flannel/kube-flannel-ds\nkube-system/coredns\n",
    ...changes,
  };
}

/** etcd's answer to `/members`. @param addresses by the name of the member */
export function memberList(addresses: Readonly<Record<string, string>>): string {
  return JSON.stringify(
    Object.entries(addresses).map(([name, address], index) => ({
      id: index + 1,
      peerURLs: [`https://${address}:2380`],
      name,
      clientURLs: [`https://${address}:2379`],
    })),
  );
}

/** A node as `lib/sessions/state.sh` prints it. */
export function nodeLine(name: string, address: string, taints: readonly object[] = []): string {
  return nodeJson(name, { address, taints });
}
