import type { KubeadmDocument } from "../definition/checks/check_kubeadm.ts";
import { fieldType, goType, laterRelease } from "../definition/checks/kubeadm_fields.ts";
import type { ClusterDefinition, JsonObject, JsonValue } from "../definition/cluster_definition.ts";
import { minorVersion } from "../definition/version.ts";
import { isObject } from "../json.ts";

/**
 * A document below `kubeadm`, without the keys that this release of Kubernetes does not know. `kubeadm config validate`
 * would refuse them on the nodes. And the cluster would not store them, so it would always differ from the definition.
 */
export function knownSettings(
  { kubeadm, kubernetesVersion }: ClusterDefinition,
  name: KubeadmDocument,
): JsonObject {
  const release = minorVersion(kubernetesVersion);
  const available = Object.entries(kubeadm[name])
    .filter(([key]) => laterRelease(key, release) === undefined);
  return knownFields(Object.fromEntries(available), goType(name));
}

/** Leaves out the keys that this Go type has in no release. */
export function knownFields(object: JsonObject, parentType: string): JsonObject {
  return Object.fromEntries(
    Object.entries(object).flatMap(([key, value]) => {
      const type = fieldType(parentType, key);
      return type === undefined ? [] : [[key, knownValue(value, type)]];
    }),
  );
}

function knownValue(value: JsonValue, type: string): JsonValue {
  if (type === "any") return value;
  if (isObject(value)) return knownFields(value, type);
  if (!Array.isArray(value) || !type.startsWith("[]")) return value;
  return value.map((item: JsonValue) => knownValue(item, type.slice(2)));
}
