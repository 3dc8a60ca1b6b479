import { allNodes, type NodeDefinition } from "../../../src/definition/cluster_definition.ts";
import { quoteForShell } from "../../../src/quote_for_shell.ts";
import { nodePaths } from "../../../src/spec/node_paths.ts";
import type { ClusterSpec } from "../../../src/spec/spec.ts";
import { storedAnswer } from "../../support/fakes/nodes_in_effect.ts";
import {
  healthyAnswer,
  healthyNetworkPods,
  systemPods,
} from "../../support/samples/observed_masters.ts";
import { apiList, podJson } from "../../support/samples/api_lists.ts";

/** A program that runs the commands of the first pattern that its arguments match. */
function standIn(cases: Readonly<Record<string, string>>): string {
  const lines = Object.entries(cases).map(([pattern, commands]) => `${pattern}) ${commands} ;;\n`);
  return `#!/bin/sh\ncase "$*" in\n${lines.join("")}esac\n`;
}

function prints(text: string): string {
  return `printf %s ${quoteForShell(text)}`;
}

/**
 * The programs that `lib/sessions/state.sh` and the launcher ask on a node of a healthy cluster, by name. None of them uses
 * the network.
 * @param units the output of `systemctl show`
 */
export function standIns(
  spec: ClusterSpec,
  { nodeName, role }: NodeDefinition,
  units: string,
): Record<string, string> {
  const { kubernetesVersion, containerdVersion } = spec.definition;
  const packages =
    `kubeadm installed ${kubernetesVersion}\nkubelet installed ${kubernetesVersion}\n` +
    `containerd.io installed ${containerdVersion}\n`;
  return {
    systemctl: standIn({ "*=Id,*": prints(units), "is-enabled*": "exit 1" }),
    "dpkg-query": standIn({ "*": prints(packages) }),
    ...(role === "master" && masterStandIns(spec, nodeName)),
  };
}

function masterStandIns(spec: ClusterSpec, nodeName: string): Record<string, string> {
  const { kubernetesVersion, etcdVersion, containerdVersion } = spec.definition;
  const { etcd, cluster } = healthyAnswer(spec, nodeName);
  const proxies = allNodes(spec.definition).map(({ nodeName }) =>
    podJson(`kube-proxy-${nodeName}`, nodeName, { "k8s-app": "kube-proxy" })
  );
  return {
    containerd: standIn({ "*": prints(`containerd containerd.io v${containerdVersion}\n`) }),
    etcd: standIn({ "*": prints(`etcd Version: ${etcdVersion}\n`) }),
    kubeadm: standIn({ "version*": prints(`v${kubernetesVersion}\n`) }),
    curl: standIn({
      "*/readyz": `for word; do case $word in *http_code*) echo "\${word%% *} 200" ;; esac; done`,
      "*includeObject=None": prints(healthyNetworkPods(spec).pods),
      "*/v1/nodes": prints(cluster.nodes),
      "*/kube-system/pods": prints(apiList([...systemPods(spec), ...proxies])),
      "*/configmaps/*": prints(
        JSON.stringify(JSON.parse(storedAnswer(spec).objects).items).slice(1, -1),
      ),
    }),
    etcdctl: standIn({
      "*'member list'*": prints(etcd.members),
      "*'endpoint health'*": prints(etcd.health),
      "*'endpoint status'*": prints(etcd.statuses),
      "*--keys-only*": prints("/hakube/initialised\n"),
    }),
    // It starts the programs that connect to the load balancer, and to the ports of etcd.
    timeout: standIn({
      "*s_client*": `cat ${nodePaths.kubernetesPKI}/apiserver.crt`,
      "*/dev/tcp/*": 'echo "$6"',
      "*": 'exec /usr/bin/timeout "$@"',
    }),
  };
}
