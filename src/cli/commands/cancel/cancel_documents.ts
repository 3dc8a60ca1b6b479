import { z } from "zod";
import { nodeRunSchema } from "../../../runs/cancel_runs.ts";
import { jsonDocument } from "../../../json_document.ts";

export const cancellationDocument = jsonDocument("Cancellation", {
  commands: ["cancel"],
  meaning: "How the runs have ended. With `--dry-run`: the runs in progress.",
}, { nodes: z.array(nodeRunSchema).describe("All nodes except the idle ones.") });
