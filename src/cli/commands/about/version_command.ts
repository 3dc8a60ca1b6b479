import { readBundledText } from "../../../assets/bundled_files.ts";
import { safe, safeDocument } from "../../../safe_text.ts";
import { hakubeVersion } from "../../../version.ts";
import type { CommandContext, GlobalOptions, Program } from "../../cli_context.ts";
import { example } from "../../output/help_configuration.ts";
import { printDocument } from "../../output/terminal.ts";
import type { licensesDocument, versionDocument } from "./about_documents.ts";

/** `hakube version` */
export function addVersionCommand(program: Program, context: CommandContext): void {
  program
    .command("version")
    .summary("show the versions of hakube and Kubernetes")
    .description("Show the version of hakube and the Kubernetes versions that it supports.")
    .option("--licenses", "show the licenses of all software in hakube")
    .addHelpText("after", example("hakube version --json", "hakube version --licenses"))
    .action(async (_options, command) => {
      await showVersion(command.optsWithGlobals(), context);
    });
}

interface VersionOptions extends GlobalOptions {
  readonly licenses?: true | undefined;
}

/** The Deno runtime, the crates it is built from, and the npm packages (`write_licenses.ts` writes the last one). */
const licenseFiles = ["runtime.txt", "crates.txt", "packages.txt"];

async function showVersion(
  options: VersionOptions,
  { ports, terminal }: CommandContext,
): Promise<void> {
  if (options.licenses) {
    const texts = licenseFiles.map((name) => readBundledText(ports.files, `licenses/${name}`));
    const licenses = (await Promise.all(texts)).join("\n");
    if (options.json) {
      printDocument<typeof licensesDocument>(terminal, { kind: "Licenses", text: licenses });
    } else terminal.out(safeDocument(licenses));
    return;
  }
  const { releaseCatalog } = await import("../../../spec/release_catalog.ts");
  const versions = {
    hakube: hakubeVersion,
    kubernetes: releaseCatalog.minors,
    deno: Deno.version.deno,
    v8: Deno.version.v8,
    platform: Deno.build.target,
    build: Deno.build.standalone ? "binary" : "source",
  } as const;
  const { hakube, kubernetes, deno, platform } = versions;
  const supported = `${kubernetes.at(0)} to ${kubernetes.at(-1)}`;
  if (options.json) {
    printDocument<typeof versionDocument>(terminal, { kind: "Version", ...versions });
  } else {
    terminal.out(safe`hakube ${hakube} (deno ${deno}, ${platform})\nKubernetes ${supported}\n`);
  }
}
