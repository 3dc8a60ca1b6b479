import { valueAt } from "../../definition/json_path.ts";
import type { Comparison } from "./setting_differences.ts";

/** The flags whose names are not those of their keys in a KubeletConfiguration. */
const otherKeys: Readonly<Record<string, string>> = {
  "anonymous-auth": "authentication.anonymous.enabled",
  "authentication-token-webhook": "authentication.webhook.enabled",
  "authorization-mode": "authorization.mode",
  "pod-max-pids": "podPidsLimit",
};

/** Finds the flags in kubeadm's file that take precedence over a setting of the definition, and do not come from it. */
export function overridingFlags(flags: readonly string[], { plan, wanted }: Comparison): string[] {
  const { initConfiguration, joinConfiguration } = plan.definition.kubeadm;
  const defined = [initConfiguration, joinConfiguration]
    .flatMap((document) => valueAt(document, ["nodeRegistration", "kubeletExtraArgs"]))
    .map((flag) => valueAt(flag, ["name"]));
  const keys = Object.keys(wanted["kubelet"] ?? {}).map((key) => key.toLowerCase());
  return [...new Set(flags)].filter((flag) => !defined.includes(flag)).filter((flag) =>
    Object.hasOwn(otherKeys, flag)
      ? valueAt(wanted["kubelet"], otherKeys[flag]?.split(".") ?? []) !== undefined
      : keys.includes(flag.replaceAll("-", ""))
  );
}
