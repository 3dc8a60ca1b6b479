import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import type { NodeSpec } from "../../spec/spec.ts";
import { listOf } from "../../spec/steps/node_steps.ts";
import type { NodeInEffect } from "../facts/node_in_effect.ts";
import type { Difference } from "./difference.ts";

/** The systemd units that a node needs, in the order in which they start, and the files that they read when they do. */
export function wantedUnits(
  definition: ClusterDefinition,
  { node }: NodeSpec,
  script = "",
): Map<string, readonly string[]> {
  // The script of an earlier release may not have all services.
  const services = listOf("services", definition, node).filter(({ name }) =>
    script === "" || !name.startsWith("hakube-") || script.includes(name)
  );
  return new Map(services.map(({ name, reads = [] }) => [name, reads]));
}

/** Whether a file was written after the service has started. Clocks and tools round, so one second does not count. */
export function hasMissed({ units, files }: NodeInEffect, unit: string, path: string): boolean {
  return (files.get(path)?.writtenAt ?? 0) > (units.get(unit)?.since ?? Infinity) + 1;
}

/** @param script the node's last boot script, if it is the one in the assets; otherwise empty */
export function compareServices(
  definition: ClusterDefinition,
  nodeSpec: NodeSpec,
  found: NodeInEffect,
  script: string,
): Difference[] {
  // A node that has joined has at least a kubelet, so this is a failed request.
  if (found.units.size === 0) {
    return [{ rule: "service", message: "its services could not be read", fixedBy: "boot-script" }];
  }
  return [...wantedUnits(definition, nodeSpec, script)].flatMap(([unit, paths]): Difference[] => {
    const name = unit.endsWith(".timer") ? `its timer ${unit}` : `its service ${unit}`;
    const { state, isDisabled } = found.units.get(unit) ?? {};
    if (state === undefined) {
      // An earlier definition or release may not have had it.
      return [{
        rule: "service",
        message: `${name} is missing`,
        fixedBy: "boot-script",
        isNote: !script,
      }];
    }
    if (state !== "active" || isDisabled) {
      const message = state === "active" ? "will not start after a boot" : `is ${state}`;
      const difference = { rule: "service", message: `${name} ${message}` };
      // Only the boot script checks whether the data of a member still belongs to the cluster.
      if (unit === "etcd" && state !== "active") return [{ ...difference, fixedBy: "boot-script" }];
      return [{ ...difference, fixedBy: "start", unit }];
    }
    const missed = paths.filter((path) => script !== "" && hasMissed(found, unit, path));
    if (missed.length === 0) return [];
    const message = `${name} has not loaded ${missed.join(", ")} since it changed`;
    return [{ rule: "service", message, fixedBy: "boot-script", isEdit: true }];
  });
}
