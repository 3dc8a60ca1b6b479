import assert from "node:assert/strict";
import { definitionPage } from "../../src/cli/reference/pages/definition_page.ts";
import { exitCodesPage } from "../../src/cli/reference/pages/exit_codes_page.ts";
import { listKeys } from "../../src/definition/keys/list_keys.ts";
import { exitCodes } from "../../src/errors.ts";
import { releaseCatalog } from "../../src/plan/release_catalog.ts";
import { commandsReference } from "./commands_reference.ts";
import { markdownPage, table } from "./markdown.ts";

Deno.test("commandsReference() contains the help and an example of every command", () => {
  const page = commandsReference();
  for (const name of ["install", "kubeconfig", "render", "ssh", "validate", "version"]) {
    assert.match(page, new RegExp(`\n## hakube ${name}\n\n\`\`\`text\nUsage: hakube ${name} `));
  }
  const helps = page.split("```text").length - 1;
  assert.equal(page.split("Example:").length - 1, helps);
});

Deno.test("commandsReference() describes a shared option once, and names it where it applies", () => {
  const page = commandsReference();
  const section = (name: string) => page.split(`\n## hakube ${name}\n`)[1]?.split("\n## ")[0] ?? "";
  for (const text of ["trust unknown host keys without asking", "print errors only"]) {
    assert.equal(page.split(text).length - 1, 1, text);
  }
  assert.match(section("install"), /^Shared options: .*`--accept-new-host-keys`/m);
  assert.match(section("install"), /^ {2}--open-firewall /m);
  assert.doesNotMatch(section("validate"), /--accept-new-host-keys|options:\n\n/);
  // The same name as a global option, with another meaning.
  assert.match(section("kubeconfig"), /^ {2}-o, --output <file> /m);
});

Deno.test("definitionPage() shows types, defaults and required keys", () => {
  const page = markdownPage(definitionPage());
  assert.match(
    page,
    /\| `sshPort` \| [^|]+ \| a whole number from 1 to 65535 \| [^|]+ then `22` \|/,
  );
  assert.match(page, /\| `privateIP` \| [^|]+ \| [^|]+ \| \*\*required\*\* \|/);
});

Deno.test("definitionPage() has one row for every key, and lists the keys that cannot change", () => {
  const [tables = "", fixed = ""] = markdownPage(definitionPage()).split("## What cannot change");
  const rows = [...tables.matchAll(/^\| `([^`]+)`/gm)].map(([, path]) => path);
  const paths = listKeys(releaseCatalog).filter(({ path }) => !path.startsWith("workers[]"))
    .map(({ path }) => path.replace("masters[].", ""));
  assert.deepEqual(rows.toSorted(), paths.toSorted());
  assert.match(tables, /\| a list; each entry is an IP address or a DNS name \| none \|/);
  assert.match(fixed, /^- `serviceCIDR`$[^]*^- `encryptionAtRest`, after [^]*^- `taints`$/m);
  assert.doesNotMatch(fixed, /`audit`|`labels`/);
});

Deno.test("exitCodesPage() contains every code", () => {
  const page = markdownPage(exitCodesPage());
  for (const code of [0, 1, ...Object.values(exitCodes)]) {
    assert.match(page, new RegExp(`\n\\| ${code} \\|`));
  }
});

Deno.test("table() escapes bars in cells", () => {
  assert.equal(table(["a"], [["b|c"]]), "| a |\n| --- |\n| b\\|c |");
});
