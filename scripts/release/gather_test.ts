import assert from "node:assert/strict";
import { forRepository } from "./gather.ts";

Deno.test("the install script of a release downloads from its own repository", async () => {
  const script = await Deno.readTextFile(new URL("../install.sh", import.meta.url));
  assert.match(
    forRepository(script, "team/tool"),
    /^default_releases=https:\/\/github\.com\/team\/tool\/releases$/m,
  );
  assert.throws(() => forRepository(script, "team/$(id)"), /not a repository/);
});

Deno.test("forRepository() fails if it cannot fill in the address", () => {
  const script = "default_releases=https://example.invalid/releases\n";
  assert.throws(() => forRepository(script, "team/tool"), /no line with an empty default_releases/);
});
