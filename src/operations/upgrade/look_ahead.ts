import type { LiveCluster } from "../../cluster/live_cluster.ts";
import { type Outlook, outlookSchema, readOutlook } from "../../cluster/outlook.ts";
import { minorVersion } from "../../definition/version.ts";
import { quote } from "../../text.ts";
import type { InstalledVersions } from "./installed_versions.ts";
import type { UpgradePlan } from "./plan_upgrade.ts";

/** The field that {@link lookAhead} adds to a plan. */
export const outlookFields = {
  outlook: outlookSchema.optional().describe(
    "What may stop working with the new Kubernetes. In `apply`, only its own plan has it. Absent if no API server gets a new version.",
  ),
};

/** Warns about APIs and charts that the new version breaks. It refuses nothing, because a request may be from a client that is gone. */
export async function lookAhead(
  cluster: LiveCluster,
  { nodes }: InstalledVersions,
  { masters }: UpgradePlan,
): Promise<{ readonly fields: { readonly outlook?: Outlook }; readonly notes: readonly string[] }> {
  const { kubernetesVersion: version } = cluster.spec.definition;
  const changesApi = nodes.some(({ node, apiServer }) =>
    apiServer !== version && masters.some((one) => one.node === node.nodeName)
  );
  if (!changesApi) return { fields: {}, notes: [] };
  const outlook = await readOutlook(cluster);
  const section = (heading: string, lines: readonly string[]): string[] =>
    lines.length === 0 ? [] : [heading, ...lines.map((line) => `  ${line}`)];
  const notes = [
    ...section(
      `warning: Kubernetes ${minorVersion(version)} no longer has these APIs:`,
      outlook.removedApis.map(({ apiVersion, resource, addon }) =>
        `${apiVersion} ${resource}: ${
          addon === undefined ? "a client has asked for it" : `the add-on ${addon} has it`
        }`
      ),
    ),
    ...section(
      `warning: the installed charts of these releases do not allow Kubernetes ${version}:`,
      outlook.excludingCharts.map(({ namespace, release, kubeVersion }) =>
        `${namespace}/${release}: kubeVersion ${quote(kubeVersion)}`
      ),
    ),
    ...section(
      "warning: hakube cannot say all that the new version breaks, because it could not read:",
      outlook.unread,
    ),
  ];
  return { fields: { outlook }, notes };
}
