import { findSection, resultsPage, writeSection } from "../../runner/page_sections.ts";
import { runChosen } from "../../runner/run_chosen.ts";
import { faultSection } from "./fault_table.ts";
import { labFaults } from "./lab_faults.ts";

/** `deno task test:faults` causes faults in the lab. `--write` updates the results in `docs/test-results.md`. */

await runChosen({
  task: "test:faults",
  noun: "fault",
  all: labFaults,
  attempt: ({ inject }, chance) => inject(chance),
  write: async ({ results }) => {
    const before = findSection(await Deno.readTextFile(resultsPage), "faults");
    await writeSection(resultsPage, "faults", faultSection(results, before));
  },
});
