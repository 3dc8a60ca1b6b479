import * as z from "zod";
import { jsonDocument, writtenFileShape } from "../../../json_document.ts";

export const renderReportDocument = jsonDocument("RenderReport", {
  commands: ["render"],
  meaning: "Result of a render. Paths are relative to `directory`.",
}, {
  directory: z.string().describe("Assets directory."),
  written: z.array(writtenFileShape).describe("Written files, with the reason."),
  unchanged: z.int().describe("Number of files that were already up to date."),
  orphans: z.array(z.string()).describe("Files that the definition no longer needs."),
  removedNodes: z.array(z.string()).describe("Nodes that are no longer in the definition."),
  pruned: z.array(z.string()).describe("Orphans that were deleted because of `--prune`."),
  restricted: z.array(z.object({
    path: z.string().describe("Path of the directory."),
    mode: z.string().describe("Previous mode, for example `755`."),
  })).describe("Directories that other users could read. They now have mode 700."),
  warnings: z.array(z.string()).describe("Warnings, one sentence each."),
});

export const assetsExportDocument = jsonDocument("AssetsExport", {
  commands: ["assets export"],
  meaning: "The assets were exported.",
}, {
  clusterName: z.string().describe("Name of the cluster."),
  path: z.string().describe("The new file."),
  files: z.int().describe("Number of files in the export."),
  bytes: z.int().describe("Size of the export in bytes."),
  encryption: z.enum(["passphrase", "recipients"]).describe("How the export is encrypted."),
});

export const assetsImportDocument = jsonDocument("AssetsImport", {
  commands: ["assets import"],
  meaning: "An export was restored.",
}, {
  clusterName: z.string().describe("Name of the cluster."),
  directory: z.string().describe("Assets directory."),
  written: z.array(writtenFileShape).describe("Files that were missing or had the wrong mode."),
  unchanged: z.int().describe("Number of files that already existed with the same content."),
});
