import assert from "node:assert/strict";
import { parse } from "yaml";
import { UsageError } from "../../../src/errors.ts";
import { mergedBytes, mergedText, writtenKubeconfig } from "../../support/samples/kubeconfigs.ts";
import { fc } from "../../support/property/fast_check.ts";
import { fuzz } from "../../support/property/fuzz.ts";
import { anyText, mutated, mutatedBytes } from "./mutations.ts";

const merged = await mergedText(writtenKubeconfig);
const json = JSON.stringify(parse(merged, { version: "1.1" }), null, 2);

Deno.test("a damaged kubeconfig is merged, or refused with exit code 2", async () => {
  const contents = fc.oneof(
    mutated([writtenKubeconfig, merged, json]),
    mutatedBytes([new TextEncoder().encode(merged)]),
    anyText,
  );
  await fuzz(
    fc.property(contents, async (content) => {
      const once = await mergedBytes(content).catch((error) => {
        // Any other error would be reported as a bug, with exit code 1.
        if (!(error instanceof UsageError)) throw error;
      });
      if (once !== undefined) assert.deepEqual(await mergedBytes(once), once);
    }),
    3,
  );
});
