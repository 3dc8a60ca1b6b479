import assert from "node:assert/strict";
import { audit } from "../../../scripts/audit/audit.ts";
import { repositoryRoot } from "../../../scripts/repository_files.ts";

/** Runs `scripts/audit/audit.ts` with a local registry instead of the public one. */
async function auditWith(
  registry: string,
): Promise<{ readonly code: number; readonly text: string }> {
  const { exitCode, lines } = await audit({ NPM_CONFIG_REGISTRY: registry });
  return { code: exitCode, text: lines.join("\n") };
}

Deno.test("audit() checks every package in the lock file, and fails if one is vulnerable", async () => {
  let requested: Record<string, string[]> = {};
  let answer: object = {};
  const server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen: () => {} },
    async (request) => {
      requested = await request.json();
      return Response.json(answer);
    },
  );
  const registry = `http://127.0.0.1:${server.addr.port}`;
  try {
    const clean = await auditWith(registry);
    assert.equal(clean.code, 0, clean.text);
    const { npm } = JSON.parse(await Deno.readTextFile(`${repositoryRoot}deno.lock`));
    const names = Object.keys(npm).map((id) => id.slice(0, id.indexOf("@", 1)));
    assert.deepEqual(Object.keys(requested).sort(), [...new Set(names)].sort());
    answer = { zod: [advisory("high")] };
    const found = await auditWith(registry);
    assert.equal(found.code, 1, found.text);
    assert.match(found.text, /GHSA-xvch-5gv4-984h/);
    answer = { zod: [advisory("low")] };
    assert.equal((await auditWith(registry)).code, 0);
  } finally {
    await server.shutdown();
  }
  const unreachable = await auditWith(registry);
  assert.equal(unreachable.code, 75, unreachable.text);
  assert.match(unreachable.text, /not audited/);
});

function advisory(severity: string): object {
  return {
    id: 1,
    url: "https://github.com/advisories/GHSA-xvch-5gv4-984h",
    title: "For a test",
    severity,
    vulnerable_versions: "<999",
    cwe: [],
    cvss: { score: 5, vectorString: null },
  };
}
