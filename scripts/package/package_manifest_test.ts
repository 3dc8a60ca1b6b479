import assert from "node:assert/strict";
import { runtimeOptions } from "../compile/compile_binary.ts";
import { npmPackages } from "../release/npm_packages.ts";
import { repositoryRoot } from "../repository_files.ts";
import { packagedDeno, packageManifest } from "./package_manifest.ts";

Deno.test("packageManifest() returns the text of package.json", async () => {
  assert.equal(
    await Deno.readTextFile(`${repositoryRoot}package.json`),
    packageManifest(await npmPackages()),
    "package.json is out of date; run: deno run -P=release scripts/package/write_manifest.ts",
  );
});

Deno.test("packageManifest() pins the newest of several versions, and no native parts", () => {
  const { peerDependencies } = JSON.parse(packageManifest([
    { name: "tslib", version: "2.10.0" },
    { name: "tslib", version: "2.9.1" },
    { name: "cpu-features", version: "0.0.10" },
  ]));
  assert.deepEqual(peerDependencies, { deno: packagedDeno, tslib: "2.10.0" });
});

Deno.test("the command of the npm package has the permissions and options of the binary", async () => {
  const script = await Deno.readTextFile(`${repositoryRoot}scripts/package/hakube`);
  const options = /exec "\$deno" run ([^"]+)"/.exec(script)?.[1]?.match(/-\S+/g) ?? [];
  const loading = /^--(quiet|no-config|no-lock|no-remote|node-modules-dir=manual)$/;
  // Unlike the binary, it can keep its compiled code in a private directory.
  assert.deepEqual(
    ["--no-code-cache", ...options.filter((option) => !loading.test(option))],
    runtimeOptions,
  );
});
