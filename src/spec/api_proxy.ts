import { addressAfter } from "../definition/address.ts";
import type {
  ClusterDefinition,
  NodeDefinition,
  PackageManager,
} from "../definition/cluster_definition.ts";
import { apiServerAddress, formatEndpoint } from "../definition/endpoint.ts";
import { nodePaths } from "./node_paths.ts";

/** The configuration of haproxy, which forwards to API servers that are ready. Masters prefer their own. */
export function apiProxyConfiguration(
  { masters, masterLoadBalancerAddress }: ClusterDefinition,
  node: NodeDefinition,
): string {
  const servers = masters.map((master) => {
    const role = node.role === "master" && master !== node ? " backup" : "";
    return `  server ${master.nodeName} ${apiServerAddress(master)}${role}`;
  });
  return `# Written by hakube.
global
  # hakube-api-failover reads the results of the checks here. This level allows no changes.
  stats socket ${nodePaths.apiProxySocket} mode 600 level user

defaults
  mode tcp
  timeout connect 2s
  # A busy API server answers late. If its clients moved to the others, those would be busy too.
  timeout check 5s
  # Watches and shells in pods can be idle for a long time.
  timeout client 4h
  timeout server 4h
  option clitcpka
  option srvtcpka

listen kubernetes-api
  bind ${formatEndpoint(masterLoadBalancerAddress)}
  balance leastconn
  # If a master does not answer, try another one at once.
  option redispatch 1
  option allbackups
  option httpchk
  http-check send meth GET uri /readyz
  # An API server that shuts down completes the requests of open connections, but gets no new ones.
  http-check expect ! string "shutdown failed" error-status L7OKC
  http-check expect status 200
  # A check sends no secrets, and clients verify the certificate themselves. If a master fails, its connections are
  # closed at once, so that clients do not wait for a timeout.
  default-server check check-ssl verify none inter 2s fastinter 500ms fall 3 rise 1 on-marked-down shutdown-sessions
${servers.join("\n")}
`;
}

/** The systemd service of haproxy. It has its own name, because a node may use haproxy for other purposes too. */
export function apiProxyUnit(packageManager: PackageManager): string {
  // With this setting, SELinux would not restrict haproxy.
  const privileges = packageManager === "dnf" ? "" : "NoNewPrivileges=yes\n";
  return `[Unit]
Description=Load balancer for the Kubernetes API on this node
After=network-online.target
Wants=network-online.target hakube-api-failover.service
# Never give up: without the API, this node is lost.
StartLimitIntervalSec=0

[Service]
Type=notify
User=haproxy
RuntimeDirectory=hakube-api-proxy
RuntimeDirectoryMode=0700
ExecStart=/usr/sbin/haproxy -Ws -f ${nodePaths.apiProxy}
Restart=always
RestartSec=1
# haproxy exits with it when systemd stops it.
SuccessExitStatus=143
# If memory runs out, pods go first.
OOMScoreAdjust=-997
${privileges}ProtectHome=yes
ProtectSystem=full

[Install]
WantedBy=multi-user.target
`;
}

/** The systemd service of `lib/services/api_failover.sh`. It starts and stops with haproxy. */
export const apiFailoverUnit = `[Unit]
Description=Failover of the Kubernetes API for the pods on this node
After=hakube-api-proxy.service
PartOf=hakube-api-proxy.service
StartLimitIntervalSec=0

[Service]
ExecStart=/bin/bash ${nodePaths.apiFailoverScript}
ExecStopPost=/bin/bash ${nodePaths.apiFailoverScript} remove_redirect
SyslogIdentifier=hakube-api-failover
Restart=always
RestartSec=1
OOMScoreAdjust=-997
`;

/**
 * The address at which pods reach the API. The Service `kubernetes` gets the first address of the first range
 * (https://kubernetes.io/docs/tasks/network/extend-service-ip-ranges/).
 */
export function apiServiceIP({ serviceCIDR }: ClusterDefinition): string {
  return addressAfter(serviceCIDR.replace(/\/.*/, ""), 1);
}
