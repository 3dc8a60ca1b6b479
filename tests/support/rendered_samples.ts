import { parse } from "node:path";
import { fileURLToPath } from "node:url";
import { structuredPatch } from "diff";
import { denoFiles } from "../../src/adapters/deno_files.ts";
import { createEd25519KeyFile, extractPublicKey } from "../../src/assets/openssh_key.ts";
import { operationValuesFile, scriptRenderer } from "../../src/assets/render_script.ts";
import { libraryFilesOf, libraryText, readLibrary } from "../../src/assets/scripts/library.ts";
import { readTemplates } from "../../src/assets/templates.ts";
import { clusterSpec } from "../../src/spec/cluster_spec.ts";
import type { ClusterSpec, NodeSpec, SecretSpec } from "../../src/spec/spec.ts";
import { loadDefinition } from "../../src/workspace/load_definition.ts";
import { FixedClock } from "./fakes/fixed_clock.ts";
import { SeededRandom } from "./fakes/seeded_random.ts";

export const samplesDirectory = fileURLToPath(new URL("../../samples", import.meta.url));

/** Contains a folder with golden files for each sample. */
export const goldenDirectory = fileURLToPath(new URL("../cli/golden", import.meta.url)).replace(
  /\/$/,
  "",
);

/** Returns the names of all samples without `.json` or `.yaml`, sorted. */
export async function sampleNames(): Promise<string[]> {
  return (await sampleFiles()).map((file) => parse(file).name).sort();
}

async function sampleFiles(): Promise<string[]> {
  return (await denoFiles.list(samplesDirectory)).filter((name) => /\.(?:json|yaml)$/.test(name));
}

/** The spec of a sample. @throws DefinitionError if the sample is not valid */
export async function sampleSpec(name: string): Promise<ClusterSpec> {
  const file = (await sampleFiles()).find((each) => parse(each).name === name);
  const { definition } = await loadDefinition(
    `${samplesDirectory}/${file}`,
    { files: denoFiles, clock: new FixedClock() },
    () => Promise.reject(new Error("a sample is a file")),
    { allowTwoMasters: false, changesSettings: true },
  );
  return clusterSpec(definition);
}

/** Renders all boot scripts of a spec, by node name. The SSH keys are always the same. */
export async function sampleScripts(spec: ClusterSpec): Promise<Map<string, string>> {
  const renderer = scriptRenderer(spec, await readTemplates(denoFiles));
  return new Map(
    spec.nodes.map((node) => [node.node.nodeName, renderer.bootScript(node, sampleKey(node))]),
  );
}

/** The only sample whose golden files are complete. It has all defaults. */
const completeSample = "minimal";

/**
 * Renders the golden files of a sample. Most are the differences from another file, so that a change of a template
 * shows only once.
 * @returns texts by file name
 */
export async function goldenFiles(sample: string): Promise<Map<string, string>> {
  const own = await renderedFiles(sample);
  const complete = sample === completeSample ? own : await renderedFiles(completeSample);
  return new Map(own.flatMap(({ kind, name, text }, index): [string, string][] => {
    // The second master differs least from the first.
    const base = own.slice(0, index).find((one) => one.kind === kind) ??
      complete.find((one) => one.kind === kind);
    if (base === undefined || base === own[index]) return [[name, text]];
    const from = own.includes(base) ? base.name : `../${completeSample}/${base.name}`;
    return base.text === text
      ? []
      : [[`${name}.diff`, `--- ${from}\n${differences(base.text, text)}`]];
  }));
}

interface RenderedFile {
  /** Files of the same kind are compared. */
  readonly kind: string;
  readonly name: string;
  readonly text: string;
}

/** The scripts and bundle contents of two masters and one worker. Other nodes differ only in names and addresses. */
async function renderedFiles(sample: string): Promise<RenderedFile[]> {
  const spec = await sampleSpec(sample);
  const renderer = scriptRenderer(spec, await readTemplates(denoFiles));
  const masters = spec.nodes.filter(({ node }) => node.role === "master").slice(0, 2);
  const workers = spec.nodes.filter(({ node }) => node.role === "worker").slice(0, 1);
  const operations = renderer.sharedFiles.get(operationValuesFile) ?? "";
  return [
    ...[...masters, ...workers].flatMap((node) => {
      const { nodeName, role } = node.node;
      // With the checksum, every change of the library would change the files of all samples.
      const text = renderer.bootScript(node, sampleKey(node))
        .replace(/^library_sha256=\w{64}$/m, "library_sha256=CHECKSUM");
      return [
        { kind: role, name: `${nodeName}.sh`, text },
        { kind: `${role} bundle`, name: `${nodeName}.bundle.txt`, text: bundleListing(node) },
      ];
    }),
    { kind: "operations", name: "operations.sh", text: operations },
  ];
}

/** The changed lines, without their numbers, which would change with every line above them. */
function differences(before: string, after: string): string {
  const { hunks } = structuredPatch("", "", before, after, undefined, undefined, { context: 0 });
  return hunks.flatMap(({ lines }) => ["@@", ...lines]).map((line) => `${line}\n`).join("");
}

/** The boot script of each node, followed by the parts of the library that it loads. */
export async function completeScripts(spec: ClusterSpec): Promise<Map<string, string>> {
  const library = await readLibrary(denoFiles);
  return new Map([...await sampleScripts(spec)].map(([name, script]) => [
    name,
    script + libraryFilesOf(script).map((part) => libraryText(library, part)).join(""),
  ]));
}

/** Creates an SSH key that is always the same for a node. */
function sampleKey({ node: { nodeName } }: NodeSpec): string {
  const seed = new SeededRandom(nodeName).bytes(32);
  return `${extractPublicKey(createEd25519KeyFile(seed, ""))} hakube sample ${nodeName}`;
}

/** Lists the files in a node's bundle, with their source and destination. */
function bundleListing({ secrets }: NodeSpec): string {
  return secrets.map(({ bundlePath, source, installAs }: SecretSpec) => {
    const from = source.kind === "asset" ? source.path : `secrets (${source.kind})`;
    const to = installAs === undefined
      ? "used from the bundle"
      : `${installAs.path} ${installAs.mode} ${installAs.owner}`;
    return `${bundlePath}\n  from ${from}\n  to   ${to}\n`;
  }).join("");
}
