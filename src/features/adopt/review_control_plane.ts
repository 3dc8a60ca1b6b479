import { clusterSettings } from "../../assets/cluster_settings.ts";
import {
  changedLines,
  controlPlaneSettings,
} from "../../cluster/compare/control_plane_settings.ts";
import {
  controlPlanePrograms,
  parseControlPlaneFlags,
} from "../../cluster/facts/control_plane_flags.ts";
import { addressAfter, expandAddress, isIpv4 } from "../../definition/address.ts";
import type { ClusterDefinition, NodeDefinition } from "../../definition/cluster_definition.ts";
import { apiServerPort } from "../../definition/endpoint.ts";
import { valueAt } from "../../definition/json_path.ts";
import { certificateNames } from "../../spec/cluster_configuration.ts";
import { argumentValues } from "../../spec/merged_settings.ts";
import { linesIf } from "../../text.ts";
import { type KubeadmCluster, type NodeSetup, type Review, userPatches } from "./review.ts";

/** Reviews the manifests that kubeadm will write again on a master, and the certificate of its API server. */
export function reviewControlPlane(
  { nodeName, privateIP }: NodeDefinition,
  machine: NodeSetup,
  cluster: KubeadmCluster,
): Review {
  const { definition } = cluster.spec;
  const { controlPlane = "", manifests = "" } = cluster.settings.get(nodeName) ?? {};
  const { apiServer } = parseControlPlaneFlags(controlPlane);
  const expected = { "advertise-address": privateIP, "secure-port": `${apiServerPort}` };
  const names = otherApiNames(
    machine,
    [nodeName, privateIP, ...certificateNames(definition)],
    definition,
  );
  return {
    problems: Object.entries(expected).flatMap(([name, wanted]) =>
      argumentValues(apiServer, name).filter((value) => value !== wanted)
        .map((value) => `its API server has --${name}=${value}, but hakube needs ${wanted}`)
    ),
    notes: [
      ...manifests.split(/^--- \S*\//m).slice(1).flatMap((diff) => manifestNotes(diff, cluster)),
      ...linesIf([
        names.length > 0,
        `the next certificate of its API server will lack ${
          names.join(", ")
        }; to prevent that, use masterFQDNs`,
      ]),
    ],
  };
}

/**
 * Lists the edits of a manifest that kubeadm will undo. `adopt` refuses those that add flags or volumes, unless
 * there are patches.
 * @param diff from `kubeadm upgrade diff`, starting with the name of the file
 */
function manifestNotes(diff: string, { spec, applied }: KubeadmCluster): string[] {
  const [file] = diff.split(/\s/);
  const known = new Set([clusterSettings(spec), ...applied].flatMap(manifestLines));
  const hasPatches = userPatches(spec) !== undefined;
  const removed = changedLines(diff, "-").filter((line) => !known.has(line));
  // The value of a variable may be a password.
  const lost = removed.filter((line) =>
    !/:$|^value: /.test(line) && (hasPatches || !/^(?:--|mountPath: )/.test(line))
  );
  const flagName = (line: string) => line.split("=")[0];
  const replaced = new Set(changedLines(diff, "-").map(flagName));
  const added = changedLines(diff, "+")
    .filter((line) => line.startsWith("--") && !known.has(line) && !replaced.has(flagName(line)));
  return linesIf([
    lost.length > 0,
    `${file} loses ${
      [...new Set(lost)].join(", ")
    }, unless kubeadm.initConfiguration.patches has that`,
  ], [added.length > 0, `${file} gets kubeadm's flags back: ${added.join(" ")}`]);
}

/** The lines that kubeadm writes into the manifests for these settings. */
function manifestLines(settings: Readonly<Record<string, unknown>>): string[] {
  const entries = ["extraVolumes", "extraEnvs"].flatMap((key) =>
    controlPlanePrograms.flatMap((program) => valueAt(settings, [program, key]) ?? [])
  );
  const fields = { name: "name", hostPath: "path", pathType: "type", readOnly: "readOnly" };
  return [
    ...controlPlaneSettings(settings),
    ...entries.flatMap((entry) =>
      Object.entries(fields).map(([key, line]) => `${line}: ${valueAt(entry, [key])}`)
    ),
  ];
}

/** The names in the certificate of a master's API server that are not known, and that kubeadm does not add itself. */
export function otherApiNames(
  { apiNames }: NodeSetup,
  known: readonly string[],
  { dnsDomain, serviceCIDR }: Pick<ClusterDefinition, "dnsDomain" | "serviceCIDR">,
): string[] {
  const [network = ""] = serviceCIDR.split("/");
  const usual = new Set([
    ...["", ".default", ".default.svc", `.default.svc.${dnsDomain}`].map((end) =>
      `kubernetes${end}`
    ),
    ...(isIpv4(network) ? [addressAfter(network, 1)] : []),
    ...known,
  ].map((name) => expandAddress(name).toLowerCase()));
  return [...apiNames.matchAll(/(?:DNS|IP Address):([^,\s]+)/g)]
    .map(([, name = ""]) => name.toLowerCase()).filter((name) => !usual.has(name));
}
