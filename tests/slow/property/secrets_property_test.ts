import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { webcrypto } from "node:crypto";
import { renderAssets } from "../../../src/assets/render_assets.ts";
import { scriptRenderer } from "../../../src/assets/render_script.ts";
import { FixedClock } from "../../support/fakes/fixed_clock.ts";
import { MemoryFiles } from "../../support/fakes/memory_files.ts";
import { fc } from "../../support/property/fast_check.ts";
import { createSpec, templates } from "../../support/property/rendered_definition.ts";
import {
  validDefinitions,
  type WrittenDefinition,
} from "../../support/property/valid_definitions.ts";

/** Shorter pieces could match by chance. */
const minPieceLength = 16;

const random = {
  bytes: (length: number): Uint8Array => webcrypto.getRandomValues(new Uint8Array(length)),
};

async function renderedFiles(written: WrittenDefinition): Promise<MemoryFiles> {
  const spec = createSpec(written);
  const files = new MemoryFiles();
  await renderAssets(
    spec,
    scriptRenderer(spec, templates),
    "/assets",
    { files, clock: new FixedClock(), random },
    {
      overwriteSecrets: false,
      destroyCluster: undefined,
      overwriteScripts: true,
      prune: false,
    },
  );
  return files;
}

/** All lines of a secret, and its base64 forms at any offset in an encoded text. */
function secretPieces(secret: string): string[] {
  const lines = secret.split("\n").filter((line) => !line.startsWith("-----"));
  const encoded = [secret, ...lines].flatMap((text) =>
    [0, 1, 2].map((before) => {
      const base64 = Buffer.from("\0".repeat(before) + text).toString("base64");
      // The first and last characters depend on the text around the secret.
      return base64.slice(4, -4);
    })
  );
  return [...lines, ...encoded].filter((piece) => piece.length >= minPieceLength);
}

/** Certificates and public keys. Their content is also in the private key's file. */
const publicFile = /\.(pem|crt|pub)$/;

/** Finds pieces of secrets in files that must not contain any, as `PATH: PIECE`. */
function findLeaks(files: MemoryFiles): string[] {
  const all = [...files.files].map(([path, { mode }]) => ({ path, mode, text: files.text(path) }));
  const secrets = all.filter(({ mode }) => mode === 0o600);
  assert.ok(secrets.some(({ path }) => path === "/assets/pki/kubernetes/encryption.key"));
  assert.ok(secrets.filter(({ text }) => text.includes("PRIVATE KEY")).length >= 8);
  const pieces = secrets.flatMap(({ text }) => secretPieces(text));
  return all.filter(({ path, mode }) => mode !== 0o600 && !publicFile.test(path))
    .flatMap(({ path, text }) =>
      pieces.filter((piece) => text.includes(piece)).map((piece) => `${path}: ${piece}`)
    );
}

Deno.test("scripts and the manifest of any valid definition contain no secrets", async () => {
  const property = fc.property(validDefinitions, async (written) => {
    const files = await renderedFiles(written);
    assert.ok([...files.files.keys()].some((path) => path.endsWith(".sh")));
    assert.deepEqual(findLeaks(files), []);
  });
  // The keys are new in each run, so shrinking would not help.
  await fc.assert(property, { numRuns: 20, endOnFailure: true });
});

Deno.test("findLeaks() finds a secret in a script, raw and in base64", async () => {
  const [written] = await fc.sample(validDefinitions, { numRuns: 1 });
  assert.ok(written);
  const files = await renderedFiles(written);
  const script = [...files.files.keys()].find((path) => path.endsWith(".sh")) ?? "";
  const before = files.text(script);
  const key = files.text("/assets/pki/kubernetes/ca.key");
  const secret = files.text("/assets/pki/kubernetes/encryption.key").trim();
  const hidden = Buffer.from(`secret: ${secret}\n`).toString("base64");
  for (
    const leak of [secret, hidden, key.split("\n")[1] ?? "", Buffer.from(key).toString("base64")]
  ) {
    files.edit(script, `${before}# ${leak}\n`);
    assert.notDeepEqual(findLeaks(files), [], leak);
  }
});
