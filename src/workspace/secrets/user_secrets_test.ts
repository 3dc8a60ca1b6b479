import assert from "node:assert/strict";
import { MemoryFiles } from "../../../tests/support/fakes/memory_files.ts";
import { resolvedDefinition } from "../../../tests/support/samples/resolved_definition.ts";
import { UsageError } from "../../errors.ts";
import type { Credentials } from "../../spec/site/mirror_access.ts";
import { parseLoginFile } from "./login_file.ts";
import { readUserSecrets } from "./user_secrets.ts";
import type { CliContext } from "../../cli/cli_context.ts";

const parseCredentials = (text: string, name: string) =>
  parseLoginFile(text, `credentialsFile "${name}"`, { urls: [], isPlain: true }) as Credentials;

Deno.test("parseLoginFile() accepts a password with colons", () => {
  assert.deepEqual(parseCredentials("ann:a:b#\"'", "f"), { user: "ann", password: "a:b#\"'" });
});

Deno.test("parseLoginFile() rejects what apt cannot handle, without showing it", () => {
  for (const text of ["ann", ":x", "ann:", "ann:pass word", "ann:pässword", "a b:c"]) {
    assert.throws(
      () => parseCredentials(text, "./login"),
      (error) => error instanceof UsageError && !error.message.includes(text),
      text,
    );
  }
});

const { hooks } = resolvedDefinition();

async function read(
  text: string,
  { reference = "./cloud.conf", mode = 0o600, path = "/site/cluster.json" } = {},
): Promise<string | undefined> {
  const files = new MemoryFiles();
  await files.makeDirectory("/site", 0o700);
  await files.writeAtomically("/site/cloud.conf", new TextEncoder().encode(text), mode);
  const definition = resolvedDefinition({ hooks: { ...hooks, cloudProviderConfig: reference } });
  return new TextDecoder().decode(
    (await readUserSecrets(definition, path, contextOf(files))).cloudConfig,
  );
}

function contextOf(files: MemoryFiles): CliContext {
  return { ports: { files }, environment: () => "/site" } as unknown as CliContext;
}

Deno.test("readUserSecrets() finds the cloud configuration next to the definition or in the home directory", async () => {
  assert.equal(await read("[Global]\n"), "[Global]\n");
  assert.equal(await read("x", { reference: "~/cloud.conf", path: "elsewhere.json" }), "x");
});

Deno.test("readUserSecrets() has no cloud configuration if the definition names no file", async () => {
  const secrets = await readUserSecrets(resolvedDefinition(), "-", contextOf(new MemoryFiles()));
  assert.equal(secrets.cloudConfig, undefined);
});

Deno.test("readUserSecrets() rejects invalid files, and files that other users can read", async () => {
  const refused = async (reading: Promise<unknown>, message: RegExp): Promise<void> => {
    await assert.rejects(reading, (error) => {
      assert.ok(error instanceof UsageError, String(error));
      assert.match(error.message, message);
      return true;
    });
  };
  for (const mode of [0o640, 0o604]) await refused(read("secret", { mode }), /by other users/);
  await refused(read("x", { reference: "./gone" }), /does not exist/);
  await refused(read("x", { reference: "../site/" }), /is not a regular file/);
  await refused(read(""), /is empty/);
  await refused(read("x".repeat(600 * 1024)), /is larger than/);
});
