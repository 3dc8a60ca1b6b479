import assert from "node:assert/strict";
import { knownNetworks } from "../../../plan/network/network_providers.ts";
import { questions, suggestClusterName } from "./questions.ts";

Deno.test("init says which pod networks hakube has not been tested with", () => {
  const { choices = [] } = questions.find(({ option }) => option === "network") ?? {};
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
