import assert from "node:assert/strict";
import { dirname } from "node:path";
import { presetPins, presetVersion } from "../../../../src/catalog/presets.ts";
import type { PullRequest } from "./pull_requests.ts";
import { findPullRequests, runRenovate } from "./run_renovate.ts";
import { titles, type UpdateCase, updateCases } from "./update_cases.ts";
import { serveVersions } from "./version_server.ts";

const shippedPath = `${import.meta.dirname}/../../../../docs/renovate.json`;
const shipped = JSON.parse(await Deno.readTextFile(shippedPath));
const warningLevel = 40;

Deno.test("renovate.json has the same queries for YAML and JSON", () => {
  const [yaml, json] = shipped.customManagers;
  assert.deepEqual(yaml.matchStrings, json.matchStrings);
});

Deno.test("Renovate's validator accepts renovate.json, but not with a broken query", () =>
  withRepository([], async (home) => {
    const validate = (path: string) =>
      runRenovate(home, "config-validator", "--strict", "--no-global", path);
    await validate(shippedPath);
    const customManagers = [{ ...shipped.customManagers[0], matchStrings: ["addons.{"] }];
    await Deno.writeTextFile(`${home}/broken.json`, JSON.stringify({ customManagers }));
    await assert.rejects(validate(`${home}/broken.json`), /JSONata/);
  }));

Deno.test("a local run of Renovate finds the new versions without a warning", () =>
  withRepository([], async (home) => {
    const log = await runRenovate(home, "renovate", "--report-type=logging");
    const lines = log.trim().split("\n").map((line) => JSON.parse(line));
    assert.deepEqual(lines.filter(({ level }) => level >= warningLevel), []);
    const files: { deps: { updates: { newValue: string }[] }[] }[] = lines.find(({ report }) =>
      report
    ).report.repositories.local.packageFiles.jsonata;
    const updates = files.flatMap(({ deps }) => deps).flatMap(({ updates }) => updates);
    assert.deepEqual(
      new Set(updates.map(({ newValue }) => newValue)),
      new Set(["1.35.4", "1.36.8", "1.37.3", "1.10.0", "v1.5.0", "1.6.0", "1.7.0"]),
    );
  }));

// Many people use config:best-practices, which adds digests to everything that comes from a registry.
for (const presets of [[], ["config:best-practices"]]) {
  Deno.test(`Renovate makes the right edits with ${presets[0] ?? "no preset"}`, (test) =>
    withRepository(presets, async (home, cases) => {
      const pullRequests = await findPullRequests(home);
      for (const { path, updates } of cases) {
        await test.step(path, () => {
          const edits = pullRequests.filter(({ files }) => path in files).map((
            { title, files },
          ) => [title, files[path]]);
          assert.deepEqual(Object.fromEntries(edits), updates);
        });
      }
      await test.step("notes say what is left to do", () => assertNotes(pullRequests));
    }));
}

function assertNotes(pullRequests: readonly PullRequest[]): void {
  const titlesWith = (text: string) =>
    new Set(pullRequests.filter(({ notes }) => notes.includes(text)).map(({ title }) => title));
  // The pull request for shop has the note because some definitions have no checksum, or start with it.
  assert.deepEqual(
    titlesWith("`hakube addons pin`"),
    new Set([titles.queue, titles.wiki, titles.shop]),
  );
  assert.deepEqual(titlesWith("cannot skip"), new Set([titles.minor, titles.laterMinor]));
}

async function withRepository(
  presets: readonly string[],
  use: (home: string, cases: readonly UpdateCase[]) => Promise<void>,
): Promise<void> {
  await using server = serveVersions();
  const host = `127.0.0.1:${server.addr.port}`;
  // This is the rule that docs/renovate.md gives for a mirror.
  const mirror = { matchDepTypes: ["hakube-kubernetes"], registryUrls: [`https://${host}/k8s`] };
  const config = { ...shipped, extends: presets, packageRules: [...shipped.packageRules, mirror] };
  const cases = updateCases(host);
  const files = [...cases, { path: "renovate.json", content: JSON.stringify(config) }];
  const home = await Deno.makeTempDir({ prefix: "hakube-renovate-" });
  try {
    for (const { path, content } of files) {
      await Deno.mkdir(dirname(`${home}/repository/${path}`), { recursive: true });
      await Deno.writeTextFile(`${home}/repository/${path}`, content);
    }
    await use(home, cases);
  } finally {
    await Deno.remove(home, { recursive: true });
  }
}

Deno.test("renovate.json finds the project and the version of each preset that is a manifest", () => {
  const patterns: string[] = shipped.customManagers.at(-1).matchStrings;
  for (const { home, file: { url } } of Object.values(presetPins)) {
    const found = patterns.flatMap((pattern) => url.match(pattern)?.slice(1) ?? []);
    assert.deepEqual(found, "github" in home ? [home.github, presetVersion(url)] : []);
  }
});
