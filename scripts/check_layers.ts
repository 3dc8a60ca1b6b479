import { reportFindings } from "./finding.ts";
import { repositoryFiles } from "./repository_files.ts";
import { layerFindings } from "./rules/layer_rules.ts";

/** Fails if an import goes in the wrong direction (see docs/development/architecture.md). */
if (import.meta.main) {
  Deno.exit(reportFindings("layers", layerFindings(await repositoryFiles())));
}
