import { posix } from "node:path";
import { writtenFlags } from "../definition/checks/written_names.ts";
import type { ClusterDefinition } from "../definition/cluster_definition.ts";
import { errorAt, type FindingAt, warningAt } from "../definition/finding.ts";
import { canonicalFlag } from "../definition/flag_names.ts";
import { type JsonPath, valueAt } from "../definition/json_path.ts";
import { apiServerFilesSchema } from "../definition/keys/api_server_keys.ts";
import { readYaml } from "../formats/read_yaml.ts";
import { quote } from "../text.ts";
import { argumentValues, entries, mergedApiServer } from "./merged_settings.ts";
import { nodePaths } from "./node_paths.ts";

/** Finds programs of the control plane that need a file which their pod does not have. */
export function checkPodFiles(definition: ClusterDefinition): FindingAt[] {
  const findings = [
    ...checkFlags(definition),
    ...checkAdmission(definition),
    ...checkWebhooks(definition),
    ...checkPartners(definition),
  ];
  // A patch can add any volume or flag.
  const { initConfiguration, joinConfiguration } = definition.kubeadm;
  const hasPatches = initConfiguration["patches"] || joinConfiguration["patches"];
  return hasPatches ? findings.map((one) => ({ ...one, severity: "warning" })) : findings;
}

/** kubeadm mounts the directories with CAs if a master has them (`volumes.go` in its phase `controlplane`). */
const certificateDirectories = [
  "/etc/kubernetes/pki",
  "/etc/ssl/certs",
  "/etc/pki/ca-trust",
  "/etc/pki/tls/certs",
  "/etc/ca-certificates",
  "/usr/share/ca-certificates",
  "/usr/local/share/ca-certificates",
];

interface Pod {
  /** Its key in a ClusterConfiguration. */
  readonly key: string;
  /** What kubeadm mounts by itself. */
  readonly mounts: readonly string[];
  /** The flags that name a file. */
  readonly fileFlags: RegExp;
}

const apiServerPod: Pod = {
  key: "apiServer",
  mounts: certificateDirectories,
  fileFlags: /-(file|config)$|^kubelet-(certificate-authority|client-(certificate|key))$/,
};

const pods: Readonly<Record<string, Pod>> = {
  "kube-apiserver": apiServerPod,
  "kube-controller-manager": {
    key: "controllerManager",
    mounts: [...certificateDirectories, "/etc/kubernetes/controller-manager.conf"],
    fileFlags: /-file$|kubeconfig$/,
  },
  "kube-scheduler": {
    key: "scheduler",
    mounts: ["/etc/kubernetes/scheduler.conf"],
    fileFlags: /-file$|^config$/,
  },
};

/** These end like the flags for files, but the API server reads no file for them. */
const otherFlags: readonly string[] = ["runtime-config", "cloud-config"];

/** A program always reads the files of these flags when it starts. For the others, that depends on its other settings. */
const alwaysRead: readonly string[] = [
  ...Object.keys(apiServerFilesSchema.shape),
  "authentication-token-webhook-config-file",
  "client-ca-file",
  "config",
  "egress-selector-config-file",
  "encryption-provider-config",
  "token-auth-file",
];

function isInPod(definition: ClusterDefinition, { key, mounts }: Pod, file: string): boolean {
  const settings = key === "apiServer"
    ? mergedApiServer(definition)
    : definition.kubeadm.clusterConfiguration[key];
  const volumes = entries(valueAt(settings, ["extraVolumes"])).map((one) => `${one["mountPath"]}`);
  const path = posix.join("/", file, "/");
  return [...mounts, ...volumes, "/dev"].some((mount) => path.startsWith(posix.join(mount, "/")));
}

function volumeHint({ key }: Pod): string {
  return `put the file on each master, and add it to kubeadm.clusterConfiguration.${key}.extraVolumes`;
}

function checkFlags(definition: ClusterDefinition): FindingAt[] {
  return writtenFlags(definition).flatMap(({ kind, name, value, path }) => {
    const [pod, flag] = [pods[kind], canonicalFlag(name)];
    if (!pod?.fileFlags.test(flag) || otherFlags.includes(flag)) return [];
    if (typeof value !== "string" || value === "" || isInPod(definition, pod, value)) return [];
    const canBeCopied = pod === apiServerPod && Object.hasOwn(apiServerFilesSchema.shape, flag);
    const [report, effect] = alwaysRead.includes(flag)
      ? [errorAt, "does not"]
      : [warningAt, "may not"];
    return [report(
      path,
      "harmful-setting",
      `${kind} ${effect} start, because no volume of its pod has the file ${quote(value)}`,
      canBeCopied
        ? `remove this argument, and name a file of your computer in apiServerFiles.${flag}`
        : volumeHint(pod),
    )];
  });
}

/** The objects in a list of a file in `apiServerFiles`. Undefined if there is no such file. */
function listInFile(
  { apiServerFiles }: ClusterDefinition,
  flag: string,
  key: string,
): Record<string, unknown>[] | undefined {
  const text = apiServerFiles.find((file) => file.flag === flag)?.text;
  if (text === undefined) return undefined;
  return entries(valueAt(readYaml(text, { rules: "kubernetes" }).documents, [0, key]));
}

const admissionFlag = "admission-control-config-file";

const apiServerFlags: JsonPath = ["kubeadm", "clusterConfiguration", "apiServer", "extraArgs"];

/** The plugins with settings that are on by default. */
const defaultPlugins = [
  "PodSecurity",
  "ResourceQuota",
  "MutatingAdmissionWebhook",
  "ValidatingAdmissionWebhook",
];

/** These have no default settings. */
const pluginsWithSettings: readonly string[] = ["EventRateLimit", "ImagePolicyWebhook"];

function flagItems(definition: ClusterDefinition, flag: string): string[] {
  return argumentValues(mergedApiServer(definition)["extraArgs"], flag)
    .flatMap((value) => value.split(",")).filter((item) => item !== "");
}

function flagPath(definition: ClusterDefinition, flag: string): JsonPath | undefined {
  return writtenFlags(definition)
    .find(({ kind, name }) => kind === "kube-apiserver" && canonicalFlag(name) === flag)?.path;
}

function checkAdmission(definition: ClusterDefinition): FindingAt[] {
  const disabled = flagItems(definition, "disable-admission-plugins");
  const enabled = [...defaultPlugins, ...flagItems(definition, "enable-admission-plugins")]
    .filter((plugin) => !disabled.includes(plugin));
  const listed = listInFile(definition, admissionFlag, "plugins");
  if (listed === undefined && flagItems(definition, admissionFlag).length > 0) return [];
  return [...new Set(enabled)].flatMap((plugin) => {
    const { path, configuration } = listed?.find(({ name }) => name === plugin) ?? {};
    if (configuration) return [];
    if (typeof path === "string" && path !== "") {
      const file = posix.resolve(nodePaths.apiServerFiles, path);
      // hakube puts only its own files into that directory.
      const isHakubes = file.startsWith(`${nodePaths.apiServerFiles}/`);
      return !isHakubes && isInPod(definition, apiServerPod, file) ? [] : [errorAt(
        ["apiServerFiles", admissionFlag],
        "api-server-file",
        `the API server does not start, because its pod lacks the file ${quote(path)} of ${plugin}`,
        "replace path with configuration, and write the content of that file below it",
      )];
    }
    return !pluginsWithSettings.includes(plugin) ? [] : [errorAt(
      flagPath(definition, "enable-admission-plugins") ?? apiServerFlags,
      "harmful-setting",
      `the API server does not start, because the admission plugin ${plugin} has no settings`,
      `add them to the plugins of a file in apiServerFiles.${admissionFlag}, or remove the plugin`,
    )];
  });
}

function checkWebhooks(definition: ClusterDefinition): FindingAt[] {
  return (listInFile(definition, "authorization-config", "authorizers") ?? []).flatMap((one) => {
    const file = valueAt(one, ["webhook", "connectionInfo", "kubeConfigFile"]);
    if (typeof file !== "string" || isInPod(definition, apiServerPod, file)) return [];
    return [errorAt(
      ["apiServerFiles", "authorization-config"],
      "api-server-file",
      `the API server does not start, because no volume of its pod has the file ${quote(file)}`,
      volumeHint(apiServerPod),
    )];
  });
}

/** A flag, a pattern for its value, and the flag that it needs then. */
const partners: readonly (readonly [string, RegExp, string])[] = [
  ["oidc-issuer-url", /./, "oidc-client-id"],
  ["oidc-client-id", /./, "oidc-issuer-url"],
  ["oidc-ca-file", /./, "oidc-issuer-url"],
  ["authorization-mode", /^Webhook$/, "authorization-webhook-config-file"],
  ["authorization-mode", /^ABAC$/, "authorization-policy-file"],
];

function checkPartners(definition: ClusterDefinition): FindingAt[] {
  return partners.flatMap(([flag, value, partner]) => {
    const isUsed = flagItems(definition, flag).some((item) => value.test(item));
    if (!isUsed || flagItems(definition, partner).length > 0) return [];
    return [errorAt(
      flagPath(definition, flag) ?? ["apiServerFiles", flag],
      "harmful-setting",
      `with this ${flag}, the API server does not start without the argument ${quote(partner)}`,
      "add that argument",
    )];
  });
}
