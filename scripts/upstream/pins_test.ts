import assert from "node:assert/strict";
import { repositoryFiles } from "../repository_files.ts";
import { newestVersion, pins, readValue, updateFiles } from "./pins.ts";

Deno.test("pins and their other values are in the files of this repository", async () => {
  const files = await repositoryFiles();
  for (const { path, place, others = [] } of pins) {
    const text = files.find((file) => file.path === path)?.text ?? "";
    assert.match(readValue(text, place), /^\d+\.\d+\.\d+$/, `${path} ${place}`);
    for (const other of others) {
      assert.match(readValue(text, other.place), /^v?\d+\.\d+|^[0-9a-f]{64}$/, `${other.place}`);
    }
  }
});

Deno.test("newestVersion() ignores pre-releases and other minor releases", () => {
  const published = ["1.36.9", "1.36.10", "1.37.0", "1.36.11-rc.0"];
  assert.equal(newestVersion("1.36.8", published), "1.36.10");
  assert.equal(newestVersion("1.36.8", published, true), "1.37.0");
});

Deno.test("newestVersion() never returns an older version", () => {
  // Some registries list only a part of the versions.
  assert.equal(newestVersion("1.34.11", ["1.34.3", "1.34.4"]), "1.34.11");
  assert.equal(newestVersion("1.34.11", []), "1.34.11");
});

Deno.test("updateFiles() changes one row, and examples that name the old version", () => {
  const files = [
    { path: "rows.ts", text: 'minor: "1.36", patch: "1.36.8"; minor: "1.37", patch: "1.37.2"' },
    { path: "samples/a.json", text: '"1.37.2" 1.37.20 11.37.2 1.37.2.1' },
    { path: "CHANGELOG.md", text: "1.37.2" },
  ];
  const place = ['minor: "1.37"', 'patch: "'];
  assert.deepEqual(updateFiles(files, [{ path: "rows.ts", place, value: "1.37.3", source: "" }]), [
    { path: "rows.ts", text: 'minor: "1.36", patch: "1.36.8"; minor: "1.37", patch: "1.37.3"' },
    { path: "samples/a.json", text: '"1.37.3" 1.37.20 11.37.2 1.37.2.1' },
  ]);
  assert.throws(() => readValue("minor", place), /not found: minor: "1.37" … patch: "/);
});

Deno.test("releases.ts says how to install Go if it is missing", async () => {
  const path = await Deno.makeTempDir();
  try {
    const which = await new Deno.Command("sh", { args: ["-c", "command -v git"] }).output();
    await Deno.symlink(new TextDecoder().decode(which.stdout).trim(), `${path}/git`);
    const script = new URL("upstream.ts", import.meta.url).pathname;
    const { code, stderr } = await new Deno.Command(Deno.execPath(), {
      args: ["run", "--quiet", "--no-check", "-P=tests", script],
      env: { PATH: path },
    }).output();
    assert.match(new TextDecoder().decode(stderr), /^error: Go is not installed/);
    assert.equal(code, 75);
  } finally {
    await Deno.remove(path, { recursive: true });
  }
});
