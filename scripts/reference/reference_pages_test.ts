import assert from "node:assert/strict";
import { definitionPage } from "../../src/cli/reference/pages/definition_page.ts";
import { exitCodesPage } from "../../src/cli/reference/pages/exit_codes_page.ts";
import { listKeys } from "../../src/definition/keys/list_keys.ts";
import { exitCodes } from "../../src/errors.ts";
import { releaseCatalog } from "../../src/spec/release_catalog.ts";
import { commandsReference } from "./commands_reference.ts";
import { jsonReference } from "./json_reference.ts";
import { joinEqualRows, markdownPage, table } from "./markdown.ts";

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
  assert.match(section("install"), /^Shared options: \[all\]/m);
  assert.match(section("status"), /^Shared options: .*`--accept-new-host-keys`/m);
  assert.match(page, /`definition` is the cluster definition, or - for standard input \(default/);
  assert.doesNotMatch(section("status"), /standard input|Arguments:/);
  assert.match(section("adopt"), /^ {2}definition +cluster definition \(default/m);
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

Deno.test("definitionPage() describes every key once, and lists the keys that cannot change", () => {
  const [tables = "", fixed = ""] = markdownPage(definitionPage()).split("## What cannot change");
  const rows = [...tables.matchAll(/^\| `([^|]+)` \|/gm)].flatMap(([, cell = ""]) =>
    cell.split("`, `")
  );
  const paths = listKeys(releaseCatalog).filter(({ path }) => !path.startsWith("workers[]"))
    .map(({ path }) => path.replace("masters[].", ""));
  assert.deepEqual(rows.toSorted(), paths.toSorted());
  assert.match(tables, /\| a list; each entry is an IP address or a DNS name \| none \|/);
  assert.match(fixed, /^- `serviceCIDR`$[^]*^- `encryptionAtRest`, after [^]*^- `privateIP`$/m);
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

Deno.test("joinEqualRows() joins rows at the place of the last one", () => {
  const rows = [["a", "x", "1"], ["b", "x", "2"], ["c", "x", "1"], ["d", "y", "1"]];
  assert.deepEqual(joinEqualRows(rows), [["b", "x", "2"], ["a, c", "x", "1"], ["d", "y", "1"]]);
});

Deno.test("jsonReference() describes shared fields and repeated objects once", () => {
  const page = jsonReference();
  const section = (name: string) => page.split(`\n## ${name}\n`)[1]?.split("\n## ")[0] ?? "";
  assert.equal(page.split("| `drainRisks[].reason` |").length - 1, 1);
  assert.match(section("Shared fields"), /^\| `drainRisks\[\]\.reason` /m);
  assert.match(section("RebootPlan"), /^\[Shared fields\].*`drainRisks`/m);
  assert.match(section("Error"), /^\| `problems\[\]\.rule` /m);
  assert.match(section("Migration"), /^\| `remaining` .* as `problems\[\]` in \[Error\]/m);
  assert.doesNotMatch(section("Migration"), /remaining\[\]/);
});
