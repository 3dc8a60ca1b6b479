import assert from "node:assert/strict";
import { repositoryRoot } from "../repository_files.ts";
import { type LicensedPackage, licensesText } from "./licenses_text.ts";
import { licensedPackages } from "./licensed_packages.ts";
import type { NpmPackage } from "./npm_packages.ts";
import { packageLicense } from "./package_license.ts";

Deno.test("licenses/packages.txt is up to date", async () => {
  const written = await Deno.readTextFile(`${repositoryRoot}licenses/packages.txt`);
  assert.equal(
    written,
    licensesText(await licensedPackages()),
    "run: deno run -P=release scripts/release/write_licenses.ts",
  );
});

Deno.test("every package has a license that allows distribution in a binary", async () => {
  const allowed = ["0BSD", "Apache-2.0", "BSD-3-Clause", "ISC", "MIT", "Unlicense"];
  const others = (await licensedPackages()).filter(({ expression }) =>
    !allowed.includes(expression)
  );
  assert.deepEqual(others.map(({ id, expression }) => `${id}: ${expression}`), []);
});

/** Reads the license of a package that contains these files. */
async function licenseOf(
  files: Readonly<Record<string, string>>,
): ReturnType<typeof packageLicense> {
  const directory = await Deno.makeTempDir({ prefix: "hakube-license-" });
  try {
    for (const [name, text] of Object.entries(files)) {
      await Deno.writeTextFile(`${directory}/${name}`, text);
    }
    return await packageLicense({ ...pack("example"), directory });
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

function pack(name: string): NpmPackage {
  return { id: `${name}@1.0.0`, name, version: "1.0.0", dependencies: [], directory: "/none" };
}

Deno.test("packageLicense() reads current and old package formats", async () => {
  const read = await licenseOf({
    "package.json": '{"license":"MIT","author":{"name":"Ada"}}',
    "LICENSE.md": "text \r\n",
    "NOTICE": "notice",
    "licensed.js": "no license",
  });
  assert.deepEqual(read, { expression: "MIT", author: "Ada", texts: ["text\n", "notice\n"] });
  const old = await licenseOf({ "package.json": '{"licenses":[{"type":"MIT"},{"type":"ISC"}]}' });
  assert.deepEqual(old, { expression: "MIT OR ISC", author: undefined, texts: [] });
  await assert.rejects(licenseOf({ "package.json": "{}" }), /example@1\.0\.0 has no license/);
});

Deno.test("licensesText() contains each text once, and lists packages without a text", () => {
  const licensed = (name: string, texts: readonly string[]): LicensedPackage => ({
    ...pack(name),
    expression: "MIT",
    author: "Ada",
    texts,
  });
  const text = licensesText([
    licensed("a", ["same\n"]),
    licensed("b", ["same\n"]),
    licensed("c", []),
  ]);
  assert.match(text, / {2}a 1\.0\.0: MIT\n {2}b 1\.0\.0: MIT\n {2}c 1\.0\.0: MIT\n/);
  assert.match(text, /={80}\na 1\.0\.0\nb 1\.0\.0\n\nsame\n/);
  assert.equal(text.split("same").length, 2);
  assert.match(
    text,
    /={80}\nc 1\.0\.0\n\nThe package contains no license text\. License: MIT\. Author: Ada\.\n$/,
  );
});
