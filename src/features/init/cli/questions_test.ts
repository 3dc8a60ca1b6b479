import assert from "node:assert/strict";
import type { Choice } from "../../../ports.ts";
import { defaultKubernetes } from "../../../catalog/kubernetes.ts";
import { knownNetworks } from "../../../spec/network/network_providers.ts";
import { type InitOption, questions, suggestClusterName } from "./questions.ts";

function choicesOf(wanted: InitOption, today: string): readonly Choice<string>[] {
  return questions.find(({ option }) => option === wanted)?.choices?.({ today }) ?? [];
}

Deno.test("the question about the version starts with the default, and marks the end of life", () => {
  const nameOn = (today: string): string | undefined =>
    choicesOf("kubernetesVersion", today).find(({ value }) => value.startsWith("1.34."))?.name;
  assert.match(nameOn("2026-10-27") ?? "", /^1\.34\.\d+$/);
  assert.match(nameOn("2026-10-28") ?? "", /: end of life, no security fixes since 2026-10-27$/);
  assert.equal(choicesOf("kubernetesVersion", "2026-10-28")[0]?.value, defaultKubernetes);
});

Deno.test("init says which pod networks hakube has not been tested with", () => {
  const choices = choicesOf("network", "2026-01-01");
  assert.ok(choices.length > 2);
  for (const { value, name } of choices) {
    const isUntested = knownNetworks[value]?.isTested === false;
    assert.equal(name.includes("not tested"), isUntested, name);
  }
});

Deno.test("suggestClusterName() returns a valid name from the file or its directory", () => {
  const paths = {
    "/srv/prod/cluster.yaml": "prod",
    "/srv/clusters/staging.json": "staging",
    "/home/me/Köln Süd (2)/cluster.json": "koln-sud-2",
    "/srv/lab.example.com/cluster.json": "lab-example-com",
    [`/srv/${"a-".repeat(40)}/cluster.json`]: "a-".repeat(31) + "a",
    "/cluster.json": undefined,
    "/srv/кластер/cluster.json": undefined,
  };
  for (const [path, name] of Object.entries(paths)) assert.equal(suggestClusterName(path), name);
});
