import { quote } from "../../text.ts";
import { definitionDefaults } from "../../definition/definition_defaults.ts";
import { type JsonPath, valueAt } from "../../definition/json_path.ts";
import { type MigrationFinding, type OldDefinition, removed, textAt } from "./old_definition.ts";

/** The first versions of hakube-installer supported only one name for the API server. */
export function masterFQDNRule(old: OldDefinition): MigrationFinding[] {
  const path = ["masterFQDN"];
  const name = textAt(old, path);
  const others = valueAt(old.value, ["masterFQDNs"]) ?? null;
  if (name === undefined || others !== null) return [];
  return [{
    path,
    what: `replaced by "masterFQDNs": [${quote(name)}]`,
    why: "there can be several names now",
    edits: [...old.editor.rename(path, "masterFQDNs"), ...old.editor.set(path, [name])],
  }];
}

/** The first versions of hakube-installer had one key for an address, and one for a name. Only one of them had a value. */
export function loadBalancerRule(old: OldDefinition): MigrationFinding[] {
  const current = "masterLoadBalancerAddress";
  if (old.editor.has([current])) return [];
  const path = oldAddressKeys.map((key) => [key]).find((each) => textAt(old, each) !== undefined);
  if (path === undefined) return [];
  return [{
    path,
    what: `renamed to ${quote(current)}`,
    why: "one key is for addresses and names now",
    edits: old.editor.rename(path, current),
  }];
}

const oldAddressKeys = ["masterLoadBalancerIP", "masterLoadBalancerFQDN"];

/** The default lifetime of the etcd CA in hakube-installer. */
const oldDefaultExpiry = "175200h";

/** Removes the old default of twenty years. Other values were chosen by the user. */
export function expiryRule(old: OldDefinition): MigrationFinding[] {
  const path = ["etcdCACertExpiry"];
  if (textAt(old, path) !== oldDefaultExpiry) return [];
  return [{
    path,
    what: `removed, so that the default ${quote(definitionDefaults.etcdCACertExpiry)} applies`,
    why: "a stolen CA key stays valid as long as the CA: ten years are enough",
    edits: old.editor.remove(path),
  }];
}

/** Keys that could be null in hakube-installer. */
const clusterKeys = [
  ...["masterFQDN", "masterFQDNs", "sshLoginUser", "sshLoginKey", "workers"],
  ...oldAddressKeys,
];
const nodeKeys = ["publicIP", "sshLoginUser", "sshLoginKey"];

/** In hakube-installer, null had the same meaning as a missing key. */
export function nullRule(old: OldDefinition): MigrationFinding[] {
  const nodes = ["masters", "workers"].flatMap((role) => {
    const list = valueAt(old.value, [role]);
    return Array.isArray(list) ? list.map((_, index) => [role, index]) : [];
  });
  const paths: JsonPath[] = [
    ...clusterKeys.map((key) => [key]),
    ...nodes.flatMap((node) => nodeKeys.map((key) => [...node, key])),
  ];
  return paths.filter((path) => valueAt(old.value, path) === null)
    .map((path) => removed(old, path, "it was null: keys without a value must be left out"));
}
