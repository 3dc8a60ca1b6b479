import { isObject } from "../../json.ts";
import type { DefinitionDraft } from "../definition_draft.ts";
import type { KnownNetwork } from "../definition_deps.ts";
import { errorAt, errorAtKey, type FindingAt } from "../finding.ts";
import { bundledHookName } from "../hook_references.ts";
import { asWritten, valueAt } from "../json_path.ts";
import { quote } from "../../text.ts";
import { checkTexts } from "./check_kubeadm.ts";

/**
 * Checks that the pod network has what `podNetwork` asks for.
 * @param network undefined if it does not come with hakube
 */
export function checkPodNetwork(
  draft: DefinitionDraft,
  name: string,
  network: KnownNetwork | undefined,
): FindingAt[] {
  if (draft.podNetwork === undefined) return [];
  if (network === undefined) return [...checkOneProvider(draft), ...checkUnused(draft)];
  return [
    ...checkOneProvider(draft),
    ...checkVersion(draft, name, network),
    ...checkFeatures(draft, name, network),
    ...checkValues(draft, name, network),
  ];
}

function checkOneProvider({ podNetwork, hooks }: DefinitionDraft): FindingAt[] {
  const [one, other] = [podNetwork?.provider, hooks?.networkProvider];
  if (!one || !other || bundledHookName(one) === bundledHookName(other)) return [];
  const message = `podNetwork.provider is ${quote(one)}, but hooks.networkProvider is ${
    quote(other)
  }`;
  return [errorAt(["hooks", "networkProvider"], "two-networks", message, "remove one of them")];
}

function checkUnused({ podNetwork = {} }: DefinitionDraft): FindingAt[] {
  return Object.keys(podNetwork).filter((key) => key !== "provider").map((key) =>
    errorAtKey(
      ["podNetwork", key],
      "network-setting",
      `hakube does not configure this pod network, so ${quote(key)} would have no effect`,
      "remove this key, and make the setting where you install your pod network",
    )
  );
}

function checkVersion(
  { podNetwork: { version, sha256 } = {}, mirrors }: DefinitionDraft,
  name: string,
  { versions }: KnownNetwork,
): FindingAt[] {
  const ofMirror = valueAt(mirrors, ["manifests", name, "sha256"]);
  if (sha256 !== undefined && version === undefined) {
    const message = `podNetwork.sha256 needs the version of ${name} that it belongs to`;
    return [
      errorAt(["podNetwork", "sha256"], "network-version", message, "add podNetwork.version"),
    ];
  }
  if (sha256 && typeof ofMirror === "string" && ofMirror.toLowerCase() !== sha256.toLowerCase()) {
    const message = `podNetwork.sha256 differs from mirrors.manifests.${name}.sha256`;
    return [errorAt(["podNetwork", "sha256"], "network-version", message, "remove one of them")];
  }
  if (version === undefined || versions.includes(version) || (sha256 ?? ofMirror)) return [];
  return [errorAt(
    ["podNetwork", "version"],
    "network-version",
    `hakube does not know the checksum of ${name} ${version}`,
    `add podNetwork.sha256 for its manifest or chart, or use one of these: ${versions.join(", ")}`,
  )];
}

function checkFeatures(
  { podNetwork = {} }: DefinitionDraft,
  name: string,
  { features }: KnownNetwork,
): FindingAt[] {
  const problems = {
    networkPolicies: podNetwork.networkPolicies === false &&
      `${name} always enforces network policies`,
    encryption: podNetwork.encryption === "wireguard" &&
      `hakube cannot set up WireGuard for ${name}`,
    replaceKubeProxy: podNetwork.replaceKubeProxy && `${name} cannot replace kube-proxy`,
  };
  return Object.entries(problems).flatMap(([key, message]) =>
    message && !features.some((feature) => feature === key)
      ? [
        errorAt(
          ["podNetwork", key],
          "network-setting",
          message,
          "remove it, or choose another provider",
        ),
      ]
      : []
  );
}

function checkValues(
  { podNetwork: { values = {} } = {} }: DefinitionDraft,
  name: string,
  { features, reservedValues }: KnownNetwork,
): FindingAt[] {
  const path = ["podNetwork", "values"];
  const reserved = Object.entries(reservedValues).flatMap(([setting, instead]) => {
    const keys = asWritten(values, setting.split("."));
    // A text in place of an object would replace all its keys.
    const depth = keys.findIndex((_, index) =>
      !isObject(valueAt(values, keys.slice(0, index + 1)))
    );
    const written = depth < 0 ? keys : keys.slice(0, depth + 1);
    if ((valueAt(values, written) ?? null) === null) return [];
    const message = `${name}'s value ${written.join(".")} cannot be set: ${instead}`;
    return [errorAtKey([...path, ...written], "reserved-setting", message)];
  });
  const variables = Object.entries(features.includes("nestedValues") ? {} : values)
    .filter(([key, value]) => !/^[A-Za-z_]\w*$/.test(key) || typeof value === "object")
    .map(([key]) =>
      errorAtKey(
        [...path, key],
        "network-setting",
        `the values of ${name} are environment variables, but ${quote(key)} is not one`,
        "write NAME: VALUE",
      )
    );
  const once = [...Map.groupBy(reserved, (one) => one.path.join()).values()].flatMap((same) =>
    same.slice(0, 1)
  );
  return [...once, ...variables, ...checkTexts(path, values)];
}
