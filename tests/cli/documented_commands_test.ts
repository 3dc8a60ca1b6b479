import { generateX25519Identity, identityToRecipient } from "age-encryption";
import assert from "node:assert/strict";
import { relative } from "node:path";
import { parse } from "jsonc-parser";
import { parse as parseYaml, stringify } from "yaml";
import {
  type CodeBlock,
  commandLines,
  findCodeBlocks,
  hasCommands,
  skipReason,
} from "../../scripts/command_lines/code_blocks.ts";
import {
  hakubeArguments,
  type ShellCommand,
  shellCommands,
} from "../../scripts/command_lines/shell_commands.ts";
import { repositoryFiles } from "../../scripts/repository_files.ts";
import type { SourceFile } from "../../scripts/source_file.ts";
import type { FileInfo } from "../../src/ports.ts";
import { ProgramFiles, type ProgramResult, runInProcess } from "../support/fakes/cli_context.ts";
import { FixedClock } from "../support/fakes/fixed_clock.ts";
import { markInstalled } from "../support/in_process/installed_assets.ts";
import { sealedSnapshot } from "../support/samples/sealed_snapshot.ts";
import { secretPatterns } from "../../src/workspace/secrets/git_ignore.ts";
import { stagedSecrets } from "./staged_secrets.ts";

/**
 * Runs the hakube commands of each documentation page, from top to bottom, with files in memory. There are no machines
 * and there is no terminal. If a command needs them, its block must explain why it is not tested here:
 * `<!-- not run: REASON -->`. scripts/rules/command_line_rules.ts requires the same for other programs.
 *
 * Each page starts with an installed cluster: cluster.yaml has the content of samples/ha.json. For infra-providers, which
 * print JSON, the file is cluster.json. The blocks below `<!-- begins with a cluster -->` start again in the same way,
 * those below `<!-- begins with a definition -->` without assets, and those below `<!-- begins with nothing -->` without
 * both. `~/age.key` contains the identity of every age recipient in the documentation. A comment above a code block
 * explains its purpose:
 *
 * - `<!-- file: NAME -->`: the content of this file
 * - `<!-- keys of NAME -->`: keys to set in this definition, in YAML
 * - `<!-- said -->`: lines, or parts of lines, that the commands before it printed
 *
 * After each page, `git add -A` must take no secret. A definition comes with the `.gitignore` of `hakube init`.
 */

const files = await repositoryFiles();
const pages = files.filter(({ path, text }) =>
  /^(docs\/.*|infra-providers\/.*|[A-Z]+)\.md$/.test(path) &&
  findCodeBlocks(text).some((block) => hasCommands(block) || block.note.startsWith("keys of "))
);
const needsUserOrMachine =
  /tried to connect to a machine|not confirmed: |choose how to encrypt the file/;
const identity = await generateX25519Identity();
const recipient = await identityToRecipient(identity);

/** A file system in memory that also resolves absolute paths in the working directory. */
class SiteFiles extends ProgramFiles {
  override async read(path: string): Promise<Uint8Array | undefined> {
    return await super.read(path) ?? await super.read(relative(Deno.cwd(), path));
  }

  override async stat(path: string): Promise<FileInfo | undefined> {
    return await super.stat(path) ?? await super.stat(relative(Deno.cwd(), path));
  }
}

/** The files and the terminal output of a page. */
class Site {
  readonly #files = new SiteFiles();
  /** The output since the start of the last block of commands. */
  output = "";

  constructor() {
    this.#files.directories.set("/home/me/.ssh", 0o700);
    this.write("/home/me/.ssh/id_ed25519", "an unused key");
    this.write("/home/me/age.key", `${identity}\n`);
    for (const { path, text } of files) if (path.startsWith("samples/")) this.write(path, text);
  }

  /** @param start `nothing`, `a definition` or `a cluster` */
  static async with(start: string, isJson: boolean): Promise<Site> {
    assert.match(start, /^(nothing|a definition|a cluster)$/);
    const site = new Site();
    if (start === "nothing") return site;
    site.write(".gitignore", `${secretPatterns.join("\n")}\n`);
    const sample = site.#files.text("samples/ha.json");
    if (isJson) site.write("cluster.json", sample);
    else site.write("cluster.yaml", stringify(parse(sample)));
    if (start === "a cluster") await site.#installCluster();
    return site;
  }

  async #installCluster(): Promise<void> {
    await this.type("hakube render");
    await markInstalled({ files: this.#files, clock: new FixedClock() }, "assets");
    const snapshot = { bytes: sealedSnapshot(512), mode: 0o600 };
    this.#files.files.set("snapshots/demo-20261128T093000Z.db", snapshot);
  }

  /** Only the owner can read the file, because hakube rejects secrets that others can read. */
  write(path: string, text: string): void {
    this.#files.files.set(path, { bytes: new TextEncoder().encode(text), mode: 0o600 });
  }

  async assertNoLeak(guide: string): Promise<void> {
    const staged = await stagedSecrets(guide, this.#files);
    assert.ok(staged.length === 0, `git add -A takes the secrets in ${staged}`);
  }

  /** Sets keys in a definition, which must be valid afterwards. */
  async merge(name: string, keys: string): Promise<void> {
    const isJson = name.endsWith(".json");
    const definition = {
      ...(isJson ? parse : parseYaml)(this.#files.text(name)),
      ...parseYaml(keys.replaceAll("age1...", recipient)),
    };
    this.write(name, isJson ? JSON.stringify(definition) : stringify(definition));
    await this.type(`hakube validate ${name}`);
  }

  /**
   * Runs the hakube commands of a line.
   * @returns whether the line contains nothing else, and all commands finished
   */
  async type(line: string): Promise<boolean> {
    const finished: boolean[] = [];
    let stdout = "";
    for (const command of shellCommands(line.replaceAll("$(age-keygen -y ~/age.key)", recipient))) {
      const isReady = finished.at(-1) !== false || !command.readsPipe;
      const result = isReady
        ? await this.#run(command, command.readsPipe ? stdout : "")
        : undefined;
      stdout = result?.stdout ?? "";
      const isIncomplete = result !== undefined &&
        needsUserOrMachine.test(result.stdout + result.stderr);
      if (result !== undefined && !isIncomplete) {
        assert.equal(result.code, 0, `${line}\n${result.stdout}${result.stderr}`);
      }
      finished.push(result !== undefined && !isIncomplete);
    }
    return finished.every((isFinished) => isFinished);
  }

  /** @returns undefined for other programs, and for arguments that need a shell */
  async #run(command: ShellCommand, stdin: string): Promise<ProgramResult | undefined> {
    const args = hakubeArguments(command)?.map((arg) =>
      arg.replace(/^~\//, "/home/me/").replace(/^age1.*/, recipient)
    );
    if (args === undefined || args.some((arg) => arg.includes("$"))) return undefined;
    // At a terminal, apply renders by itself.
    if (args[0] === "apply") await this.type("hakube render");
    const result = await runInProcess(args, { files: this.#files, stdin });
    if (command.output !== undefined) this.write(command.output, result.stdout);
    this.output += result.stdout + result.stderr;
    return result;
  }
}

async function applyBlock(block: CodeBlock, site: Site): Promise<void> {
  const [, purpose, name = ""] = /^(file:|keys of) (\S+)$/.exec(block.note) ?? [];
  const text = `${block.lines.join("\n")}\n`;
  if (purpose === "file:") site.write(name, text);
  else if (purpose === "keys of") await site.merge(name, text);
  else if (block.note === "said") assertPrinted(block, site.output);
  else if (hasCommands(block)) await runBlock(block, site);
}

function assertPrinted({ lines }: CodeBlock, output: string): void {
  for (const line of lines) assert.ok(output.includes(line), `"${line}" is not in\n${output}`);
}

async function runBlock(block: CodeBlock, site: Site): Promise<void> {
  site.output = "";
  let isRun = true;
  for (const { text } of commandLines(block)) isRun = await site.type(text) && isRun;
  const reason = skipReason(block);
  const advice = isRun
    ? `this test runs the block completely: remove "not run: ${reason}"`
    : "explain why it is not run";
  assert.equal(isRun, reason === undefined, `the block at line ${block.line}: ${advice}`);
}

async function runPage(page: SourceFile): Promise<void> {
  const isJson = page.path.startsWith("infra-providers/");
  const starts = page.text.split("\n").map((line) => /^<!-- begins with (.*) -->$/.exec(line)?.[1]);
  const sites = new Map<number, Site>();
  for (const block of findCodeBlocks(page.text)) {
    const index = starts.slice(0, block.line).findLastIndex((start) => start !== undefined);
    const site = sites.get(index) ?? await Site.with(starts[index] ?? "a cluster", isJson);
    sites.set(index, site);
    await applyBlock(block, site);
  }
  for (const [index, site] of sites) {
    const next = starts.findIndex((start, line) => line > index && start !== undefined);
    await site.assertNoLeak(
      page.text.split("\n").slice(index + 1, next < 0 ? undefined : next).join("\n"),
    );
  }
}

for (const page of pages) {
  Deno.test(`the commands in ${page.path} work`, () => runPage(page));
}

Deno.test("there are pages with commands", () => {
  assert.ok(pages.length > 10, `only ${pages.map(({ path }) => path)}`);
});

Deno.test("wrong documentation fails the test", async () => {
  const block = (note: string, ...lines: readonly string[]) =>
    ["", `<!-- ${note} -->`, "```sh", ...lines, "```", ""].join("\n");
  const render = block("", "hakube render cluster.yaml");
  const pages: readonly (readonly [string, RegExp])[] = [
    [block("", "hakube render gone.json"), /file not found: "gone\.json"/],
    [block("", "hakube status"), /at line 4: explain why it is not run/],
    [block("not run: machines", "hakube validate"), /remove "not run: machines"/],
    [block("not run: machines", "hakube install worker9"), /no node "worker9"/],
    [`\n<!-- begins with nothing -->\n${render}`, /file not found: "cluster\.yaml"/],
    [`${render}\n<!-- begins with nothing -->\n${render}`, /file not found: "cluster\.yaml"/],
    [render + block("said", "rendered by magic"), /"rendered by magic" is not in/],
    [block("", "hakube kubeconfig -o admin.conf"), /takes the secrets in admin\.conf/],
    [block("not run: age", "age-keygen -o identity"), /takes the secrets in identity/],
    [block("keys of cluster.yaml", "masterz: []"), /unknown key/i],
  ];
  for (const [text, message] of pages) {
    await assert.rejects(runPage({ path: "a.md", text }), { message });
  }
});
