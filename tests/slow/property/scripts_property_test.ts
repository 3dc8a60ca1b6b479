import assert from "node:assert/strict";
import { clusterSpec } from "../../../src/spec/cluster_spec.ts";
import type { NodeSpec } from "../../../src/spec/spec.ts";
import { resolvedDefinition } from "../../support/samples/resolved_definition.ts";
import { parseScriptFiles, type ScriptFiles } from "../../support/property/bash.ts";
import { fc } from "../../support/property/fast_check.ts";
import { hostileText } from "../../support/property/hostile_texts.ts";
import { createSpec, renderScripts } from "../../support/property/rendered_definition.ts";
import {
  validDefinitions,
  type WrittenDefinition,
} from "../../support/property/valid_definitions.ts";

/** Reverses the order of the keys in every object. */
function reverseKeys(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(reverseKeys);
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).map(([key, item]) => [key, reverseKeys(item)]);
  return Object.fromEntries(entries.reverse());
}

/** The files that a boot script lists. */
function plannedFiles({ files }: NodeSpec): ScriptFiles {
  return Object.fromEntries(files.map(({ path, mode, content }) => [path, { mode, content }]));
}

Deno.test("a valid definition always renders the same bytes, independent of the order of its keys", async () => {
  await fc.assert(
    fc.property(validDefinitions, (written) => {
      const scripts = [...renderScripts(createSpec(written))];
      const again = renderScripts(createSpec(written));
      const reordered = renderScripts(createSpec(reverseKeys(written) as WrittenDefinition));
      for (const [nodeName, script] of scripts) {
        assert.equal(again.get(nodeName), script);
        assert.equal(reordered.get(nodeName), script);
      }
    }),
    { numRuns: 50 },
  );
});

Deno.test("scripts of any valid definition are valid bash, and write exactly the planned files", async () => {
  const property = fc.property(validDefinitions, async (written) => {
    const spec = createSpec(written);
    const scripts = renderScripts(spec);
    const worker = spec.nodes.find(({ node }) => node.role === "worker");
    for (const node of [spec.nodes[0], worker]) {
      if (node === undefined) continue;
      const script = scripts.get(node.node.nodeName) ?? "";
      assert.deepEqual(await parseScriptFiles(script), plannedFiles(node));
    }
  });
  await fc.assert(property, { numRuns: 50 });
});

Deno.test("a boot script writes planned files unchanged, whatever they contain", async () => {
  const spec = clusterSpec(resolvedDefinition());
  const contents = fc.array(hostileText, { minLength: 5, maxLength: 5 });
  const property = fc.property(contents, async (texts) => {
    const nodes = spec.nodes.slice(0, 1).map((node) => ({
      ...node,
      files: node.files.map((file, index) => ({ ...file, content: `${texts[index % 5]}\n` })),
    }));
    const [node] = nodes;
    assert.ok(node !== undefined);
    const script = renderScripts({ ...spec, nodes }).get(node.node.nodeName) ?? "";
    assert.deepEqual(await parseScriptFiles(script), plannedFiles(node));
  });
  await fc.assert(property, { numRuns: 50 });
});

Deno.test("kubeadm installs kube-proxy unless the definition says otherwise", () => {
  const installsKubeProxy = (kubeadm: object) => {
    const definition = { masters: ["192.0.2.1"], hooks: { networkProvider: "none" }, kubeadm };
    const [script = ""] = renderScripts(createSpec(definition)).values();
    return /^uses_kube_proxy=yes$/m.test(script);
  };
  assert.ok(installsKubeProxy({}));
  const skipPhases = ["addon/kube-proxy"];
  assert.ok(!installsKubeProxy({ initConfiguration: { skipPhases } }));
  assert.ok(!installsKubeProxy({ clusterConfiguration: { proxy: { disabled: true } } }));
});
