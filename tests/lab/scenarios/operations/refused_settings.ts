import type { JsonObject } from "../../../../src/definition/cluster_definition.ts";
import { mergeConfiguration } from "../../../../src/spec/merge_configuration.ts";

/** A setting with a right name, with which a program does not start. */
export interface RefusedSetting {
  /** To the definition. */
  readonly changes: JsonObject;
  /** The files that it names. */
  readonly files?: Readonly<Record<string, string>>;
  /** What the program says. */
  readonly message: RegExp;
  /** The start of the key that hakube must name. */
  readonly key: string;
}

/** Changes a definition of the lab, and keeps its own settings below `kubeadm`. */
export function withKubeadm(definition: object, changes: JsonObject): object {
  const { kubeadm } = definition as { readonly kubeadm: JsonObject };
  const added = (changes["kubeadm"] ?? {}) as JsonObject;
  return { ...definition, ...changes, kubeadm: mergeConfiguration(kubeadm, added) };
}

function flags(program: string, values: Record<string, string>, message: RegExp): RefusedSetting {
  const extraArgs = Object.entries(values).map(([name, value]) => ({ name, value }));
  const changes = { kubeadm: { clusterConfiguration: { [program]: { extraArgs } } } };
  return { changes, message, key: `kubeadm.clusterConfiguration.${program}.extraArgs.` };
}

function file(flag: string, document: object, message: RegExp): RefusedSetting {
  return {
    changes: { apiServerFiles: { [flag]: `./${flag}.json` } },
    files: { [`${flag}.json`]: JSON.stringify(document) },
    message,
    key: `apiServerFiles.${flag}`,
  };
}

function kubelet(kubeletConfiguration: JsonObject, message: RegExp): RefusedSetting {
  const key = "kubeadm.kubeletConfiguration.";
  return { changes: { kubeadm: { kubeletConfiguration } }, message, key };
}

const apiVersion = "apiserver.config.k8s.io/v1";
const issuer = "https://login.example.com";
const kubeletExtraArgs = [{ name: "node-labels", value: "node-role.kubernetes.io/worker=" }];

/** Only the programs know that these values are wrong. */
export const wrongValues: readonly RefusedSetting[] = [
  flags("apiServer", { "max-requests-inflight": "-1" }, /can not be negative/),
  flags("controllerManager", { "concurrent-deployment-syncs": "many" }, /invalid argument "many"/),
  flags("scheduler", { "kube-api-burst": "many" }, /invalid argument "many"/),
  kubelet({ containerLogMonitorInterval: "1s" }, /greater than or equal to 3s/),
];

/** `render` may know these mistakes too. */
export const commonMistakes: readonly RefusedSetting[] = [
  file("audit-policy-file", {
    apiVersion: "audit.k8s.io/v1beta1",
    kind: "Policy",
    rules: [{ level: "Metadata" }],
  }, /no kind \\?"Policy\\?" is registered/),
  file("authentication-config", {
    apiVersion,
    kind: "AuthenticationConfiguration",
    jwt: [{
      issuer: { url: issuer, audiences: ["kubernetes"] },
      claimMappings: { username: { claim: "email" } },
    }],
  }, /prefix is required/),
  withFlags(
    file("admission-control-config-file", {
      apiVersion,
      kind: "AdmissionConfiguration",
      plugins: [{ name: "EventRateLimit", path: "limits.yaml" }],
    }, /limits.yaml: no such file/),
    flags("apiServer", { "enable-admission-plugins": "NodeRestriction,EventRateLimit" }, /./),
  ),
  flags("apiServer", {
    "oidc-issuer-url": issuer,
    "oidc-client-id": "kubernetes",
    "oidc-ca-file": "/etc/kubernetes/ssl/login-ca.pem",
  }, /login-ca.pem: no such file/),
  kubelet({ featureGates: { NodeSwap: false } }, /NodeSwap/),
  {
    changes: { kubeadm: { joinConfiguration: { nodeRegistration: { kubeletExtraArgs } } } },
    message: /unknown 'kubernetes.io' or 'k8s.io' labels/,
    key: "kubeadm.joinConfiguration.nodeRegistration.kubeletExtraArgs.node-labels",
  },
  flags(
    "apiServer",
    { "runtime-config": "networking.k8s.io/v1alpha1=true" },
    /not been registered/,
  ),
  flags(
    "apiServer",
    { "enable-admission-plugins": "NodeRestriction,EventRateLimit" },
    /must not be empty/,
  ),
];

function withFlags(setting: RefusedSetting, { changes }: RefusedSetting): RefusedSetting {
  return { ...setting, changes: { ...setting.changes, ...changes } };
}
