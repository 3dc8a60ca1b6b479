import { clusterSettings, settingChanges } from "../assets/cluster_settings.ts";
import type { SettingChange } from "../assets/compare_setting.ts";
import { defaultEviction, defaultEvictionHard } from "../spec/kubelet_settings.ts";
import type { ClusterSpec } from "../spec/spec.ts";

/**
 * The settings for which an earlier release had another default, with that value. If you change a default, add it
 * here: running clusters keep the old value until `hakube apply`.
 */
const earlierDefaults: ReadonlyMap<string, readonly (string | undefined)[]> = new Map([
  ["apiServer.extraArgs.audit-log-compress", [undefined]],
  ["apiServer.extraArgs.audit-log-maxbackup", ["10"]],
  ["apiServer.extraArgs.goaway-chance", [undefined]],
  ["apiServer.extraArgs.kubelet-certificate-authority", [undefined]],
  ["apiServer.extraArgs.service-account-extend-token-expiration", [undefined]],
  ["apiServer.extraArgs.shutdown-delay-duration", [undefined]],
  ["apiServer.extraArgs.shutdown-send-retry-after", [undefined]],
  ["apiServer.extraArgs.tls-cipher-suites", [undefined]],
  // Without a value, kubeadm sets this one.
  ["controllerManager.extraArgs.cluster-signing-cert-file", [
    undefined,
    "/etc/kubernetes/pki/ca.crt",
  ]],
  ...Object.keys(defaultEvictionHard)
    .map((signal): [string, undefined[]] => [`kubelet.evictionHard.${signal}`, [undefined]]),
  ["kubelet.podPidsLimit", [undefined]],
  ["kubelet.shutdownGracePeriod", [undefined, "0s"]],
  ["kubelet.shutdownGracePeriodCriticalPods", [undefined, "0s"]],
  ["kubelet.tlsCipherSuites", [undefined]],
]);

/** The flags among them, as they look in a manifest. No person has set these. */
export const earlierFlags: readonly string[] = [...earlierDefaults].flatMap(([name, values]) => {
  const [, flag] = name.split(".extraArgs.");
  return values.flatMap((value) => flag && value ? [`--${flag}=${value}`] : []);
});

/** Whether a setting differs only because hakube has another default than the release that installed the cluster. */
export function isNewDefault(
  { name, from }: Omit<SettingChange, "to">,
  spec: ClusterSpec,
): boolean {
  if (!earlierDefaults.get(name)?.some((value) => value === from)) return false;
  const { definition } = spec;
  // Some defaults exist only next to a setting of the user.
  const kubeletConfiguration = defaultEviction(definition);
  const kubeadm = { ...definition.kubeadm, clusterConfiguration: {}, kubeletConfiguration };
  const settings = clusterSettings({ ...spec, definition: { ...definition, kubeadm } });
  return !settingChanges({ settings }, spec).some((written) => written.name === name);
}
