import { isIpv6 } from "./address.ts";
import { errorAtKey, type FindingAt } from "./finding.ts";
import { type JsonPath, valueAt } from "./json_path.ts";
import { keysAt } from "./keys/schema_at.ts";
import { oddCharacterHint, spaceHint } from "./odd_characters.ts";
import { listAlternatives, quote } from "../text.ts";
import { closestMatch, didYouMean } from "./suggest.ts";
import { addonListHint, namedAddonHint, presetHint } from "./addons/preset_hints.ts";
import { addonKeyHint } from "./addons/source_hints.ts";

/** Reports an unknown key, and names the key that was meant. @param value the whole definition */
export function unknownKeyFinding(path: JsonPath, value: unknown): FindingAt {
  const key = String(path.at(-1));
  const hint = addonHint(path, value) ?? unknownKeyHint(path, key);
  const finding = errorAtKey(path, "unknown-key", `unknown key ${quote(key)}`, hint);
  if (path.length > 1 || closestMatch(key, keysAt([])) !== undefined) return finding;
  const rename = `if it only holds anchors, name it ${quote(`x-${key.replace(/^\W+/, "")}`)}`;
  return { ...finding, asTyped: ({ hasAnchor }) => hasAnchor ? { hint: rename } : {} };
}

function addonHint(path: JsonPath, value: unknown): string | undefined {
  const key = String(path.at(-1));
  if (path.length === 1) {
    if (/^presets?$/i.test(key)) return addonListHint(valueAt(value, path));
    return valueAt(value, path) === false ? undefined : presetHint([key], "this key");
  }
  if (path[0] !== "addons") return undefined;
  if (key === "preset") return namedAddonHint(valueAt(value, path));
  if (/^enabled?$/.test(key)) return "remove it: hakube installs each add-on in the list";
  return addonKeyHint(key, valueAt(value, path.slice(0, 2))) ?? presetHint([key], "this entry");
}

/** What kubeadm, KubeOne, Kubespray, k0sctl and RKE call the keys, in lower case and without `_` and `-`. */
const otherNames: Readonly<Record<string, readonly string[]>> = {
  "podNetwork.provider": ["network", "cni", "networkplugin", "kubenetworkplugin"],
  podNetworkCIDR: ["network", "podsubnet", "kubepodssubnet", "clustercidr"],
  serviceCIDR: ["servicesubnet", "kubeserviceaddresses", "serviceclusteriprange"],
  masterLoadBalancerAddress: ["controlplaneendpoint", "endpoint", "vip", "virtualip"],
  masterFQDNs: ["certsans", "sans", "tlssan"],
  kubernetesVersion: ["version", "kubeversion", "k8sversion"],
  masters: [
    ...["controlplane", "controlplanes", "controlplanenodes", "masternodes"],
    ...["controller", "controllers", "servers", "nodes", "hosts"],
  ],
  workers: ["workernodes", "staticworkers", "agents", "nodes", "hosts"],
  "mirrors.images": ["registries", "registrymirrors"],
};

const otherNodeNames: typeof otherNames = {
  nodeName: ["hostname"],
  privateIP: ["address", "ipaddress", "privateaddress", "internaladdress"],
  sshHost: ["ansiblehost"],
  sshLoginUser: ["username", "ansibleuser"],
  sshLoginKey: ["keypath", "sshkeypath", "identityfile"],
  sshJumpHost: ["bastion", "proxyjump"],
};

/** Finds the keys for which other tools have this name. @param siblings the keys that can stand in its place */
export function keysWithOtherName(name: string, siblings: readonly string[]): string[] {
  const plain = name.toLowerCase().replaceAll(/[_-]/g, "");
  return Object.entries({ ...otherNames, ...otherNodeNames })
    .filter(([own, others]) => others.includes(plain) && siblings.includes(own.split(".")[0] ?? ""))
    .map(([own]) => own);
}

function unknownKeyHint(path: JsonPath, key: string): string {
  const parent = path.slice(0, -1);
  const siblings = keysAt(parent);
  const special = mirrorHint(path, key) ?? spaceHint(key) ??
    oddCharacterHint(key);
  if (special !== undefined) return special;
  // YAML reads `fd00::` as the key `fd00:`.
  if (isIpv6(`${key}:`)) return `put the address in quotes: ${quote(`${key}:`)}`;
  const meant = keysWithOtherName(key, siblings).map(quote);
  if (meant.length > 0) return `did you mean ${listAlternatives(meant)}?`;
  const places = keyPlaces(key, parent);
  const isMoved = places.length > 0 && places.length < 3 &&
    (parent.length === 0 || closestMatch(key, siblings) === undefined);
  return isMoved ? `move ${quote(key)} ${listAlternatives(places)}` : didYouMean(key, siblings);
}

/** Where a key with exactly this name can stand. */
function keyPlaces(key: string, parent: JsonPath): string[] {
  if (keysAt([]).includes(key)) return ["to the top level of the definition"];
  if (keysAt(["masters", 0]).includes(key)) return ['into a node of "masters" or "workers"'];
  // In another section, a word such as `version` is about that section.
  if (parent.length > 0) return [];
  return keysAt([]).filter((outer) => keysAt([outer]).includes(key))
    .map((outer) => `into ${quote(outer)}`);
}

function mirrorHint([top, mirror]: JsonPath, key: string): string | undefined {
  if (top !== "mirrors") return undefined;
  if (key === "keyFingerprint") return 'use "sha256": this file is verified by its checksum';
  if (key !== "sha256") return undefined;
  return mirror === "images"
    ? "remove it: images are verified by their digests"
    : 'use "keyFingerprint": packages are verified by their signature';
}
