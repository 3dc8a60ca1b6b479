import * as z from "zod";
import { valueAt } from "../../definition/json_path.ts";
import { parseYaml } from "../facts/parse_yaml.ts";
import type { StoredState } from "../facts/stored_state.ts";
import type { SettingDifference } from "./difference.ts";
import { settingDifference, shorten, unwanted } from "./setting_differences.ts";

const podSpec = z.object({
  containers: z.array(z.object({
    name: z.string(),
    image: z.string(),
    command: z.array(z.string()).default([]),
    args: z.array(z.string()).default([]),
  })),
  nodeSelector: z.record(z.string(), z.string()).default({}),
  affinity: z.unknown().optional(),
});

/** See `cmd/kubeadm/app/phases/addons/proxy/manifests.go` in the source of Kubernetes. */
const kubeadmCommand: readonly string[] = [
  "/usr/local/bin/kube-proxy",
  "--config=/var/lib/kube-proxy/config.conf",
  "--hostname-override=$(NODE_NAME)",
];

const place = " in the DaemonSet kube-proxy";

/** Finds edits that change which kube-proxy runs, with which flags, or on which nodes. Other fields are not compared. */
export function compareKubeProxyPods({ kubeProxyPod, cluster }: StoredState): SettingDifference[] {
  const pod = podSpec.safeParse(kubeProxyPod).data;
  const container = pod?.containers.find(({ name }) => name === "kube-proxy");
  if (pod === undefined || container === undefined) return [];
  const added = [
    ...[...container.command, ...container.args].filter((word) => !kubeadmCommand.includes(word)),
    ...Object.entries(pod.nodeSelector).map((pair) => `nodeSelector ${pair.join("=")}`)
      .filter((text) => text !== "nodeSelector kubernetes.io/os=linux"),
    ...pod.affinity === undefined ? [] : ["affinity"],
  ];
  const otherImage = `image: ${shorten(container.image)}${place} is not what kubeadm would write`;
  return [
    ...added.map((setting) => unwanted("kubeProxy", setting, place, true)),
    ...isKubeadmImage(container.image, cluster)
      ? []
      : [{ ...settingDifference("kubeProxy", otherImage), isEdit: true }],
  ].map((difference) => ({ ...difference, isInDaemonSet: true }));
}

/** Any release counts, because kubeadm changes the image only when the last master is upgraded. */
function isKubeadmImage(image: string, clusterConfiguration: string): boolean {
  const repository = valueAt(parseYaml(clusterConfiguration), ["imageRepository"]);
  const [, name] = /^(.+):v\d+\.\d+\.\d+$/.exec(image) ?? [];
  return name !== undefined &&
    (typeof repository !== "string" || name === `${repository}/kube-proxy`);
}
