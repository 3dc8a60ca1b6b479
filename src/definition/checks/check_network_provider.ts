import { kubernetesRegistry } from "../../catalog/kubernetes.ts";
import { type DefinitionDraft, draftNodes } from "../definition_draft.ts";
import type { DefinitionDeps, KnownNetwork } from "../definition_deps.ts";
import { errorAt, type FindingAt, warningAt } from "../finding.ts";
import {
  bundledHookName,
  defaultNetworkProvider,
  hookPath,
  isHookPath,
} from "../hook_references.ts";
import { parseImageName } from "../image_name.ts";
import { type JsonPath, pathLabel, valueAt } from "../json_path.ts";
import { quote } from "../../text.ts";
import { minorVersion } from "../version.ts";
import { nodePrefix } from "./check_networks.ts";
import { checkPodNetwork } from "./check_pod_network.ts";
import { whenApplied } from "./when_applied.ts";

/** Checks that the rest of the definition meets the needs of a bundled pod network. */
export function checkNetworkProvider(draft: DefinitionDraft, deps: DefinitionDeps): FindingAt[] {
  const reference = draft.podNetwork?.provider ?? draft.hooks?.networkProvider ??
    defaultNetworkProvider;
  const name = bundledHookName(reference);
  const network = Object.hasOwn(deps.networks, name) ? deps.networks[name] : undefined;
  if (isHookPath(reference) || name === "none") {
    return [...checkUnusedMtu(draft), ...checkPodNetwork(draft, name, undefined)];
  }
  if (network === undefined) return [];
  return [
    ...checkPodNetwork(draft, name, network),
    ...checkIpv6(draft, name),
    ...(network.isTested ? [] : [notTestedWarning(draft, name)]),
    ...checkRegistries(draft, name, network),
    ...checkRelease(draft, deps, name, network),
    ...checkMaxPods(draft, name, network).map((error) => whenApplied(error, deps)),
  ];
}

function providerPath(draft: DefinitionDraft): JsonPath {
  return hookPath(draft, "networkProvider");
}

function checkIpv6(draft: DefinitionDraft, name: string): FindingAt[] {
  if (name === defaultNetworkProvider || !draft.masters?.[0]?.privateIP?.includes(":")) return [];
  const message = `hakube does not support ${name} with IPv6 yet`;
  const hint = `write ${quote(defaultNetworkProvider)}, or remove the IPv6 addresses of the nodes`;
  return [errorAt(providerPath(draft), "network-ipv6", message, hint)];
}

/** hakube cannot set the MTU of a network that it does not know. */
function checkUnusedMtu({ podNetworkMTU }: DefinitionDraft): FindingAt[] {
  if (podNetworkMTU === undefined) return [];
  const message = "podNetworkMTU has no effect, because hakube does not configure this pod network";
  return [warningAt(["podNetworkMTU"], "mtu-unused", message, "set the MTU in your own network")];
}

function notTestedWarning(draft: DefinitionDraft, name: string): FindingAt {
  const message = `hakube is not tested regularly with ${name}`;
  const hint = `to use a tested pod network, write ${quote(defaultNetworkProvider)}`;
  return warningAt(providerPath(draft), "network-not-tested", message, hint);
}

/** If the nodes need a mirror for the images of Kubernetes, they need one for those of the network too. */
function checkRegistries(
  draft: DefinitionDraft,
  name: string,
  { registries }: KnownNetwork,
): FindingAt[] {
  const images = draft.mirrors?.images;
  // Other mirrors do not mean that the nodes are offline.
  if (images === undefined || !Object.hasOwn(images, kubernetesRegistry)) return [];
  const listed = (draft.podNetwork?.images ?? []).flatMap((image) =>
    image ? parseImageName(image).registry : []
  );
  const needed = [...new Set([...registries, ...listed])];
  return needed.filter((registry) => !Object.hasOwn(images, registry)).map((registry) => {
    const message = `${name} needs images from ${registry}, which has no mirror`;
    const hint = `add a mirror for ${quote(registry)}, unless the nodes can reach it`;
    return warningAt(["mirrors", "images"], "image-mirror-missing", message, hint);
  });
}

function checkRelease(
  draft: DefinitionDraft,
  { releases }: DefinitionDeps,
  name: string,
  network: KnownNetwork,
): FindingAt[] {
  const version = draft.kubernetesVersion ?? releases.defaultVersion;
  const kept = releases.release(minorVersion(version))?.keptVersions?.[name];
  const { version: release, kubernetes } = network.release(
    version,
    draft.podNetwork?.version ?? kept,
  );
  if (kubernetes.length === 0 || kubernetes.includes(minorVersion(version))) return [];
  const message = `${name} ${release} is tested upstream with Kubernetes ` +
    `${kubernetes.at(0)} to ${kubernetes.at(-1)}, not with ${minorVersion(version)}`;
  const tested = network.versions.find((other) =>
    network.release(version, other).kubernetes.includes(minorVersion(version))
  );
  const hint = tested &&
    `for a version that its authors test with this Kubernetes, write ${
      quote(tested)
    } in podNetwork.version; hakube itself may not be tested with it`;
  return [warningAt(providerPath(draft), "network-untested", message, hint)];
}

/** Each node gets a part of the pod network. Some of its addresses are not for pods. A pod without one never starts. */
function checkMaxPods(
  draft: DefinitionDraft,
  name: string,
  { podsPerNode }: KnownNetwork,
): FindingAt[] {
  if (podsPerNode === undefined) return [];
  const addresses = Math.min(podsPerNode, 2 ** (32 - nodePrefix(draft, "ipv4")) - 3);
  const owners = draftNodes(draft).filter(({ node }) => node.kubeletConfiguration).map(({ path }) =>
    path
  );
  return [["kubeadm"], ...owners].flatMap((owner, index) => {
    const path = [...owner, "kubeletConfiguration", "maxPods"];
    const maxPods = valueAt(draft, path) ?? (index === 0 ? defaultMaxPods : 0);
    if (typeof maxPods !== "number" || maxPods <= addresses) return [];
    const message = `maxPods ${maxPods} exceeds the ${addresses} pod addresses that a node has ` +
      `with ${name}`;
    const hint = `write "maxPods": ${addresses} in ${pathLabel(path.slice(0, -1))}`;
    return addresses < 1 ? [] : [errorAt(path, "max-pods", message, hint)];
  });
}

/** The kubelet's default. */
const defaultMaxPods = 110;
