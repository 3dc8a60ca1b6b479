import assert from "node:assert/strict";
import { bugExitCode } from "../../../src/errors.ts";
import { type PreparedColumn, preparedColumns } from "../../support/fakes/damaged_columns.ts";
import type { ProgramResult } from "../../support/fakes/cli_context.ts";

/**
 * Repeats each cell of the table of damaged states, once for each request that its command sends. That request fails on
 * all nodes. The requests come from the run itself, so a new one cannot stay out.
 */

function refuses({ stderr }: ProgramResult): boolean {
  return /^error: /m.test(stderr);
}

async function findWrongCells({ name, cluster, noticed, run }: PreparedColumn): Promise<string[]> {
  const wrong: string[] = [];
  for (const state of [{ title: "nothing is damaged" }, ...noticed]) {
    const usual = await run(state);
    for (const request of new Set(cluster.requests)) {
      for (const how of usual.code === 0 ? ["empty"] as const : ["empty", "lost"] as const) {
        cluster.failRequest = (asked) => asked === request ? how : undefined;
        const result = await run(state);
        cluster.failRequest = () => undefined;
        const isWorse = result.code === bugExitCode || usual.code !== 0 && result.code === 0 ||
          refuses(usual) && !refuses(result);
        if (isWorse) {
          wrong.push(
            `${state.title}: "${name}" exits with ${result.code} if "${request}" is ${how}:\n${result.stderr}`,
          );
        }
      }
    }
  }
  return wrong;
}

Deno.test("no failed request turns a refusal into a change, or a failure into a success", async () => {
  const wrong: string[] = [];
  for await (const column of preparedColumns()) wrong.push(...await findWrongCells(column));
  assert.ok(wrong.length === 0, wrong.join("\n"));
});
