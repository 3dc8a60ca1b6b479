import assert from "node:assert/strict";
import { textProblems } from "../../../tests/support/in_process/definition_problems.ts";
import { definitionDeps } from "../../../tests/support/samples/definition_deps.ts";
import { bundledHooks } from "../../assets/templates.ts";
import { knownNetworks } from "../../spec/network/network_providers.ts";

const chart = `{ url: "https://charts.example/a.tgz", sha256: ${"a".repeat(64)} }`;
const withValue = (value: string): string =>
  `addons: [{ name: a, chart: ${chart}, values: { list: [{ enabled: ${value} }] } }]`;

function said(keys: string, changesSettings = true): string[] {
  const text = `masters: [10.0.0.1, 10.0.0.2, 10.0.0.3]\nworkers: [10.0.0.4]\n${keys}\n`;
  return textProblems(
    text,
    definitionDeps({ changesSettings, bundledHooks, networks: knownNetworks }),
    "cluster.yaml",
  )
    .filter(({ rule }) => !rule.startsWith("network-"))
    .map(({ severity, hint }) => `${severity}: ${hint}`);
}

Deno.test("checkUnquotedTexts() refuses what Helm would read as a boolean or a number", () => {
  const meanings = Object.entries({
    "false": "no No NO nO n N off Off OFF fAlse",
    "true": "yes Yes YES y Y on On ON",
    "1000": "1_000 +1_000",
    "1000.5": "1_000.5",
    "5": "0b101",
    "31": "0X1F",
    "-31": "-0x1F",
    "420": "0_644",
  });
  for (const [meant, texts] of meanings) {
    for (const text of texts.split(" ")) {
      const hint = `write ${meant}, or "${text}" in quotes`;
      assert.deepEqual(said(withValue(text)), [`error: ${hint}`]);
      assert.deepEqual(said(withValue(text), false), [`warning: ${hint}`]);
      assert.deepEqual(said(withValue(`"${text}"`)), []);
    }
  }
  assert.match(said(withValue("0644")).join(), /^error: .* mode of a file, it is 420/);
});

Deno.test("checkUnquotedTexts() accepts what both kinds of YAML read alike", () => {
  const texts = ["false", "none", "1.2.3", "100m", "12:30", "2026-01-01", "1e3", "!!str no", "~"];
  for (const text of texts) assert.deepEqual(said(withValue(text)), [], text);
});

Deno.test("checkUnquotedTexts() looks into objects, aliases and the pod network, but not into variables", () => {
  const places = [
    "addons: [{ name: a, manifest: [{ apiVersion: v1, kind: Pod, metadata: { name: a }, spec: { hostPID: no } }] }]",
    `x-shared: &shared { enabled: no }\n${withValue("{ <<: *shared }")}`,
    "podNetwork: { provider: cilium, values: { hubble: { enabled: no } } }",
  ];
  for (const keys of places) assert.match(said(keys).join(), /^error: write false/, keys);
  assert.deepEqual(
    said("podNetwork: { provider: calico, values: { FELIX_BPFLOGLEVEL: Off } }"),
    [],
  );
});
