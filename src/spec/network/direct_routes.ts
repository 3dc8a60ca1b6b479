import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { nodePaths } from "../node_paths.ts";
import type { FileSpec } from "../spec.ts";
import { findNetworkProvider } from "./network_providers.ts";

/** Whether pods reach other nodes without a tunnel. Then `lib/services/routes.sh` keeps the routes. */
export function hasDirectRoutes(definition: ClusterDefinition): boolean {
  return findNetworkProvider(definition)?.hasDirectRoutes ?? false;
}

/** The systemd service that keeps direct routes. Nothing if the pod network has none. */
export function directRouteFiles(definition: ClusterDefinition): FileSpec[] {
  if (!hasDirectRoutes(definition)) return [];
  return [{ step: "routes", path: nodePaths.routesUnit, mode: "0644", content: unit }];
}

const unit = `[Unit]
Description=Direct routes to the pods of other nodes
StartLimitIntervalSec=0

[Service]
ExecStart=/bin/bash ${nodePaths.routesScript}
SyslogIdentifier=hakube-routes
Restart=always
RestartSec=1
OOMScoreAdjust=-997

[Install]
WantedBy=multi-user.target
`;
