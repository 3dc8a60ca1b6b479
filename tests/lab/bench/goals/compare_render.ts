import { hakubeCommand } from "../../../../scripts/hakube_command.ts";
import { ReleasedHakube } from "../../scenarios/operations/released_hakube.ts";
import { type Goal, ratioGoal } from "../bench_goals.ts";
import { measure } from "../measure.ts";
import { definitionOf } from "../render_bench.ts";
import { Comparison } from "./comparison.ts";

const commit = "32fa728d";

/** Renders 500 nodes, each time into an empty directory. */
export async function compareRender(comparison: Comparison): Promise<Goal[]> {
  await using release = await ReleasedHakube.fromCommit(commit);
  const [own, old] = ["render, 500 nodes", `render, 500 nodes, ${commit}`];
  const programs = [[old, await release.compile()], [own, hakubeCommand()]] as const;
  const directory = await Deno.makeTempDir({ dir: release.directory });
  await Deno.writeTextFile(`${directory}/cluster.json`, definitionOf(500));
  for (let run = 0; run < comparison.runs; run++) {
    for (const [name, program] of programs) {
      const assets = await Deno.makeTempDir({ dir: directory });
      const command = [...program, "--quiet", "render", "cluster.json", "--assets-dir", assets];
      await comparison.add(name, await measure(command, directory, Deno.env.toObject()));
    }
  }
  return [ratioGoal(`${own} / ${commit}`, own, old, 1), comparison.memoryGoal(own)];
}
