import type { ClusterDefinition } from "../../../definition/cluster_definition.ts";
import { valueAt } from "../../../definition/json_path.ts";
import { usesKubeProxy } from "../../../spec/kubeadm_documents.ts";
import {
  type ApiServerSettings,
  apiServerSettings,
  argumentValues,
} from "../../../spec/merged_settings.ts";
import { quote } from "../../../text.ts";

/** The ranges that Kubernetes gets, and whether it has kube-proxy. @param network name of the pod network */
export function describeNetworks(definition: ClusterDefinition, network: string): string {
  const written = (program: string, name: string) =>
    argumentValues(valueAt(definition.kubeadm.clusterConfiguration, [program, "extraArgs"]), name)
      .at(-1);
  const pods = written("controllerManager", "cluster-cidr") ?? definition.podNetworkCIDR;
  const services = written("apiServer", "service-cluster-ip-range") ?? definition.serviceCIDR;
  const proxy = usesKubeProxy(definition) ? "" : " (without kube-proxy)";
  return `pods ${pods} (${network}), services ${services}${proxy}`;
}

/** The protections that remain after the settings below `kubeadm` are merged, as pairs of label and text. */
export function settingsRows(definition: ClusterDefinition): [string, string][] {
  const settings = apiServerSettings(definition);
  const { authorizers, hasNodeRestriction } = settings;
  const encryption = {
    hakube: "encrypted in etcd",
    own: "as your own encryption-provider-config says; the assets have no key for it",
    none: "not encrypted in etcd",
  };
  return [
    ["Secrets", encryption[settings.encryption]],
    ["audit", describeAudit(settings)],
    [
      "rights",
      `${authorizers?.join(", ") ?? "as your own authorization-config says"}; ` +
      `${hasNodeRestriction ? "with" : "without"} NodeRestriction`,
    ],
    ...patchRows(definition),
  ];
}

function describeAudit({ auditLog, auditPolicy, hasAuditWebhook }: ApiServerSettings): string {
  const places = [
    ...(auditLog === undefined ? [] : [auditLog === "-" ? "the API server's output" : auditLog]),
    ...(hasAuditWebhook ? ["your webhook"] : []),
  ];
  if (auditPolicy === "none" || places.length === 0) return "no log";
  return `log to ${places.join(" and ")}${auditPolicy === "own" ? ", with your own policy" : ""}`;
}

function patchRows({ kubeadm }: ClusterDefinition): [string, string][] {
  const directories = [kubeadm.initConfiguration, kubeadm.joinConfiguration]
    .map((document) => valueAt(document, ["patches", "directory"])).filter(Boolean);
  if (directories.length === 0) return [];
  const names = [...new Set(directories)].map(quote).join(" and ");
  return [["patches", `your files in ${names} can change these settings`]];
}
