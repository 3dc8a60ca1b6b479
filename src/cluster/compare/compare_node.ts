import type { UnverifiedAssets } from "../../assets/check_assets.ts";
import { sha256 } from "../../assets/digest.ts";
import { setBack, wasSetBack } from "../../earlier/cluster/set_back.ts";
import type { UserSecrets } from "../../runs/bundle.ts";
import { nodePaths } from "../../spec/node_paths.ts";
import { type ClusterSpec, type NodeSpec, scriptPath } from "../../spec/spec.ts";
import type { NodeInEffect } from "../facts/node_in_effect.ts";
import { compareEtcd } from "./compare_etcd.ts";
import { compareFiles, compareSecrets } from "./compare_files.ts";
import { compareHost, compareHostFiles } from "./compare_host.ts";
import { compareServices } from "./compare_services.ts";
import { compareUserSecrets } from "./compare_user_secrets.ts";
import type { Difference } from "./difference.ts";

/**
 * Compares the services and files of a node with its spec. Files only count if the node has run the boot script in the
 * assets. Otherwise they come from another definition or another hakube, and the new script has to run anyway.
 */
export async function compareNode(
  spec: ClusterSpec,
  nodeSpec: NodeSpec,
  found: NodeInEffect,
  assets: Pick<UnverifiedAssets, "read"> | undefined,
  userSecrets: UserSecrets,
): Promise<Difference[]> {
  const { definition } = spec;
  const { nodeName } = nodeSpec.node;
  const bytes = await assets?.read(scriptPath(definition, nodeName));
  const script = bytes && new TextDecoder().decode(bytes);
  const isCurrent = script !== undefined &&
    sha256(script) === found.files.get(nodePaths.lastScript)?.sha256;
  const differences = compareServices(definition, nodeSpec, found, isCurrent ? script : "");
  differences.push(
    ...found.wrongKeys.map(damagedKey),
    ...compareHost(nodeSpec, found),
    ...compareHostFiles(nodeSpec, found, isCurrent ? script : ""),
    ...compareEtcd(definition, found),
  );
  if (isCurrent && assets !== undefined) {
    differences.push(
      ...compareFiles(definition, nodeSpec, found, script),
      ...await compareSecrets(nodeSpec, found, script, assets),
      ...await compareUserSecrets(spec, nodeSpec, found, { script, assets, userSecrets }),
      ...found.sysctls.map(([key, value]): Difference => ({
        rule: "kernel-setting",
        message: `its kernel setting ${key} was changed to ${value}`,
        fixedBy: "boot-script",
        isEdit: true,
      })),
    );
  } else if (script !== undefined) {
    const message = "its boot script has changed since its last run";
    differences.push({ rule: "boot-script", message, fixedBy: "changed-script", isNote: true });
    if (wasSetBack(found)) differences.push(setBack);
  }
  return differences.map((difference) => ({ ...difference, node: nodeName }));
}

/** Such a key is wrong whatever script has run last. */
function damagedKey(path: string): Difference {
  const problem = path.endsWith(".pub")
    ? "is damaged"
    : "is missing, or does not belong to its certificate";
  return { rule: "file", message: `${path} ${problem}`, fixedBy: "boot-script" };
}
