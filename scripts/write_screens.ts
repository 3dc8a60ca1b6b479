import { repositoryRoot } from "./repository_files.ts";
import { screenFiles } from "./screens/screens.ts";

/** Updates `tests/cli/screens/` and `docs/images/`. `tests/cli/screens/screens_test.ts` checks that they are up to date. */
if (import.meta.main) {
  for (const directory of ["tests/cli/screens", "docs/images"]) {
    await Deno.mkdir(`${repositoryRoot}${directory}`, { recursive: true });
  }
  for (const { path, text } of screenFiles()) {
    await Deno.writeTextFile(`${repositoryRoot}${path}`, text);
  }
}
