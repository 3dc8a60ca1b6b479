import * as z from "zod";
import { parseJson } from "../../formats/read_json.ts";
import { settingsConfigMap } from "../../spec/network/network_files.ts";
import type { StateAnswer } from "./state_protocol.ts";

/** The settings that the cluster stores. The text of a document is empty if its ConfigMap is missing. */
export interface StoredState {
  /** ClusterConfiguration, KubeletConfiguration and KubeProxyConfiguration, as YAML. */
  readonly cluster: string;
  readonly kubelet: string;
  readonly kubeProxy: string;
  readonly runsKubeProxy: boolean;
  /** The `spec` of its pods. */
  readonly kubeProxyPod: unknown;
  /** `HOST:PORT` at which kube-proxy reaches the API. */
  readonly kubeProxyServer: string | undefined;
  /** The `spec` of the pods of CoreDNS; undefined if the cluster has another DNS server. */
  readonly dnsPod: unknown;
  /** The node of each ready pod of CoreDNS. */
  readonly dnsHosts: readonly string[];
  /** The settings of the pod network, as JSON; empty if it has none. */
  readonly network: string;
}

const storedObject = z.object({
  kind: z.string(),
  metadata: z.object({ name: z.string() }),
  data: z.record(z.string(), z.string()).default({}),
  spec: z.object({ template: z.object({ spec: z.unknown() }) }).optional(),
});

/** Any other error does not say whether the object exists. */
const missingObject = z.object({ kind: z.literal("Status"), reason: z.literal("NotFound") });

const dnsEndpoints = z.object({
  kind: z.literal("EndpointSliceList"),
  items: z.array(z.object({
    endpoints: z.array(z.object({
      nodeName: z.string().optional(),
      conditions: z.object({ ready: z.boolean().optional() }).optional(),
    })).nullish(),
  })),
});

const objectList = z.object({
  items: z.array(z.union([storedObject, missingObject, dnsEndpoints])).nonempty(),
});

/** @returns undefined when the API server did not answer */
export function parseStoredState({ objects }: StateAnswer<"stored">): StoredState | undefined {
  const items = objectList.safeParse(parseJson(objects)).data?.items;
  if (items === undefined) return undefined;
  const byName = new Map(
    items.filter((item) => "metadata" in item).map((
      item,
    ) => [`${item.kind}/${item.metadata.name}`, item]),
  );
  const text = (name: string, key: string): string =>
    byName.get(`ConfigMap/${name}`)?.data[key] ?? "";
  // With two address families, a second slice lists the same pods.
  const endpoints = items.find((item) => "items" in item)?.items[0]?.endpoints ?? [];
  return {
    cluster: text("kubeadm-config", "ClusterConfiguration"),
    kubelet: text("kubelet-config", "kubelet"),
    kubeProxy: text("kube-proxy", "config.conf"),
    runsKubeProxy: byName.has("DaemonSet/kube-proxy"),
    kubeProxyPod: byName.get("DaemonSet/kube-proxy")?.spec?.template.spec,
    kubeProxyServer: /^ *server: https:\/\/(\S+)$/m.exec(text("kube-proxy", "kubeconfig.conf"))
      ?.[1],
    network: text(settingsConfigMap, "settings"),
    dnsHosts: endpoints.filter(({ conditions }) => conditions?.ready).flatMap(({ nodeName }) =>
      nodeName ?? []
    ),
    dnsPod: byName.get("Deployment/coredns")?.spec?.template.spec,
  };
}
