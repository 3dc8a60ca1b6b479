import { type DefinitionDraft, isInvalid } from "../definition_draft.ts";
import type { DefinitionFacts } from "../definition_facts.ts";
import { errorAt, errorAtKey, type Finding, maxProblems, warningAt } from "../finding.ts";
import { isObject } from "../../json.ts";
import { type JsonPath, pathLabel, valueAt } from "../json_path.ts";
import { quote, unprintable } from "../quote.ts";
import { typeFinding } from "../schema_findings.ts";
import { closestMatch } from "../suggest.ts";
import { compareVersions, minorVersion } from "../version.ts";
import { fieldTypes, newFields } from "./kubeadm_fields.ts";

/** Checks that kubeadm knows the settings, and that they do not change what hakube controls. */
export function checkKubeadm(draft: DefinitionDraft, facts: DefinitionFacts): Finding[] {
  const release = isInvalid(draft, "kubernetesVersion")
    ? undefined
    : minorVersion(draft.kubernetesVersion ?? facts.releases.defaultVersion);
  return [
    ...kubeadmDocuments.flatMap((name) => {
      const document = draft.kubeadm?.[name];
      if (document === undefined) return [];
      return [
        ...checkValue([], goType(name), document, { name, release }),
        ...checkTexts(["kubeadm", name], document),
      ];
    }),
    ...checkIgnored(draft),
    ...checkSkipped(draft),
    ...checkKubeletCertificates(draft),
  ];
}

interface DocumentContext {
  readonly name: KubeadmDocument;
  /** Minor version of Kubernetes; undefined if it is invalid. */
  readonly release: string | undefined;
}

/**
 * Checks a value and everything in it. kubeadm reports wrong types only on the first master, and ignores unknown keys.
 * @param setting path in the document
 * @param type as in `kubeadm_fields.ts`
 */
function checkValue(
  setting: JsonPath,
  type: string,
  value: unknown,
  context: DocumentContext,
): Finding[] {
  const path = ["kubeadm", context.name, ...setting];
  if (value === null || type === "any") return [];
  if (Object.hasOwn(scalars, type)) return checkScalar(path, type as ScalarType, value);
  const reportType = (expected: string): Finding[] => {
    const finding = typeFinding(path, expected, value);
    return [type.endsWith("Arg") ? { ...finding, hint: argumentHint } : finding];
  };
  if (type.startsWith("[]")) {
    if (!Array.isArray(value)) return reportType("a list");
    return value.flatMap((item: unknown, index) =>
      checkValue([...setting, index], type.slice(2), item, context)
    );
  }
  if (!isObject(value)) return reportType("an object");
  const findings = Object.entries(value).flatMap(([key, item], index) =>
    // There may be a million keys, and suggestions take time.
    checkField([...setting, key], type, item, { ...context, suggests: index < maxProblems })
  );
  return type === "Arg" ? [...findings, ...checkArgument(setting, value, context)] : findings;
}

function checkField(
  setting: JsonPath,
  parentType: string,
  value: unknown,
  context: DocumentContext & { readonly suggests: boolean },
): Finding[] {
  const { name, release, suggests } = context;
  const path = ["kubeadm", name, ...setting];
  const key = `${setting.at(-1)}`;
  const reason = valueOf(reservedSettings[name], setting.join("."));
  if (reason !== undefined) {
    if (value === null) return [];
    const message = `${name}.${setting.join(".")} cannot be set: ${reason}`;
    return [errorAtKey(path, "reserved-setting", message)];
  }
  const type = parentType.startsWith("{}") ? parentType.slice(2) : fieldTypes(parentType)?.get(key);
  if (type === undefined) {
    const hint = suggests ? unknownKeyHint(setting, parentType, name) : undefined;
    return [errorAtKey(path, "unknown-key", `unknown key ${quote(key)}`, hint)];
  }
  const since = setting.length === 1 && value !== null ? valueOf(newFields, key) : undefined;
  if (since !== undefined && release !== undefined && compareVersions(release, since) < 0) {
    const message = `${key} needs Kubernetes ${since} or newer`;
    return [errorAtKey(path, "unknown-key", message, "remove it, or change kubernetesVersion")];
  }
  return checkValue(setting, type, value, context);
}

function valueOf(texts: Readonly<Record<string, string>>, key: string): string | undefined {
  return Object.hasOwn(texts, key) ? texts[key] : undefined;
}

function unknownKeyHint(setting: JsonPath, parentType: string, name: KubeadmDocument): string {
  const replacement = valueOf(removedSettings, setting.join("."));
  if (replacement !== undefined) return replacement;
  const key = `${setting.at(-1)}`;
  const match = closestMatch(key, [...fieldTypes(parentType)?.keys() ?? []]);
  if (match !== undefined) return `did you mean ${quote(match)}?`;
  const other = kubeadmDocuments.find((document) => fieldTypes(goType(document))?.has(key));
  return other === undefined
    ? `all keys: https://kubernetes.io/docs/reference/config-api/${documentPages[name]}/`
    : `move it to kubeadm.${other}`;
}

/** The values of fields that are no objects: what is expected, and whether a value is valid. */
const scalars = {
  string: ["a string", (value: unknown) => typeof value === "string"],
  bool: ["true or false", (value: unknown) => typeof value === "boolean"],
  int: ["a whole number", Number.isInteger],
  number: ["a number", (value: unknown) => typeof value === "number"],
  // As Go (time.ParseDuration) and Kubernetes (resource.ParseQuantity) parse them.
  duration: [
    'a duration such as "10s"',
    matches(/^[-+]?(?:0|(?:(?:\d+\.?\d*|\.\d+)(?:ns|us|µs|ms|s|m|h))+)$/),
  ],
  quantity: [
    'a quantity such as "512Mi"',
    matches(/^[-+]?(?:\d+\.?\d*|\.\d+)(?:[numkMGTPE]|[KMGTPE]i|[eE][-+]?\d+)?$/),
  ],
} as const;

type ScalarType = keyof typeof scalars;

function matches(pattern: RegExp): (value: unknown) => boolean {
  return (value) => typeof value === "string" && pattern.test(value);
}

function checkScalar(path: JsonPath, type: ScalarType, value: unknown): Finding[] {
  const [expected, isValid] = scalars[type];
  if (isValid(value) || (type === "quantity" && typeof value === "number")) return [];
  if (type !== "duration" && type !== "quantity") return [typeFinding(path, expected, value)];
  return [errorAt(path, type, `${pathLabel(path)} ${quote(value)} is not ${expected}`)];
}

const argumentHint = 'write each argument as {"name": "profiling", "value": "false"}';

/** An argument without a value would be an empty text. Some arguments are controlled by hakube. */
function checkArgument(
  setting: JsonPath,
  argument: object,
  { name }: DocumentContext,
): Finding[] {
  const path = ["kubeadm", name, ...setting];
  const missing = ["name", "value"].filter((key) => !Object.hasOwn(argument, key))
    .map((key) => typeFinding([...path, key], "a string", undefined));
  const argumentName = valueAt(argument, ["name"]);
  const text = `${[...setting.slice(0, -1), argumentName].join(".")}=${
    valueAt(argument, ["value"])
  }`;
  const reserved = reservedArguments.find(([pattern]) => pattern.test(text));
  if (reserved === undefined) return missing;
  const message = `argument ${quote(argumentName)} cannot be set: ${reserved[1]}`;
  return [...missing, errorAt(path, "reserved-setting", message)];
}

/** Rejects invisible characters, although these documents have no schema. */
function checkTexts(path: JsonPath, value: unknown): Finding[] {
  if (typeof value === "string") {
    if (!unprintable.test(value.replace(/[\n\t]/g, ""))) return [];
    const message = `${quote(value)} contains a control character or an invisible character`;
    return [errorAt(path, "control-character", message)];
  }
  if (Array.isArray(value)) {
    return value.flatMap((item: unknown, index) => checkTexts([...path, index], item));
  }
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, item]: [string, unknown]) => {
    if (!unprintable.test(key)) return checkTexts([...path, key], item);
    const message = `key ${quote(key)} contains a control character or an invisible character`;
    return [errorAtKey([...path, key], "control-character", message)];
  });
}

function checkIgnored(draft: DefinitionDraft): Finding[] {
  return (draft.kubeadm?.ignorePreflightErrors ?? []).flatMap((name, index) => {
    if (name?.toLowerCase() !== "all") return [];
    const message = `${quote(name)} would hide every problem of a machine`;
    const path = ["kubeadm", "ignorePreflightErrors", index];
    return [errorAt(path, "ignore-all", message, "list the checks to ignore by name")];
  });
}

/** The phase of `kubeadm init` that a definition may skip. */
export const kubeProxyPhase = "addon/kube-proxy";

function checkSkipped(draft: DefinitionDraft): Finding[] {
  const phases = draft.kubeadm?.initConfiguration?.["skipPhases"];
  return (Array.isArray(phases) ? phases : []).flatMap((phase, index) => {
    if (typeof phase !== "string" || phase === kubeProxyPhase) return [];
    const path = ["kubeadm", "initConfiguration", "skipPhases", index];
    const message = `hakube needs the phase ${quote(phase)}`;
    return [errorAt(path, "reserved-setting", message, `only ${kubeProxyPhase} can be skipped`)];
  });
}

/**
 * With `serverTLSBootstrap`, kubelets request certificates that Kubernetes does not approve by itself. This is only a
 * warning, because a cluster can have its own approver
 * (https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-certs/#kubelet-serving-certs).
 */
function checkKubeletCertificates(draft: DefinitionDraft): Finding[] {
  if (draft.kubeadm?.kubeletConfiguration?.["serverTLSBootstrap"] !== true) return [];
  return [warningAt(
    ["kubeadm", "kubeletConfiguration", "serverTLSBootstrap"],
    "kubelet-certificates",
    "with serverTLSBootstrap, kubectl logs and exec fail until you approve each kubelet's certificate",
    `remove it: ${signedKubelets}`,
  )];
}

/** The kubeadm documents that a definition can extend. */
export const kubeadmDocuments = [
  "clusterConfiguration",
  "initConfiguration",
  "joinConfiguration",
  "kubeletConfiguration",
  "kubeProxyConfiguration",
] as const;

export type KubeadmDocument = typeof kubeadmDocuments[number];

/** The name of the document's Go type, which is also its `kind`. */
function goType(name: KubeadmDocument): string {
  return name.charAt(0).toUpperCase() + name.slice(1);
}

/** The page on kubernetes.io that lists all fields of a document. */
const documentPages: Readonly<Record<KubeadmDocument, string>> = {
  clusterConfiguration: "kubeadm-config.v1beta4",
  initConfiguration: "kubeadm-config.v1beta4",
  joinConfiguration: "kubeadm-config.v1beta4",
  kubeletConfiguration: "kubelet-config.v1beta1",
  kubeProxyConfiguration: "kube-proxy-config.v1alpha1",
};

/** What replaces settings of earlier versions of kubeadm. */
const removedSettings: Readonly<Record<string, string>> = {
  "apiServer.timeoutForControlPlane":
    "use timeouts.controlPlaneComponentHealthCheck in initConfiguration and joinConfiguration",
  "dns.type": "remove it: kubeadm always installs CoreDNS",
};

const fixedType = "hakube sets it";
const signedKubelets = "hakube signs the certificates of the kubelets";
const useNodeName = "use nodeName of the node";
const fixedRuntime = "hakube always uses containerd";
const useIgnoreList = "use kubeadm.ignorePreflightErrors";

/**
 * Settings that hakube controls, by their path in a document, and the reason or alternative. A wrong value
 * would break the cluster, or make it differ from its assets.
 */
export const reservedSettings: Readonly<Record<KubeadmDocument, Readonly<Record<string, string>>>> =
  {
    clusterConfiguration: {
      apiVersion: fixedType,
      kind: fixedType,
      etcd: "hakube runs etcd without kubeadm",
      controlPlaneEndpoint: "use masterLoadBalancerAddress",
      kubernetesVersion: "use kubernetesVersion at the top level of the definition",
      clusterName: "use clusterName at the top level of the definition",
      certificatesDir: "the boot scripts use a fixed directory",
      encryptionAlgorithm: "all keys are ECDSA P-256",
      "apiServer.certSANs": "use masterFQDNs",
      "dns.disabled": "hakube always installs CoreDNS",
      "networking.podSubnet": "use podNetworkCIDR",
      "networking.serviceSubnet": "use serviceCIDR",
      "networking.dnsDomain": "use dnsDomain",
    },
    initConfiguration: {
      apiVersion: fixedType,
      kind: fixedType,
      bootstrapTokens: "nodes join with certificates, not with tokens",
      localAPIEndpoint: "use privateIP of the node",
      certificateKey: "certificates come from the assets",
      "nodeRegistration.name": useNodeName,
      "nodeRegistration.criSocket": fixedRuntime,
      "nodeRegistration.ignorePreflightErrors": useIgnoreList,
    },
    joinConfiguration: {
      apiVersion: fixedType,
      kind: fixedType,
      discovery: "nodes find the cluster through a file from the assets",
      controlPlane: "list the node in masters instead",
      "nodeRegistration.name": useNodeName,
      "nodeRegistration.criSocket": fixedRuntime,
      "nodeRegistration.ignorePreflightErrors": useIgnoreList,
    },
    kubeletConfiguration: {
      apiVersion: fixedType,
      kind: fixedType,
      cgroupDriver: "hakube always uses systemd",
      staticPodPath: "kubeadm needs the default for the control plane",
      clusterDNS: "it is derived from serviceCIDR",
      clusterDomain: "use dnsDomain",
      tlsCertFile: signedKubelets,
      tlsPrivateKeyFile: signedKubelets,
    },
    kubeProxyConfiguration: {
      apiVersion: fixedType,
      kind: fixedType,
      clusterCIDR: "use podNetworkCIDR",
    },
  };

/** Arguments that hakube controls, as `LIST.ARGUMENT=VALUE`, and the reason or alternative. */
const reservedArguments: readonly (readonly [RegExp, string])[] = [
  [/^apiServer\.extraArgs\.etcd-/, "each API server uses the etcd member on the same master"],
  [
    /^apiServer\.extraArgs\.anonymous-auth=false$/,
    "kubelets and load balancers check API servers without a login",
  ],
  [/^nodeRegistration\.kubeletExtraArgs\.node-ip=/, "use privateIP of the node"],
  [/^nodeRegistration\.kubeletExtraArgs\.hostname-override=/, useNodeName],
];
