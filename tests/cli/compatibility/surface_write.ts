import { printLine } from "../../../scripts/print_line.ts";
import { formatSurface } from "./surface.ts";
import { currentSurface } from "./surface_current.ts";
import { currentTasks, surfacesDirectory } from "./surface_tasks.ts";

/** Writes the snapshot of a new release. It never replaces one, because a release does not change. */

const [name = ""] = Deno.args;
if (Deno.args.length !== 1 || !/^\w[\w.-]*$/.test(name)) {
  printLine("error: name the release, for example 0.2.0");
  Deno.exit(2);
}
const path = `${surfacesDirectory}/${name}.txt`;
try {
  await Deno.writeTextFile(path, formatSurface(await currentSurface()), { createNew: true });
} catch (error) {
  if (!(error instanceof Deno.errors.AlreadyExists)) throw error;
  printLine(`error: ${path} exists`);
  Deno.exit(2);
}
await Deno.writeTextFile(
  `${surfacesDirectory}/${name}.tasks.json`,
  `${JSON.stringify(currentTasks(), null, 2)}\n`,
);
printLine(`wrote ${path}`);
