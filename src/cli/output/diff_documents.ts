import { z } from "zod";
import { jsonDocument } from "../../json_document.ts";

const differenceShape = z.object({
  path: z.string().describe("Path relative to the assets directory."),
  change: z.enum(["new", "content", "mode"])
    .describe("`new` if the file does not exist yet, `mode` if only its mode would change."),
  text: z.string().describe("Text such as `would change, +3 -1`."),
  secret: z.boolean().describe("Whether the file is a secret. Its content is never shown."),
  diff: z.string().optional()
    .describe("Unified diff. Present for scripts that exist already."),
});

const unreachableNodeShape = z.object({
  node: z.string().describe("Name of the node."),
  reason: z.string().describe("Why it could not be compared."),
});

export const diffDocument = jsonDocument("Diff", {
  commands: ["diff"],
  meaning: "What `hakube render` would change. Secrets are listed by name only.",
}, {
  against: z.enum(["assets", "nodes"])
    .describe("Compared with the assets, or with the scripts that last ran on the nodes."),
  onlyScripts: z.boolean().describe(
    "Whether only boot scripts were compared: on the nodes, or in a clone without private keys.",
  ),
  different: z.boolean().describe("Whether there are differences."),
  files: z.array(differenceShape).describe("Files that differ, sorted by path."),
  unreachable: z.array(unreachableNodeShape).optional()
    .describe("With `--against nodes`: nodes that could not be compared."),
});
