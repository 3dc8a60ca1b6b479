import { parse } from "node:path";
import { fileURLToPath } from "node:url";
import { denoFiles } from "../../src/adapters/deno_files.ts";
import { createEd25519KeyFile, extractPublicKey } from "../../src/assets/openssh_key.ts";
import { operationRenderer, scriptRenderer } from "../../src/assets/render_script.ts";
import { readTemplates } from "../../src/assets/templates.ts";
import { loadDefinition } from "../../src/cli/session/load_cluster.ts";
import type { ClusterPlan, NodePlan, PlannedSecret } from "../../src/plan/plan.ts";
import { operationNames } from "../../src/plan/operations.ts";
import { planCluster } from "../../src/plan/plan_cluster.ts";
import { FixedClock } from "../fakes/fixed_clock.ts";
import { SeededRandom } from "../fakes/seeded_random.ts";

export const samplesDirectory = fileURLToPath(new URL("../../samples", import.meta.url));

/** Contains a folder with golden files for each sample. */
export const goldenDirectory = fileURLToPath(new URL(".", import.meta.url)).replace(/\/$/, "");

/** Returns the names of all samples without `.json` or `.yaml`, sorted. */
export async function sampleNames(): Promise<string[]> {
  return (await sampleFiles()).map((file) => parse(file).name).sort();
}

async function sampleFiles(): Promise<string[]> {
  return (await denoFiles.list(samplesDirectory)).filter((name) => /\.(?:json|yaml)$/.test(name));
}

/** Plans the cluster of a sample. @throws DefinitionError if the sample is not valid */
export async function planSample(name: string): Promise<ClusterPlan> {
  const file = (await sampleFiles()).find((each) => parse(each).name === name);
  const { definition } = await loadDefinition(
    `${samplesDirectory}/${file}`,
    { files: denoFiles, clock: new FixedClock() },
    () => Promise.reject(new Error("a sample is a file")),
    { allowTwoMasters: false, changesSettings: true },
  );
  return planCluster(definition);
}

/** Renders all boot scripts of a plan, by node name. The SSH keys are always the same. */
export async function sampleScripts(plan: ClusterPlan): Promise<Map<string, string>> {
  const renderScript = scriptRenderer(plan, await readTemplates(denoFiles));
  return new Map(
    plan.nodes.map((node) => [node.node.nodeName, renderScript(node, sampleKey(node))]),
  );
}

/** Extracts the script of `hakube-api-failover` from a boot script, if it has one. */
export function failoverScript(bootScript: string): string | undefined {
  return bootScript.match(/api-failover\.sh 0755 .*\n([^]*?)^END_OF_SCRIPT/m)?.[1];
}

/** The operations that also run on workers. */
const workerOperations = [
  "api_address",
  "apply_settings",
  "start_services",
  "upgrade_node",
  "reboot_node",
  "ssh_key",
  "clean",
  "restart_kubelet",
  "renew_kubelet",
  "load_balancer",
];

/** Renders the scripts of all operations for a node, by operation name. */
export async function operationScripts(
  plan: ClusterPlan,
  node: NodePlan,
): Promise<Map<string, string>> {
  const render = operationRenderer(plan, await readTemplates(denoFiles));
  const operations = operationNames.filter((name) =>
    (node.node.role === "master" || workerOperations.includes(name)) &&
    (name !== "load_balancer" || plan.definition.loadBalancer.type !== "external")
  );
  return new Map(operations.map((operation) => [operation, render(operation, node)]));
}

/** The only sample with golden files for operations. */
const sampleWithOperations = "ha";

/**
 * Renders the golden files of a sample: the scripts and bundle contents of two masters and one worker. The files of the
 * other nodes differ only in names and addresses.
 * @returns texts by file name
 */
export async function goldenFiles(sample: string): Promise<Map<string, string>> {
  const plan = await planSample(sample);
  const scripts = await sampleScripts(plan);
  const masters = plan.nodes.filter(({ node }) => node.role === "master").slice(0, 2);
  const workers = plan.nodes.filter(({ node }) => node.role === "worker").slice(0, 1);
  const files = new Map([...masters, ...workers].flatMap((node) => {
    const { nodeName } = node.node;
    return [
      [`${nodeName}.sh`, scripts.get(nodeName) ?? ""],
      [`${nodeName}.bundle.txt`, bundleListing(node)],
    ] as const;
  }));
  if (sample !== sampleWithOperations) return files;
  for (const node of [...masters.slice(0, 1), ...workers]) {
    for (const [operation, text] of await operationScripts(plan, node)) {
      files.set(`${node.node.nodeName}.${operation}.sh`, text);
    }
  }
  return files;
}

/** Creates an SSH key that is always the same for a node. */
function sampleKey({ node: { nodeName } }: NodePlan): string {
  const seed = new SeededRandom(nodeName).bytes(32);
  return `${extractPublicKey(createEd25519KeyFile(seed, ""))} hakube sample ${nodeName}`;
}

/** Lists the files in a node's bundle, with their source and destination. */
function bundleListing({ secrets }: NodePlan): string {
  return secrets.map(({ bundlePath, source, installAs }: PlannedSecret) => {
    const from = source.kind === "asset" ? source.path : `secrets (${source.kind})`;
    const to = installAs === undefined
      ? "used from the bundle"
      : `${installAs.path} ${installAs.mode} ${installAs.owner}`;
    return `${bundlePath}\n  from ${from}\n  to   ${to}\n`;
  }).join("");
}
