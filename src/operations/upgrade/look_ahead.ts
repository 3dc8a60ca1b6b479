import type { LiveCluster } from "../../cluster/live_cluster.ts";
import { type Outlook, outlookSchema, readOutlook } from "../../cluster/outlook.ts";
import { readAgainHint } from "../../cluster/required_facts.ts";
import { minorVersion } from "../../definition/version.ts";
import { quote } from "../../text.ts";
import type { Risk } from "../risk.ts";
import type { InstalledVersions } from "./installed_versions.ts";
import type { UpgradePlan } from "./plan_upgrade.ts";

/** The field that {@link lookAhead} adds to a plan. */
export const outlookFields = {
  outlook: outlookSchema.optional().describe(
    "What may stop working with the new Kubernetes. In `apply`, only its own plan has it. Absent if no API server gets a new version.",
  ),
};

/** What the new version of Kubernetes breaks. */
interface Breakage {
  readonly fields: { readonly outlook?: Outlook };
  readonly notes: readonly string[];
  readonly risks: readonly Risk[];
}

/** Finds the APIs and charts that the new version breaks. The user decides, because a request may be from a client that is gone. */
export async function lookAhead(
  cluster: LiveCluster,
  { nodes }: InstalledVersions,
  { masters }: UpgradePlan,
): Promise<Breakage> {
  const { kubernetesVersion: version } = cluster.spec.definition;
  const before = nodes.filter(({ node }) => masters.some((one) => one.node === node.nodeName))
    .map(({ apiServer }) => apiServer).filter((one) => one !== version);
  if (before.length === 0) return { fields: {}, notes: [], risks: [] };
  const outlook = await readOutlook(cluster);
  const minor = minorVersion(version);
  const charts = outlook.excludingCharts.map(({ namespace, release, kubeVersion }) =>
    `  ${namespace}/${release}: kubeVersion ${quote(kubeVersion)}`
  );
  return {
    fields: { outlook },
    notes: charts.length === 0 ? [] : [
      `warning: the installed charts of these releases do not allow Kubernetes ${version}:`,
      ...charts,
    ],
    // A patch release removes no API.
    risks: before.every((one) => one.startsWith(`${minor}.`)) ? [] : apiRisks(outlook, minor),
  };
}

function apiRisks({ removedApis, unread }: Outlook, minor: string): Risk[] {
  const risks: Risk[] = [{
    kind: "removed-apis",
    problem: `Kubernetes ${minor} no longer has these APIs, which are in use`,
    names: removedApis.map(({ apiVersion, resource, addon }) =>
      `${apiVersion} ${resource} (${addon === undefined ? "a client" : `add-on ${addon}`})`
    ),
    question: "Upgrade anyway, even if the programs that use them stop working?",
    hints: [
      "first update these clients and add-ons; to change only the add-ons: hakube apply --skip-upgrade DEFINITION",
      "an API server remembers a request until it restarts, even if the client is gone",
    ],
  }, {
    kind: "removed-apis",
    problem: `hakube cannot say what Kubernetes ${minor} breaks, because it could not read`,
    names: unread,
    hints: [readAgainHint],
  }];
  return risks.filter(({ names }) => names.length > 0);
}
