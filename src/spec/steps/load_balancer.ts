import { apiFailoverUnit, apiProxyConfiguration, apiProxyUnit } from "../api_proxy.ts";
import { nodePaths } from "../node_paths.ts";
import { loadBalancerPackages } from "../sources/packages.ts";
import { group } from "../value_group.ts";
import { fileSpec, type NodeStep } from "./node_step.ts";

const loadBalancer: NodeStep = {
  name: "load-balancer",
  does: "Installs what leads this node to an API server that is ready. This is haproxy on every " +
    "node, or keepalived on the masters, which moves a virtual IP between them. With haproxy, a " +
    "second service moves the node's pods away from a master that does not answer.",
  decides: "haproxy asks all masters. With keepalived, the masters decide together (VRRP).",
  code: { seconds: 300, probe: "load_balancer_runs", action: "start_load_balancer" },
};

export const haproxy: NodeStep = {
  ...loadBalancer,
  appliesTo: ({ loadBalancer: { type } }) => type === "local",
  library: ["steps/haproxy services/api_failover"],
  files: (definition, node) => [
    fileSpec("load-balancer", nodePaths.apiProxy, apiProxyConfiguration(definition, node)),
    fileSpec("load-balancer", nodePaths.apiProxyUnit, apiProxyUnit(node.packageManager)),
    fileSpec("load-balancer", nodePaths.apiFailoverUnit, apiFailoverUnit),
  ],
  packages: loadBalancerPackages.local,
  services: [
    { name: "hakube-api-proxy", reads: [nodePaths.apiProxy, nodePaths.apiProxyUnit] },
    {
      name: "hakube-api-failover",
      reads: [nodePaths.apiFailoverScript, nodePaths.apiFailoverUnit],
      script: { path: nodePaths.apiFailoverScript, from: "services/api_failover.sh" },
    },
  ],
  ports: (
    { masterLoadBalancerAddress: { port } },
  ) => [{ port: `tcp/${port}`, process: "hakube-api-proxy" }],
};

export const keepalived: NodeStep = {
  ...loadBalancer,
  appliesTo: ({ loadBalancer: { type } }) => type === "keepalived",
  library: ["steps/keepalived"],
  values: ({ loadBalancer: settings, masterLoadBalancerAddress, masters }, node) => [
    settings.type === "keepalived" && group("keepalived", {
      virtual_address: masterLoadBalancerAddress.host,
      virtual_router_id: `${settings.virtualRouterId}`,
      chosen_interface: settings.interface ?? "",
      other_masters: masters.filter(({ nodeName }) => nodeName !== node.nodeName).map((
        { privateIP },
      ) => privateIP),
    }),
  ],
  otherPaths: ["/etc/keepalived/"],
  packages: loadBalancerPackages.keepalived,
  services: [{ name: "keepalived", reads: [nodePaths.keepalived] }],
};

export const knownMasters: NodeStep = {
  name: "known-masters",
  does: "Writes the masters that this node's load balancer knows into an annotation of the node, " +
    "so that `hakube status` finds old lists.",
  appliesTo: ({ loadBalancer: { type } }, { role }) =>
    type === "local" || type === "keepalived" && role === "master",
  code: { seconds: 120, probe: "known_masters_are_reported", action: "report_known_masters" },
  library: ["steps/known_masters"],
};
