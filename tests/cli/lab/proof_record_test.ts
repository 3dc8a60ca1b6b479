import assert from "node:assert/strict";
import { codeChecksum } from "../../lab/runner/code_checksum.ts";
import { findSection, resultsPage, unformatted } from "../../lab/runner/page_sections.ts";
import {
  currentChecksums,
  proofTable,
  readProofs,
  unproven,
} from "../../lab/runner/proof_record.ts";

const repository = {
  "docs/a.md": "",
  "src/a.ts": "",
  "src/a_test.ts": "",
  "templates/lib/a.sh": "",
  "tests/e2e/helper.ts": 'new URL("client.sh", import.meta.url); new URL("a_record.json", x)',
  "tests/e2e/a_record.json": "",
  "tests/e2e/client.sh": "",
  "tests/x/chart/values.yaml": "",
  "tests/x/one.ts": 'import { a } from "../e2e/helper.ts"; new URL("chart/", import.meta.url)',
  "tests/x/other.ts": "",
};

Deno.test("codeChecksum() changes with the product and the test's own files, and with nothing else", () => {
  const checksum = (changed?: string) =>
    codeChecksum(
      Object.entries(repository)
        .map(([path, text]) => ({ path, text: path === changed ? `${text}\n` : text })),
      ["tests/x/one.ts"],
    );
  assert.deepEqual(Object.keys(repository).filter((path) => checksum(path) === checksum()), [
    "docs/a.md",
    "src/a_test.ts",
    "tests/e2e/a_record.json",
    "tests/x/other.ts",
  ]);
});

Deno.test("a result only counts for the code that it ran on", () => {
  const checksums = new Map(["failed", "passed", "old", "new"].map((id) => [`task ${id}`, "1"]));
  const record = {
    "task failed": { code: "1", ok: false, seconds: 1 },
    "task passed": { code: "1", ok: true, seconds: 1 },
    "task old": { code: "0", ok: true, seconds: 1 },
  };
  assert.deepEqual(unproven(record, checksums), ["task failed", "task old", "task new"]);
  assert.ok(proofTable(record, checksums).endsWith("| `task` | `passed` | `failed` | 2 of 4 |"));
});

Deno.test("the docs say which results are for this code; if not, run: deno task prove --list", async () => {
  const section = findSection(await Deno.readTextFile(resultsPage), "proof");
  const table = proofTable(await readProofs(), await currentChecksums());
  assert.deepEqual(unformatted(section), unformatted(table));
});
