import {
  appliedSettings,
  type ClusterSettings,
  type RecordedSettings,
} from "../../assets/cluster_settings.ts";
import type { JsonObject } from "../../definition/cluster_definition.ts";
import { valueAt } from "../../definition/json_path.ts";
import { isObject } from "../../json.ts";
import type { ClusterSpec } from "../../spec/spec.ts";
import type { ObservedState } from "../facts/facts.ts";
import { parseYaml } from "../facts/parse_yaml.ts";
import type { StateAnswer } from "../facts/state_protocol.ts";

/** All settings that hakube has given to nodes before. If the cluster has one of them, no person has added it. */
export function earlierSettings(
  { definition }: ClusterSpec,
  record: RecordedSettings,
  observed: ObservedState,
): ClusterSettings[] {
  const given = definition.masters
    .flatMap(({ nodeName }) => observed.nodes.get(nodeName)?.controlPlane ?? [])
    .map(givenSettings);
  return [...appliedSettings(record), ...given];
}

/**
 * The settings that any release of hakube has given to a master, in the form in which the assets record them.
 * @returns none if hakube has not installed the master
 */
export function givenSettings(
  { given, network }: Pick<StateAnswer<"settings">, "given" | "network">,
): ClusterSettings {
  const documents = given.split(/^---$/m).map(parseYaml).filter(isObject) as JsonObject[];
  const document = (kind: string): JsonObject => {
    const { apiVersion: _version, kind: _kind, ...fields } =
      documents.find((one) => one["kind"] === kind) ?? {};
    return fields;
  };
  const { apiServer, controllerManager = {}, scheduler = {} } = document("ClusterConfiguration");
  if (!isObject(apiServer)) return {};
  const { certSANs: _names, ...apiServerSettings } = apiServer;
  return {
    ...(network !== "" && { "hooks.networkProvider": networkName(network) }),
    "hooks.cloudProvider": hasCloudProvider(document("InitConfiguration")) ? "external" : null,
    apiServer: apiServerSettings,
    controllerManager,
    scheduler,
    kubelet: document("KubeletConfiguration"),
    kubeProxy: document("KubeProxyConfiguration"),
  };
}

/** A script of the user has a path, and a remark after it. */
function networkName(comment: string): string {
  return /^# (?:Provider: )?([a-z]+)\n/.exec(comment)?.[1] ?? "custom";
}

function hasCloudProvider(initConfiguration: JsonObject): boolean {
  const flags = valueAt(initConfiguration, ["nodeRegistration", "kubeletExtraArgs"]);
  return Array.isArray(flags) && flags.some((flag) => valueAt(flag, ["name"]) === "cloud-provider");
}
