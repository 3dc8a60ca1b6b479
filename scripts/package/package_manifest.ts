import { hakubeVersion } from "../../src/version.ts";
import type { NpmPackage } from "../release/npm_packages.ts";

/** The Deno that runs the npm package. It must also be published as a crate, because the list of licenses is made from that. */
export const packagedDeno = "2.9.6";

/** Optional native parts of ssh2. If package.json named them, the installation would need a C++ compiler. */
const nativeParts = ["buildcheck", "cpu-features", "nan"];

/**
 * Returns the text of package.json. docs/development/releases.md says why it has no scripts, and only peer dependencies.
 * @param packages all packages of the program, with the versions of deno.lock
 */
export function packageManifest(packages: readonly Pick<NpmPackage, "name" | "version">[]): string {
  // A name can appear only once. The newest version comes last, so it stays.
  const pins = [...packages, { name: "deno", version: packagedDeno }]
    .filter(({ name }) => !nativeParts.includes(name))
    .map(({ name, version }) => [name, version] as const)
    .sort((one, other) => one.join(" ").localeCompare(other.join(" "), "en", { numeric: true }));
  const manifest = {
    name: "hakube",
    version: hakubeVersion,
    description: "Install highly available Kubernetes clusters on your own machines over SSH",
    license: "Apache-2.0",
    private: true,
    type: "module",
    engines: { node: ">=26" },
    os: ["linux", "darwin"],
    bin: { hakube: "scripts/package/hakube" },
    files: [
      "main.ts",
      "src",
      "!src/**/*_test.ts",
      "templates",
      "licenses",
      "scripts/package/*.js",
    ],
    peerDependencies: Object.fromEntries(pins),
  };
  return `${JSON.stringify(manifest, undefined, 2)}\n`;
}
