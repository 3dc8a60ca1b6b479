import assert from "node:assert/strict";
import { ProgramFiles } from "../support/fakes/cli_context.ts";
import { Workstation } from "../support/in_process/workstation.ts";

/** Files as Windows PowerShell, old editors and other systems write them. */

const text = [
  "{",
  "  // Büro Göteborg",
  '  "masterLoadBalancerAddress": "10.20.0.9",',
  '  "masters": ["10.20.0.10", "10.20.0.11", "10.20.0.12"],',
  '  "hooks": { "preinstall": "./hook.sh" }',
  "}",
  "",
].join("\n");

function utf16(content: string, isBigEndian: boolean): Uint8Array {
  const units = new DataView(new ArrayBuffer(2 * content.length + 2));
  for (const [index, character] of ["\ufeff", ...content].entries()) {
    units.setUint16(2 * index, character.charCodeAt(0), !isBigEndian);
  }
  return new Uint8Array(units.buffer);
}

/** bash does not accept CR LF, so only the definition has it. */
const windowsText = text.replaceAll("\n", "\r\n");

const utf8 = (content: string): Uint8Array => new TextEncoder().encode(content);

const encodings: Readonly<Record<string, (content: string) => Uint8Array>> = {
  "UTF-16 of Windows PowerShell": (content) => utf16(content, false),
  "UTF-16, big-endian": (content) => utf16(content, true),
  "UTF-8 with a byte order mark": (content) => utf8(`\ufeff${content}`),
  "Latin-1": (content) => Uint8Array.from(content, (character) => character.charCodeAt(0)),
};

for (const [name, encode] of Object.entries(encodings)) {
  Deno.test(`render reads a definition and a hook in ${name}`, async () => {
    const files = new ProgramFiles();
    files.files.set("/site/cluster.json", { bytes: encode(windowsText), mode: 0o644 });
    files.files.set("/site/hook.sh", { bytes: encode("echo prepared\n"), mode: 0o644 });
    const args = ["render", "/site/cluster.json", "--assets-dir", "/site/my assets"];
    const { stderr } = await new Workstation({ files }).succeed(...args);
    assert.match(files.text("/site/my assets/scripts/master0.sh"), /^echo prepared$/m);
    assert.match(
      stderr,
      / {2}hakube install \/site\/cluster\.json --assets-dir '\/site\/my assets'\n$/,
    );
  });
}

Deno.test("init reads the output of terraform in UTF-16", async () => {
  const files = new ProgramFiles();
  files.directories.set("/site", 0o755);
  const outputs = JSON.stringify({ masters: { value: ["10.20.0.10"] } });
  files.files.set("/site/outputs.json", { bytes: utf16(outputs, false), mode: 0o644 });
  const args = ["init", "--yes", "--terraform", "/site/outputs.json", "/site/cluster.json"];
  await new Workstation({ files }).succeed(...args);
  assert.match(files.text("/site/cluster.json"), /"privateIP": "10\.20\.0\.10"/);
});
