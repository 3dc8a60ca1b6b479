import { reportFindings } from "./finding.ts";
import { repositoryFiles } from "./repository_files.ts";
import { layerFindings } from "./rules/layer_rules.ts";
import { releaseFindings } from "./rules/release_rules.ts";

/** Fails if an import goes in the wrong direction, or if the core knows a release (see docs/development/architecture.md). */
if (import.meta.main) {
  const files = await repositoryFiles();
  Deno.exit(reportFindings("layers", [...layerFindings(files), ...releaseFindings(files)]));
}
