import { deepEqual, equal, ok } from "node:assert/strict";
import { join } from "node:path";
import { scan } from "./checkov.ts";
import { awsDirectory, copyTree } from "./tofu_workspace.ts";

const result = scan(awsDirectory);

Deno.test("checkov finds no unexplained problems in infra-providers/aws", async () => {
  const { failed, passed, unreadable } = await result;
  deepEqual(failed, [], "fix it, or add a checkov:skip with the reason");
  equal(unreadable, 0);
  ok(passed > 100, `only ${passed} checks passed; check that checkov reads the files`);
});

Deno.test("every checkov:skip in infra-providers/aws is necessary, and has a reason", async () => {
  const { skipped } = await result;
  const directory = await Deno.makeTempDir();
  try {
    await copyTree(awsDirectory, directory);
    let comments = 0;
    for await (const { name } of Deno.readDir(directory)) {
      if (!name.endsWith(".tf")) continue;
      const path = join(directory, name);
      const text = await Deno.readTextFile(path);
      for (const [comment] of text.matchAll(/# checkov:skip=.*/g)) {
        comments++;
        ok(/:skip=\w+:\S.{10,}/.test(comment), `${name}: no reason: ${comment}`);
      }
      await Deno.writeTextFile(path, text.replaceAll(/ *# checkov:skip=.*\n/g, ""));
    }
    const { failed } = await scan(directory);
    deepEqual(failed, skipped);
    const skippedFindings = new Set(skipped.map((finding) => finding.replace(/\[.*/, "")));
    equal(skippedFindings.size, comments, "a checkov:skip is no longer necessary");
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});
