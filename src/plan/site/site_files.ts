import type { PackageManager } from "../../definition/cluster_definition.ts";
import { nodePaths } from "../node_paths.ts";
import type { NodePlan } from "../plan.ts";

/**
 * Shell patterns for the files with a definition's proxy, CAs, mirrors, logins and local load balancer on a node. A file
 * that matches but is no longer in the plan comes from an earlier definition, so nodes remove it.
 */
export const sitePatterns: Readonly<Record<PackageManager, readonly string[]>> = {
  apt: [nodePaths.aptConfiguration, `${nodePaths.aptLogins}/hakube-*.conf`, ...patternsFor("apt")],
  dnf: patternsFor("dnf"),
};

function patternsFor(packageManager: PackageManager): string[] {
  return [
    `${nodePaths.mirrors}/*.crt`,
    `${nodePaths.trustedCAs[packageManager]}/hakube-*.crt`,
    nodePaths.containerdProxy,
    `${nodePaths.registryHosts}/*/hosts.toml`,
    nodePaths.apiProxy,
    nodePaths.apiProxyUnit,
    nodePaths.apiFailoverUnit,
  ];
}

/** The paths in a node's plan that match {@link sitePatterns}, sorted. */
export function siteFiles({ node, files, secrets }: NodePlan): string[] {
  const expressions = sitePatterns[node.packageManager].map((pattern) =>
    new RegExp(`^${pattern.split("*").map((part) => RegExp.escape(part)).join("[^/]*")}$`)
  );
  const paths = [
    ...files.map(({ path }) => path),
    ...secrets.flatMap(({ installAs }) => installAs?.path ?? []),
  ];
  return paths.filter((path) => expressions.some((expression) => expression.test(path))).sort();
}
