import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { temporaryDirectory } from "../../tests/support/temporary_directory.ts";
import { compileBinary } from "./compile_binary.ts";
import { targets } from "./targets.ts";

/** The first bytes of Deno 2.9.6 for each platform. */
const runtimes = {
  "linux-x64": "7f454c4602010100000000000000000003003e00",
  "linux-arm64": "7f454c460201010000000000000000000300b700",
  "macos-x64": "cffaedfe0700000103000000020000001c000000",
  "macos-arm64": "cffaedfe0c000001000000000200000013000000",
};

Deno.test("compile: a binary only gets the name of the platform that its runtime is for", async () => {
  assert.deepEqual(targets.map(({ name }) => name), Object.keys(runtimes));
  for (const target of targets) {
    for (const [platform, header] of Object.entries(runtimes)) {
      await using stage = await temporaryDirectory();
      // `true` stands in for Deno, so the test writes what Deno would.
      const output = `${stage.path}/hakube`;
      await Deno.writeFile(`${output}.new`, Uint8Array.fromHex(header));
      const compiled = compileBinary(stage.path, { deno: "true", program: [], target, output });
      const fits = platform === target.name;
      await (fits ? compiled : assert.rejects(compiled, /the runtime is not for/));
      assert.deepEqual(readdirSync(stage.path), fits ? ["hakube"] : []);
    }
  }
});
