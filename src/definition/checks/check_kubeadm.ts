import { type DefinitionDraft, draftNodes, isInvalid } from "../definition_draft.ts";
import type { DefinitionDeps } from "../definition_deps.ts";
import { errorAt, errorAtKey, type FindingAt, maxProblems, warningAt } from "../finding.ts";
import { isObject } from "../../json.ts";
import { canonicalFlag } from "../flag_names.ts";
import { expectedGoDuration } from "../../formats/duration.ts";
import { type JsonPath, pathLabel, valueAt } from "../json_path.ts";
import { quote, unprintable } from "../../text.ts";
import { typeFinding } from "../schema_findings.ts";
import { closestMatch } from "../suggest.ts";
import { minorVersion } from "../version.ts";
import { fieldType, fieldTypes, goType, laterRelease } from "./kubeadm_fields.ts";
import { whenApplied } from "./when_applied.ts";

/** Checks that kubeadm knows the settings, and that they do not change what hakube controls. */
export function checkKubeadm(draft: DefinitionDraft, deps: DefinitionDeps): FindingAt[] {
  const release = isInvalid(draft, "kubernetesVersion")
    ? undefined
    : minorVersion(draft.kubernetesVersion ?? deps.releases.defaultVersion);
  return [
    ...kubeadmDocuments.flatMap((name) => {
      const document = draft.kubeadm?.[name];
      if (document === undefined) return [];
      return [
        ...checkValue([], goType(name), document, {
          root: ["kubeadm", name],
          name,
          release,
          deps,
        }),
        ...checkTexts(["kubeadm", name], document),
      ];
    }),
    ...draftNodes(draft).flatMap(({ path, node: { kubeletConfiguration } }) =>
      kubeletConfiguration === undefined
        ? []
        : checkOwnKubelet(path, kubeletConfiguration, { release, deps })
    ),
    ...checkIgnored(draft),
    ...checkSkipped(draft).map((one) => whenApplied(one, deps)),
    ...checkKubeletCertificates(draft),
  ];
}

/** hakube prepares machines and API servers for these, or checks that they keep the kubelet safe. */
const sharedKubeletSettings: readonly string[] = [
  ...[
    "address",
    "port",
    "readOnlyPort",
    "authentication",
    "authorization",
    "failSwapOn",
    "failCgroupV1",
  ],
  ...["tlsCertFile", "tlsPrivateKeyFile", "serverTLSBootstrap", "rotateCertificates"],
  "registerWithTaints",
];

function checkOwnKubelet(
  node: JsonPath,
  document: object,
  context: Pick<DocumentContext, "release" | "deps">,
): FindingAt[] {
  const name = "kubeletConfiguration";
  const root = [...node, name];
  return [
    ...Object.keys(document).filter((key) => sharedKubeletSettings.includes(key)).map((key) =>
      errorAtKey(
        [...root, key],
        "reserved-setting",
        `${key} cannot differ between nodes`,
        key === "registerWithTaints" ? "use taints of the node" : `move it to kubeadm.${name}`,
      )
    ),
    ...checkValue([], goType(name), document, { ...context, root, name }),
    ...checkTexts(root, document),
  ];
}

interface DocumentContext {
  /** Where the definition has the document. */
  readonly root: JsonPath;
  readonly name: KubeadmDocument;
  /** Minor version of Kubernetes; undefined if it is invalid. */
  readonly release: string | undefined;
  readonly deps: DefinitionDeps;
}

/**
 * Checks a value and everything in it. kubeadm would report wrong types only on the first master.
 * @param setting path in the document
 * @param type as in `kubeadm_fields.ts`
 */
function checkValue(
  setting: JsonPath,
  type: string,
  value: unknown,
  context: DocumentContext,
): FindingAt[] {
  const path = [...context.root, ...setting];
  const isDuration = type === "duration" ||
    (typeof value === "string" && laterDurations.test(setting.join(".")));
  if (value === null || (type === "any" && !isDuration)) return [];
  // hakube reads arguments itself, so every command needs them in the right form.
  const isArgument = setting.some((key) => /^(?:kubeletE|e)xtraArgs$/.test(`${key}`));
  const report = (error: FindingAt): FindingAt =>
    isArgument ? error : whenApplied(error, context.deps);
  if (isDuration) return checkDuration(path, value).map(report);
  if (Object.hasOwn(scalars, type)) return checkScalar(path, type as ScalarType, value).map(report);
  const reportType = (expected: string): FindingAt[] => {
    const finding = typeFinding(path, expected, value);
    return [report(type.endsWith("Arg") ? { ...finding, hint: argumentHint } : finding)];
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
): FindingAt[] {
  const { name, release, suggests } = context;
  const path = [...context.root, ...setting];
  const key = `${setting.at(-1)}`;
  const reason = valueOf(reservedSettings[name], setting.join("."));
  if (reason !== undefined) {
    if (value === null) return [];
    const message = `${name}.${setting.join(".")} cannot be set: ${reason}`;
    return [errorAtKey(path, "reserved-setting", message)];
  }
  const type = fieldType(parentType, key);
  if (type === undefined) {
    const replacement = valueOf(removedSettings, setting.join("."));
    if (replacement !== undefined) {
      return [leftOut(path, `hakube ignores ${key}, which kubeadm no longer has`, replacement)];
    }
    const hint = suggests ? unknownKeyHint(setting, parentType, name) : undefined;
    const error = errorAtKey(path, "unknown-key", `unknown key ${quote(key)}`, hint);
    return [whenApplied(error, context.deps)];
  }
  const isTopLevel = setting.length === 1 && value !== null;
  const since = isTopLevel && release !== undefined ? laterRelease(key, release) : undefined;
  if (since !== undefined) {
    const message = `hakube ignores ${key}, which needs Kubernetes ${since} or newer`;
    return [leftOut(path, message, "remove it, or change kubernetesVersion")];
  }
  return checkValue(setting, type, value, context);
}

/** A warning about a key that `knownSettings()` keeps from the nodes. */
function leftOut(path: JsonPath, message: string, hint: string | undefined): FindingAt {
  return { ...warningAt(path, "unknown-key", message, hint), at: "key" };
}

function valueOf(texts: Readonly<Record<string, string>>, key: string): string | undefined {
  return Object.hasOwn(texts, key) ? texts[key] : undefined;
}

function unknownKeyHint(setting: JsonPath, parentType: string, name: KubeadmDocument): string {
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
  // As Kubernetes parses it (resource.ParseQuantity).
  quantity: [
    'a quantity such as "512Mi"',
    matches(/^[-+]?(?:\d+\.?\d*|\.\d+)(?:[numkMGTPE]|[KMGTPE]i|[eE][-+]?\d+)?$/),
  ],
} as const;

type ScalarType = keyof typeof scalars;

function matches(pattern: RegExp): (value: unknown) => boolean {
  return (value) => typeof value === "string" && pattern.test(value);
}

function checkScalar(path: JsonPath, type: ScalarType, value: unknown): FindingAt[] {
  const [expected, isValid] = scalars[type];
  if (isValid(value) || (type === "quantity" && typeof value === "number")) return [];
  if (type !== "quantity") return [typeFinding(path, expected, value)];
  return [errorAt(path, type, `${pathLabel(path)} ${quote(value)} is not ${expected}`)];
}

function checkDuration(path: JsonPath, value: unknown): FindingAt[] {
  const expected = expectedGoDuration(value);
  if (expected === undefined) return [];
  return [errorAt(path, "duration", `${pathLabel(path)} ${quote(value)} is not ${expected}`)];
}

/** The kubelet parses these as durations, although their fields have other types. */
const laterDurations = /^(?:evictionSoftGracePeriod\..+|logging\.flushFrequency)$/;

const argumentHint = 'write each argument as {"name": "profiling", "value": "false"}';

/** An argument without a value would be an empty text. Some arguments are controlled by hakube. */
function checkArgument(
  setting: JsonPath,
  argument: object,
  { root, deps }: DocumentContext,
): FindingAt[] {
  const path = [...root, ...setting];
  const missing = ["name", "value"].filter((key) => !Object.hasOwn(argument, key))
    .map((key) => typeFinding([...path, key], "a string", undefined));
  const argumentName = valueAt(argument, ["name"]);
  // An object has its own error, and may not turn into a text.
  const [key, value] = [argumentName, valueAt(argument, ["value"])]
    .map((one) => typeof one === "object" ? JSON.stringify(one) : one);
  const text = `${[...setting.slice(0, -1), canonicalFlag(key)].join(".")}=${value}`;
  const matchesText = ([pattern]: ArgumentRule): boolean => pattern.test(text);
  const harmful = harmfulArguments.find(matchesText);
  const reserved = harmful ?? reservedArguments.find(matchesText);
  if (reserved === undefined) return missing;
  const message = `argument ${quote(argumentName)} cannot be set: ${reserved[1]}`;
  const error = errorAt(path, "reserved-setting", message);
  // Earlier releases did not recognize an underscore, so a running cluster may have such an argument.
  const mayBeInUse = harmful !== undefined || canonicalFlag(key) !== key;
  return [...missing, mayBeInUse ? whenApplied(error, deps) : error];
}

/** Rejects invisible characters, although these documents have no schema. */
export function checkTexts(path: JsonPath, value: unknown): FindingAt[] {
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

function checkIgnored(draft: DefinitionDraft): FindingAt[] {
  return (draft.kubeadm?.ignorePreflightErrors ?? []).flatMap((name, index) => {
    if (name?.toLowerCase() !== "all") return [];
    const message = `${quote(name)} would turn off all of kubeadm's checks of a machine`;
    const path = ["kubeadm", "ignorePreflightErrors", index];
    return [errorAt(path, "ignore-all", message, "list the checks to ignore by name")];
  });
}

/** The phase of `kubeadm init` that a definition may skip. */
export const kubeProxyPhase = "addon/kube-proxy";

/** Phases that do nothing in hakube's clusters, or that only check. */
const harmlessPhases: readonly string[] = [
  "etcd",
  "etcd/local",
  "preflight",
  "show-join-command",
  "upload-certs",
];

function checkSkipped(draft: DefinitionDraft): FindingAt[] {
  const phases = draft.kubeadm?.initConfiguration?.["skipPhases"];
  return (Array.isArray(phases) ? phases : []).flatMap((phase, index) => {
    if (typeof phase !== "string" || phase === kubeProxyPhase) return [];
    const path = ["kubeadm", "initConfiguration", "skipPhases", index];
    if (harmlessPhases.includes(phase)) {
      const message = `skipping ${quote(phase)} has no effect, because hakube chooses the phases`;
      return [warningAt(path, "reserved-setting", message)];
    }
    const message = `hakube needs the phase ${quote(phase)}`;
    const hint = phase === "addon/coredns"
      ? "to run another DNS server, set dns.disabled in clusterConfiguration"
      : `only ${kubeProxyPhase} can be skipped`;
    return [errorAt(path, "reserved-setting", message, hint)];
  });
}

/**
 * With `serverTLSBootstrap`, kubelets request certificates that Kubernetes does not approve by itself. This is only a
 * warning, because a cluster can have its own approver
 * (https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-certs/#kubelet-serving-certs).
 */
function checkKubeletCertificates(draft: DefinitionDraft): FindingAt[] {
  if (draft.kubeadm?.kubeletConfiguration?.["serverTLSBootstrap"] !== true) return [];
  return [warningAt(
    ["kubeadm", "kubeletConfiguration", "serverTLSBootstrap"],
    "kubelet-certificates",
    "with serverTLSBootstrap, kubectl logs and exec fail until you approve each kubelet's certificate",
    "remove it: hakube signs the certificates of the kubelets",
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
  "dns.type": "remove it; to run another DNS server, set dns.disabled",
};

const fixedType = "hakube sets it";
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
      etcd: "use etcd at the top level of the definition",
      controlPlaneEndpoint: "use masterLoadBalancerAddress",
      kubernetesVersion: "use kubernetesVersion at the top level of the definition",
      clusterName: "use clusterName at the top level of the definition",
      certificatesDir: "the boot scripts use a fixed directory",
      encryptionAlgorithm: "all keys are ECDSA P-256",
      "apiServer.certSANs": "use masterFQDNs",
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
    },
    kubeProxyConfiguration: {
      apiVersion: fixedType,
      kind: fixedType,
      clusterCIDR: "use podNetworkCIDR",
    },
  };

/** A pattern for `LIST.ARGUMENT=VALUE`, and the reason or alternative. */
type ArgumentRule = readonly [RegExp, string];

/** Arguments that a running cluster may have, but that hakube does not apply. */
const harmfulArguments: readonly ArgumentRule[] = [[
  /^apiServer\.extraArgs\.anonymous-auth=false$/,
  "kubelets and load balancers check API servers without a login",
], [
  /^apiServer\.extraArgs\.oidc-issuer-url=(?!https:\/\/|$)/i,
  "API servers do not start unless this URL begins with https://",
]];

/** Arguments that hakube controls. */
const reservedArguments: readonly ArgumentRule[] = [
  [/^apiServer\.extraArgs\.etcd-/, "each API server uses the etcd member on the same master"],
  [/^nodeRegistration\.kubeletExtraArgs\.node-ip=/, "use privateIP of the node"],
  [/^nodeRegistration\.kubeletExtraArgs\.hostname-override=/, useNodeName],
];
