import assert from "node:assert/strict";
import { brokenRules } from "../../../tests/support/in_process/definition_problems.ts";
import type { DefinitionDeps } from "../definition_deps.ts";

const download = { url: "https://charts.example/web-1.0.0.tgz", sha256: "ab".repeat(32) };
const web = { name: "web", chart: download };
const configMap = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "one" } };
const rules = (addon: object, deps: Partial<DefinitionDeps> = {}): string =>
  brokenRules({ addons: [addon], helmVersion: 4 }, deps).join().replaceAll("/addons/0", "");

Deno.test("an add-on has one source, and only a chart has values", () => {
  assert.equal(rules({ ...web, values: { a: null }, timeout: "1h30m", once: true }), "");
  assert.equal(rules({ name: "web", manifest: [configMap] }), "");
  assert.equal(rules({ name: "web" }), "addon-source ");
  assert.equal(rules({ ...web, manifest: download }), "addon-source ");
  assert.equal(
    rules({ name: "w", manifest: download, values: {} }),
    "values-without-chart /values",
  );
  assert.equal(rules({ ...web, chart: { url: download.url } }), "missing-key /chart/sha256");
  assert.equal(rules({ name: "w", manifest: [] }), "addon-object /manifest");
  assert.equal(
    rules({ name: "w", manifest: [configMap, { kind: "X" }] }),
    "addon-object /manifest/1",
  );
  assert.equal(rules({ ...web, timeout: "3h" }), "out-of-range /timeout");
});

Deno.test("names of add-ons are unique, also in mirrors.manifests", () => {
  assert.deepEqual(brokenRules({ addons: [web, web] }), ["duplicate-addon /addons/1/name"]);
  assert.equal(rules({ ...web, name: "flannel" }), "addon-is-network /name");
  assert.equal(rules({ ...web, name: "a".repeat(54) }), "addon-name /name");
  const mirrors = { manifests: { web: download.url } };
  assert.deepEqual(brokenRules({ addons: [web], mirrors }), []);
  assert.deepEqual(brokenRules({ addons: [{ name: "web", manifest: [configMap] }], mirrors }), [
    "unknown-manifest /mirrors/manifests/web",
  ]);
});

Deno.test("local charts and manifests are checked", () => {
  const manifest = (text: string | undefined) =>
    rules({ name: "web", manifest: "./web.yaml" }, { fileText: () => text });
  const start = (kind: string) => `apiVersion: v1\nkind: ${kind}\nmetadata: { name: a }\n`;
  assert.equal(manifest(`${start("Secret")}---\n${start("ConfigMap")}data:\n  a: b\n`), "");
  for (const text of [undefined, "\n", "\0", "<html>404", "kind: Kustomization\n"]) {
    assert.equal(manifest(text), "addon-file /manifest");
  }
  const map = start("ConfigMap");
  assert.equal(manifest(`${map}---\n${map}`), "");
  assert.equal(
    manifest(`${map}---\n${map}data: { a: b }\n`),
    "addon-repeated-object /manifest",
  );
  const chart = (path: string, ...bytes: number[]) =>
    rules({ name: "web", chart: "./web" }, {
      localChart: () => ({ files: new Map([[path, new Uint8Array(bytes)]]) }),
    });
  assert.deepEqual([chart("Chart.yaml"), chart("", 0x1f, 0x8b)], ["", ""]);
  for (const path of ["values.yaml", ""]) assert.equal(chart(path), "addon-file /chart");
  assert.equal(rules({ name: "web", chart: "./none" }), "addon-file /chart");
});
