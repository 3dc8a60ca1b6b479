import * as z from "zod";
import { jsonDocument } from "../../../json_document.ts";

export const helpDocument = jsonDocument("Help", {
  commands: ["help"],
  meaning: "A help text.",
}, {
  name: z.string().describe("Name of the command or topic. Empty for the program itself."),
  text: z.string().describe("The text, 80 columns wide and without colors."),
});

export const manualPageDocument = jsonDocument("ManualPage", {
  commands: ["man"],
  meaning: "The manual page of hakube.",
}, {
  text: z.string().describe("The page in the format of man(7)."),
});

export const completionScriptDocument = jsonDocument("CompletionScript", {
  commands: ["completions"],
  meaning: "A completion script for a shell.",
}, {
  shell: z.enum(["bash", "zsh", "fish"]).describe("Name of the shell."),
  text: z.string().describe("The script."),
});

export const versionDocument = jsonDocument("Version", {
  commands: ["version"],
  meaning: "Version information.",
}, {
  hakube: z.string().describe("Version of hakube."),
  kubernetes: z.array(z.string()).describe("Supported minor versions, oldest first."),
  deno: z.string().describe("Version of Deno."),
  v8: z.string().describe("Version of V8."),
  platform: z.string().describe("Platform, for example `x86_64-unknown-linux-gnu`."),
  build: z.enum(["binary", "source"]).describe("Whether hakube is compiled or runs from source."),
});

export const licensesDocument = jsonDocument("Licenses", {
  commands: ["version"],
  meaning: "Printed with `--licenses`.",
}, {
  text: z.string().describe("Licenses of all software in hakube."),
});
