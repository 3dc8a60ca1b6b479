import assert from "node:assert/strict";
import { MemoryFiles } from "../../../tests/support/fakes/memory_files.ts";
import type { FileInfo } from "../../ports.ts";
import { readLocalCharts } from "./local_charts.ts";

class FilesWithLinks extends MemoryFiles {
  override async stat(path: string): Promise<FileInfo | undefined> {
    const info = await super.stat(path);
    return info && path.endsWith("link") ? { ...info, kind: "symlink" } : info;
  }
}

Deno.test("readLocalCharts() leaves out hidden files, and refuses links", async () => {
  const files = new FilesWithLinks();
  await files.makeDirectory("/site/web/templates", 0o755);
  for (const name of ["Chart.yaml", ".helmignore", ".env", "templates/a.yaml"]) {
    files.edit(`/site/web/${name}`, "text");
  }
  const read = async () => (await readLocalCharts(["./web"], "/site", files)).get("./web");
  const paths = [...(await read())?.files?.keys() ?? []];
  assert.deepEqual(paths, [".helmignore", "Chart.yaml", "templates/a.yaml"]);
  files.edit("/site/web/templates/link", "a private key");
  assert.deepEqual(await read(), { problem: 'has a link: "templates/link"' });
});

Deno.test("readLocalCharts() leaves out what .helmignore names", async () => {
  const files = new MemoryFiles();
  await files.makeDirectory("/web/templates/ci", 0o755);
  files.edit("/web/.helmignore", "# private\r\nsecrets.yaml\r\n*.key\nci/\n/a.yaml\nChart.yaml/\n");
  const names = ["Chart.yaml", "secrets.yaml", "a.yaml", "templates/a.yaml", "templates/b.key"];
  for (const name of [...names, "templates/ci/c.yaml"]) files.edit(`/web/${name}`, "text");
  const chart = (await readLocalCharts(["./web"], "/", files)).get("./web");
  const paths = [...chart?.files?.keys() ?? []];
  assert.deepEqual(paths, [".helmignore", "Chart.yaml", "templates/a.yaml"]);
});
