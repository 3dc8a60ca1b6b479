import type { UnverifiedAssets } from "../../assets/check_assets.ts";
import { sha256 } from "../../assets/digest.ts";
import type { ClusterDefinition } from "../../definition/cluster_definition.ts";
import { nodePaths } from "../../spec/node_paths.ts";
import type { NodeSpec, SecretSpec } from "../../spec/spec.ts";
import { listOf } from "../../spec/steps/node_steps.ts";
import type { NodeFile, NodeInEffect } from "../facts/node_in_effect.ts";
import type { Difference } from "./difference.ts";

/** Only some runs write the files of these steps. */
const unevenSteps: readonly string[] = ["upgrade", "network", "cloud", "kubelet"];

/** Compares the files that a boot script has written. @param script its text */
export function compareFiles(
  definition: ClusterDefinition,
  nodeSpec: NodeSpec,
  found: NodeInEffect,
  script: string,
): Difference[] {
  // The spec comes from the current definition and hakube. The script may be older.
  const wanted = nodeSpec.files.filter(({ step, path, content }) =>
    !unevenSteps.includes(step) && script.includes(path) && script.includes(content)
  );
  return [
    ...wanted.flatMap(({ step, path, mode, content }) =>
      // The member of etcd has to restart for its files. Only an upgrade does that safely, and only for other content.
      compareFile(path, found.files.get(path), {
        sha256: sha256(content),
        ...(step !== "etcd" && { mode }),
      })
        .map((one): Difference => ({ ...one, isEdit: found.files.has(path) }))
        .map((one): Difference => step === "etcd" ? { ...one, fixedBy: "etcd" } : one)
    ),
    ...compareServiceScripts(definition, nodeSpec, found, script),
  ];
}

function compareFile(
  path: string,
  file: NodeFile | undefined,
  expected: Partial<NodeFile>,
): Difference[] {
  const differs = (key: keyof NodeFile): boolean => (expected[key] ?? file?.[key]) !== file?.[key];
  const problem = file === undefined
    ? "is missing"
    : differs("sha256")
    ? (file.sha256 === "" ? "could not be read" : "was changed")
    : differs("mode")
    ? `has the mode ${file.mode} instead of ${expected.mode}`
    : differs("owner") && `belongs to ${file.owner} instead of ${expected.owner}`;
  return problem ? [{ rule: "file", message: `${path} ${problem}`, fixedBy: "boot-script" }] : [];
}

/** The boot script composes the scripts of hakube's services on the node. That of an earlier hakube contains them. */
function compareServiceScripts(
  definition: ClusterDefinition,
  { node }: NodeSpec,
  { files, units, keepalivedSha256, servicesSha256 }: NodeInEffect,
  script: string,
): Difference[] {
  const texts = script.matchAll(/<<'END_OF_SCRIPT'\n(.*?\n)END_OF_SCRIPT\n/gs);
  const digests = new Set([...servicesSha256, ...texts.map(([, text = ""]) => sha256(text))]);
  const scripts = listOf("services", definition, node).flatMap(({ name, script: composed }) => {
    if (composed === undefined || !units.has(name)) return [];
    const { path } = composed;
    const file = files.get(path);
    // Without any checksum, the node has failed to compose the scripts. That says nothing about this one.
    const isRight = digests.size === 0 || digests.has(file?.sha256 ?? "");
    return compareFile(path, file, isRight ? {} : { sha256: "other" });
  });
  if (!/^keepalived_configuration\(\) \{|\bsteps\/keepalived\.sh\b/m.test(script)) return scripts;
  const check = nodePaths.keepalivedCheck[node.packageManager];
  const configuration = keepalivedSha256 === "" ? {} : { sha256: keepalivedSha256 };
  return [
    ...scripts,
    ...compareFile(nodePaths.keepalived, files.get(nodePaths.keepalived), configuration),
    ...compareFile(check, files.get(check), { mode: "0755" }),
  ];
}

/**
 * Finds certificates and keys that are missing, or that others can read. The assets may have newer or older ones, so the
 * content of a key only counts if the node has the same certificate as the assets.
 */
export async function compareSecrets(
  { secrets }: NodeSpec,
  { files }: NodeInEffect,
  script: string,
  assets: Pick<UnverifiedAssets, "read">,
): Promise<Difference[]> {
  const digestOf = async (secret: SecretSpec | undefined): Promise<string | undefined> => {
    const bytes = secret?.source.kind === "asset"
      ? await assets.read(secret.source.path)
      : undefined;
    return bytes && sha256(bytes);
  };
  const byPath = new Map(secrets.map((secret) => [secret.installAs?.path, secret]));
  const differences: Difference[] = [];
  for (const secret of secrets) {
    if (secret.installAs === undefined || !script.includes(secret.installAs.path)) continue;
    const { path, mode, owner } = secret.installAs;
    const half = path.replace(/\/sa\.key$/, "/sa.pub").replace(/\.key$/, ".crt");
    // Only boot scripts bring a new CA for the mirrors, and all nodes need the same.
    const isComparable = path === nodePaths.mirrorCA || half !== path && files.has(half) &&
        await digestOf(byPath.get(half)) === files.get(half)?.sha256;
    const digest = isComparable ? await digestOf(secret) : undefined;
    const expected = { mode, owner, ...(digest !== undefined && { sha256: digest }) };
    differences.push(...compareFile(path, files.get(path), expected));
  }
  return differences;
}
