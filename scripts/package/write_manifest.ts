import { npmPackages } from "../release/npm_packages.ts";
import { repositoryRoot } from "../repository_files.ts";
import { packageManifest } from "./package_manifest.ts";

/** Updates `package.json`. `package_manifest_test.ts` checks that it is up to date. */
if (import.meta.main) {
  await Deno.writeTextFile(`${repositoryRoot}package.json`, packageManifest(await npmPackages()));
}
