import type { NodeDefinition } from "../../definition/cluster_definition.ts";
import { urlHost } from "../../definition/endpoint.ts";
import { nodePaths } from "../node_paths.ts";
import type { FileSpec } from "../spec.ts";

/** SELinux lets web servers use this port, and ingress controllers leave it free. */
export const mirrorPort = 8008;

/** Clients need the type of an image's manifest. On a master, the name of its file ends with this suffix. */
export const manifestSuffixes: ReadonlyMap<string, string> = new Map([
  ["application/vnd.oci.image.index.v1+json", "oci-index"],
  ["application/vnd.oci.image.manifest.v1+json", "oci-manifest"],
  ["application/vnd.docker.distribution.manifest.list.v2+json", "docker-list"],
  ["application/vnd.docker.distribution.manifest.v2+json", "docker-manifest"],
]);

/** The web server on a master. Its files do not depend on the packs, so a new one needs no restart. */
export function mirrorServerFiles(master: NodeDefinition): FileSpec[] {
  return [
    { step: "mirror", path: nodePaths.mirrorServer, mode: "0644", content: configuration(master) },
    { step: "mirror", path: nodePaths.mirrorUnit, mode: "0644", content: unit },
  ];
}

function configuration({ privateIP }: NodeDefinition): string {
  const types = [...manifestSuffixes].map(([type, suffix]) => `        ${type} ${suffix};`);
  const names = [...manifestSuffixes.values()].map((suffix) => `$uri.${suffix}`);
  return `# Written by hakube.
daemon off;
pid /run/hakube-mirror/nginx.pid;
error_log stderr;
# Downloads get one processor at most. etcd runs here too.
worker_processes 1;
worker_rlimit_nofile 16384;
events { worker_connections 8192; }
http {
  access_log off;
  # Nodes ask for images that only their registry has.
  log_not_found off;
  server_tokens off;
  default_type application/octet-stream;
  types {}
  # The time of a file is that of its upload, so it says nothing about its content.
  if_modified_since off;
  server {
    listen ${urlHost(privateIP)}:${mirrorPort} ssl;
    ssl_protocols TLSv1.2 TLSv1.3;
    ssl_certificate ${nodePaths.mirrorAccess}/server.pem;
    ssl_certificate_key ${nodePaths.mirrorAccess}/server.pem;
    auth_basic hakube;
    auth_basic_user_file ${nodePaths.mirrorUsers};
    root ${nodePaths.mirrorStore}/site;
    location ~ ^/v2/.+/manifests/[^/]+$ {
      types {
${types.join("\n")}
      }
      try_files ${names.join(" ")} =404;
    }
  }
}
`;
}

const unit = `# Written by hakube.
[Unit]
Description=Mirror of packages and images for the nodes of the cluster
After=network-online.target
Wants=network-online.target
StartLimitIntervalSec=0

[Service]
ExecStart=/usr/sbin/nginx -c ${nodePaths.mirrorServer}
Restart=always
RestartSec=2
# etcd goes first.
CPUWeight=20
IOWeight=20
# nginx starts as root to read its key. Its workers, which answer the requests, are an ordinary user.
CapabilityBoundingSet=CAP_CHOWN CAP_DAC_OVERRIDE CAP_KILL CAP_SETGID CAP_SETUID
NoNewPrivileges=yes
RuntimeDirectory=hakube-mirror
ProtectSystem=strict
ReadWritePaths=-/var/lib/nginx -/var/log/nginx
InaccessiblePaths=-/etc/kubernetes -/etc/etcd -/var/lib/etcd -/var/lib/hakube -/run/containerd
ProtectHome=yes
PrivateTmp=yes
PrivateDevices=yes
ProtectClock=yes
ProtectControlGroups=yes
ProtectKernelLogs=yes
ProtectKernelModules=yes
ProtectKernelTunables=yes
ProtectProc=invisible
RestrictAddressFamilies=AF_INET AF_INET6 AF_UNIX
RestrictNamespaces=yes
RestrictRealtime=yes
RestrictSUIDSGID=yes
LockPersonality=yes
SystemCallArchitectures=native
SystemCallFilter=@system-service

[Install]
WantedBy=multi-user.target
`;
