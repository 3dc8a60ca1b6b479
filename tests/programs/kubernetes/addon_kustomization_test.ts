// needs: kubectl
import assert from "node:assert/strict";
import { dirname, join } from "node:path";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { exitCodes } from "../../../src/errors.ts";
import { readManifestDirectories } from "../../../src/workspace/inputs/manifest_directories.ts";
import { runInProcess } from "../../support/fakes/cli_context.ts";
import { runLabProgram } from "../../support/lab_program.ts";

/** hakube accepts a kustomization if kubectl builds it, and copies all that kubectl needs for that. */

type Texts = Readonly<Record<string, string>>;

const map = (name: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: { name: ${name} }\ndata: { domain: unset }\n`;
const local = 'annotations: { config.kubernetes.io/local-config: "true" }';
const site = `kind: Site\nmetadata: { name: site, ${local} }\ndomain: shop.example\n`;
const withSecond = (text: string, more = ""): Texts => ({
  "kustomization.yaml": `resources: [a.yaml, b.yaml]\n${more}`,
  "b.yaml": text,
});
const replacement = `replacements:
  - source: { kind: Site, fieldPath: domain }
    targets: [{ select: { kind: ConfigMap }, fieldPaths: [data.domain] }]`;

/** Each directory also has `a.yaml`. */
const rows: Readonly<Record<string, readonly ["builds" | "warns" | "fails", Texts]>> = {
  "local-config without apiVersion": ["builds", withSecond(site, replacement)],
  "local-config in the group of kustomize": [
    "builds",
    withSecond(`apiVersion: kustomize.config.k8s.io/v1beta1\n${site}`, replacement),
  ],
  "local-config in a list": [
    "builds",
    withSecond(`kind: List\nitems: [{ kind: Site, metadata: { name: site, ${local} } }]`),
  ],
  "an apiVersion that a patch adds": [
    "warns",
    withSecond(
      "kind: Service\nmetadata: { name: b }",
      `patches: [{ target: { kind: Service }, patch: '[{ "op": "add", "path": "/apiVersion", "value": "v1" }]' }]`,
    ),
  ],
  "an empty document": ["builds", withSecond(`{}\n---\n${map("b")}`)],
  "a list without items": ["warns", withSecond("apiVersion: v1\nkind: List")],
  "items that are no objects": ["warns", withSecond(`${map("b")}items: [1]`)],
  "the end of a document": ["warns", withSecond(`${map("b")}...\n${map("c")}`)],
  "keys with capitals": ["builds", {
    "kustomization.yaml": "Resources: [a.yaml]\nConfigMapGenerator: [{ name: b, Files: [b.txt] }]",
    "b.txt": "b",
  }],
  "a repeated key": ["builds", {
    "kustomization.yaml": "resources: [gone.yaml]\nresources: [a.yaml]",
  }],
  "a second document": ["builds", {
    "kustomization.yaml": "resources: [a.yaml]\n---\nresources: [gone.yaml]",
  }],
  "files with names like repositories": ["builds", {
    "kustomization.yaml": "resources: [shop@v1/b.yaml, github.com/shop/shop/c.yaml]",
    "shop@v1/b.yaml": map("b"),
    "github.com/shop/shop/c.yaml": map("c"),
  }],
  "an empty configuration of a transformer": ["builds", {
    "kustomization.yaml": "resources: [a.yaml]\ntransformers: [t.yaml]",
    "t.yaml": "{}",
  }],
  "no kind": ["fails", withSecond(`apiVersion: v1\nmetadata: { name: b, ${local} }`)],
  "no name": ["fails", withSecond(`kind: Site\nmetadata: { ${local} }`)],
  "a kustomization as a resource": ["fails", withSecond("kind: Kustomization\nresources: []")],
  "broken YAML": ["fails", withSecond("kind: [")],
};

async function write(directory: string, files: Iterable<[string, Uint8Array]>): Promise<void> {
  for (const [name, bytes] of files) {
    await Deno.mkdir(dirname(join(directory, name)), { recursive: true });
    await Deno.writeFile(join(directory, name), bytes);
  }
}

for (const [title, [verdict, texts]] of Object.entries(rows)) {
  Deno.test(`hakube and kubectl agree on a kustomization with ${title}`, async () => {
    const top = await Deno.makeTempDir();
    try {
      const definition =
        "masters: [10.20.0.10, 10.20.0.11, 10.20.0.12]\nworkers: [10.20.0.20]\naddons: [{ name: shop, manifest: ./shop }]";
      await write(
        `${top}/shop`,
        Object.entries({ "a.yaml": map("a"), "../cluster.yaml": definition, ...texts })
          .map(([name, text]) => [name, new TextEncoder().encode(text)]),
      );
      const { code, stderr } = await runInProcess(["validate", `${top}/cluster.yaml`], {
        files: denoFiles,
      });
      assert.equal(code, verdict === "fails" ? exitCodes.definition : 0, stderr);
      assert.equal(stderr.includes("warning:"), verdict === "warns", stderr);
      const copied = (await readManifestDirectories(["shop"], top, denoFiles)).get("shop");
      await write(`${top}/copy`, copied?.content?.files ?? []);
      const built = await runLabProgram("kubectl", ["kustomize", `${top}/copy`]);
      assert.equal(built.code === 0, verdict !== "fails", built.stderr);
    } finally {
      await Deno.remove(top, { recursive: true });
    }
  });
}
