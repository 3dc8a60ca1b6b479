import { wrapAnsi } from "fast-wrap-ansi";
import { basename, dirname, join, relative } from "node:path";
import { OverlayFiles } from "../../../assets/overlay_files.ts";
import type { CheckedDefinition } from "../../../definition/check_definition.ts";
import { allNodes } from "../../../definition/cluster_definition.ts";
import { hasYamlName } from "../../../definition/file_format.ts";
import { formatCount, listNames } from "../../../text.ts";
import { ConnectionError, HakubeError, InterruptedError, UsageError } from "../../../errors.ts";
import type { Files, Prompter } from "../../../ports.ts";
import { safe, safeDocument } from "../../../safe_text.ts";
import { defaultDirectory } from "../../../workspace/context.ts";
import type { CommandContext } from "../../../cli/cli_context.ts";
import { clusterArguments, reportProblems } from "../../../cli/output/error_report.ts";
import { printDocument, styled } from "../../../cli/output/terminal.ts";
import { definitionJsonSchemaText } from "../../../cli/reference/definition_json_schema.ts";
import { writeOutput } from "../../../cli/output/write_output.ts";
import { type AnswerOptions, answerQuestions } from "./answer_questions.ts";
import {
  addPackageManagers,
  definitionText,
  type Draft,
  type DraftNode,
  yamlDefinitionText,
} from "../../../definition/edit/new_definition.ts";
import { DraftChecker } from "./draft_checker.ts";
import { assertNodeNetwork, assertNodesInNetwork, withAddressesIn } from "../host_addresses.ts";
import { ignoreSecrets } from "../../../workspace/secrets/git_ignore.ts";
import { lookUpHosts } from "./host_lookup.ts";
import type { definitionWrittenDocument } from "./init_documents.ts";
import type { InitOptions } from "./init_options.ts";
import { initialDraft } from "./initial_draft.ts";
import { chooseLoginKey, type LoginKeyChoice } from "./login_key.ts";
import {
  type AccessOptions,
  type LoginTest,
  prepareAccess,
  printLoginTests,
  saveAcceptedKeys,
  testLogins,
} from "./node_access.ts";
import { createAndCopyKey } from "./put_key.ts";
import { type InitOption, initOptions, questions, suggestClusterName } from "./questions.ts";
import { RememberedAnswers } from "./remembered_answers.ts";
import { sshConfigHosts } from "../ssh_config_hosts.ts";
import { assertWritable, canWriteSchema, defaultFile, schemaName } from "./target_files.ts";

interface InitContext {
  readonly file: string;
  readonly options: InitOptions;
  readonly context: CommandContext;
  readonly checker: DraftChecker;
  /** undefined: do not ask. */
  readonly prompter: Prompter | undefined;
  /** undefined: the definition goes to standard output, so there is no place to keep answers. */
  readonly remembered: RememberedAnswers | undefined;
  /** Keeps accepted host keys in memory until the definition is written. */
  readonly staged: OverlayFiles;
  readonly typed: AccessOptions["typed"];
}

interface Answers {
  readonly draft: Draft;
  readonly loginKey: LoginKeyChoice;
  readonly text: string;
  readonly checked: CheckedDefinition;
  readonly schema: boolean;
}

interface FirstAnswers extends Answers {
  /** Whether `init` has logged in to find addresses. */
  readonly hasLoggedIn: boolean;
}

/**
 * `hakube init`: ask, test the login, confirm, create an SSH key, write the definition. Before all questions are answered,
 * only the answers are stored.
 * @throws UsageError, DefinitionError, ConnectionError, InterruptedError
 */
export async function runInit(
  named: string | undefined,
  options: InitOptions,
  context: CommandContext,
): Promise<void> {
  const { ports } = context;
  const prompter = ports.prompter.interactive && !options.yes ? ports.prompter : undefined;
  const file = named ?? await defaultFile(ports.files, prompter !== undefined && !options.json);
  await assertWritable(ports.files, file, options.force ?? false);
  if (options.nodeNetwork !== undefined) assertNodeNetwork(options.nodeNetwork);
  const remembered = file === "-" ? undefined : await RememberedAnswers.load(ports.files, file);
  const failed = await createDefinition({
    file,
    options,
    context,
    checker: new DraftChecker(ports, checkedPath(file), options.allowTwoMasters ?? false),
    prompter: prompter && (remembered?.watch(prompter) ?? prompter),
    remembered,
    staged: new OverlayFiles(ports.files),
    typed: {},
  });
  await remembered?.forget();
  if (failed.length > 0 && prompter === undefined) {
    throw loginFailedError(failed, clusterArguments(file, options.assetsDir));
  }
}

/** @returns the names of the nodes where the login failed */
async function createDefinition(init: InitContext): Promise<string[]> {
  try {
    const asked = await askQuestions(init);
    const tests = await testLogin(asked, init);
    const found = new Map(tests.map((test) => [test.nodeName, test.packageManager]));
    const draft = addPackageManagers(asked.draft, found);
    const described = draft === asked.draft
      ? asked
      : await formatDraft(draft, asked.loginKey, init);
    const answers = await offerHostnames(described, tests, init);
    await confirmDefinition(answers, init);
    await writeFiles(await createKey(answers, init), init);
    return tests.filter(({ error }) => error !== undefined).map(({ nodeName }) => nodeName);
  } catch (error) {
    if (
      error instanceof HakubeError && init.prompter !== undefined &&
      init.remembered?.isEmpty === false
    ) {
      const hint = `your answers are saved; to continue with them: ${init.context.commandLine}`;
      error.hints = [...error.hints, hint];
    }
    throw error;
  }
}

async function askQuestions(init: InitContext): Promise<FirstAnswers> {
  const { file, options, context, checker, prompter, remembered } = init;
  if (prompter !== undefined && !options.quiet) {
    const name = file === "-" ? "a cluster definition" : file;
    const isFirst = remembered?.isEmpty ?? true;
    const introduction = `Answer a few questions to create ${name}. ` +
      `Press Enter to accept a default${isFirst ? "" : ", such as your earlier answer"}.`;
    context.terminal.err(
      safeDocument(`${wrapAnsi(introduction, context.terminal.window()?.columns ?? Infinity)}\n\n`),
    );
  }
  const asking: AnswerOptions = {
    answers: optionAnswers(options),
    prompter,
    clusterName: suggestClusterName(await absolutePath(context.ports.files, checkedPath(file))),
    hosts: withAddressesIn(options.nodeNetwork, await sshConfigHosts(context)),
    today: context.ports.clock.now().toISOString().slice(0, 10),
    checker,
  };
  let chosenKey: Promise<LoginKeyChoice> | undefined;
  const chooseKey = (draft: Draft): Promise<LoginKeyChoice> =>
    chosenKey ??= chooseLoginKey(draft, options, prompter, context);
  const access = accessOptions(init);
  let hasLoggedIn = false;
  const answered = await answerQuestions(questions, await initialDraft(init), {
    ...asking,
    lookUp: options.tryLogin === false ? undefined : (names, draft) => {
      hasLoggedIn = true;
      return lookUpHosts(names, draft, { asking, options, access, chooseKey });
    },
  });
  if (options.nodeNetwork !== undefined) assertNodesInNetwork(answered, options.nodeNetwork);
  const loginKey = await chooseKey(answered);
  const draft = loginKey.path === undefined
    ? answered
    : { ...answered, sshLoginKey: relativeToFile(loginKey.path, checkedPath(file)) };
  return { ...await formatDraft(draft, loginKey, init), hasLoggedIn };
}

/** A definition for standard output is checked as if it were a file in the current directory. */
function checkedPath(file: string): string {
  return file === "-" ? "cluster.json" : file;
}

/** Turns the answers into the text of the definition, and checks it. */
async function formatDraft(
  draft: Draft,
  loginKey: LoginKeyChoice,
  { file, options, context, checker }: InitContext,
): Promise<Answers> {
  const schema = options.schema && await canWriteSchema(context.ports.files, file);
  const schemaPath = schema ? `./${schemaName}` : undefined;
  const text = hasYamlName(file)
    ? yamlDefinitionText(draft, schemaPath)
    : definitionText(draft, schemaPath);
  return { draft, loginKey, text, checked: await checker.check(text), schema };
}

/** Paths in a definition are relative to it, and options to the working directory. */
function relativeToFile(path: string, definition: string): string {
  return /^[~/]/.test(path) ? path : relative(dirname(definition), path);
}

/** The path of a file that may not exist yet. */
async function absolutePath(files: Files, path: string): Promise<string> {
  return join(await files.realPath(dirname(path)) ?? "/", basename(path));
}

function optionAnswers(options: InitOptions): Map<InitOption, string> {
  return new Map(initOptions.flatMap((option) => {
    const answer = options[option];
    return answer === undefined ? [] : [[option, answer] as const];
  }));
}

async function testLogin(
  { checked, loginKey, hasLoggedIn }: FirstAnswers,
  init: InitContext,
): Promise<LoginTest[]> {
  const { options, context, prompter } = init;
  // Copying a new key to the nodes tests the login anyway.
  if (loginKey.isNew || options.tryLogin === false) return [];
  const isWanted = options.tryLogin || hasLoggedIn ||
    await prompter?.confirm("Test the SSH login on all nodes now?", true);
  if (!isWanted) return [];
  const nodes = allNodes(checked.definition);
  try {
    await using login = await prepareAccess(nodes, accessOptions(init));
    const tests = await testLogins(login, nodes);
    printLoginTests(tests, context.terminal);
    return tests;
  } catch (error) {
    if (!(error instanceof ConnectionError) || prompter === undefined) throw error;
    // The user can still decide to write the definition.
    printLoginTests([{ nodeName: "all nodes", error }], context.terminal);
    return nodes.map(({ nodeName }) => ({ nodeName, error }));
  }
}

/** Offers to name the nodes like their machines, unless they already have names that the user chose. */
async function offerHostnames(
  answers: Answers,
  tests: readonly LoginTest[],
  init: InitContext,
): Promise<Answers> {
  const { draft, loginKey } = answers;
  const names = new Map(tests.map(({ nodeName, hostname }) => [nodeName, hostname]));
  const hostnames = new Set([...names.values()].filter((name) => name !== undefined));
  const haveDefaultNames = tests.every(({ nodeName }) => /^(?:master|worker)\d+$/.test(nodeName));
  const isSame = tests.every(({ nodeName, hostname }) => nodeName === hostname);
  if (init.prompter === undefined || !haveDefaultNames || isSame || hostnames.size < tests.length) {
    return answers;
  }
  const question = `Name the nodes like their machines (${listNames([...hostnames], 5)})?`;
  if (!await init.prompter.confirm(question, true)) return answers;
  const rename = (nodes: readonly DraftNode[] = []) =>
    nodes.map((node) => ({ ...node, nodeName: names.get(node.nodeName) ?? node.nodeName }));
  const { masters, workers } = draft;
  const renamed = { ...draft, masters: rename(masters), workers: rename(workers) };
  return await formatDraft(renamed, loginKey, init);
}

function assetsDirectory(file: string, { assetsDir }: InitOptions): string {
  return assetsDir ?? defaultDirectory(file, "assets");
}

function accessOptions({ file, options, context, staged, typed }: InitContext): AccessOptions {
  return {
    context,
    assetsDirectory: assetsDirectory(file, options),
    files: staged,
    typed,
    acceptNewHostKeys: options.acceptNewHostKeys ?? false,
    warn: (message: string) => context.terminal.err(safe`warning: ${message}\n`),
  };
}

async function confirmDefinition({ text, checked }: Answers, init: InitContext): Promise<void> {
  const { file, options, context, prompter } = init;
  if (!options.json && !options.quiet) {
    reportProblems(file === "-" ? "standard output" : file, checked.warnings, context.terminal);
  }
  if (prompter === undefined || file === "-") return;
  const shown = text.replaceAll(
    /^( *)((?:\/\/|#).*)$/gm,
    (_, indent, comment) => `${indent}${styled(context.terminal, "dim", comment)}`,
  );
  context.terminal.err(safe`\n${safeDocument(shown)}\n`);
  if (await prompter.confirm(`Write ${file}?`, true)) return;
  throw new InterruptedError("nothing was written");
}

/** @returns the answers without the new key, if the user wants the definition although the machines do not answer yet */
async function createKey(answers: Answers, init: InitContext): Promise<Answers> {
  const { checked, loginKey, draft } = answers;
  if (!loginKey.isNew || loginKey.path === undefined) return answers;
  const { file, options, context, prompter } = init;
  const nodes = allNodes(checked.definition)
    .map((node) => ({ ...node, ssh: { ...node.ssh, loginKey: undefined } }));
  try {
    await createAndCopyKey(loginKey.path, nodes, options, accessOptions(init));
  } catch (error) {
    if (!(error instanceof ConnectionError) || error.failure !== "unreachable") throw error;
    if (!await prompter?.confirm(`${error.message}. Write ${file} without a new key?`)) throw error;
    const { sshLoginKey: _, ...withoutKey } = draft;
    return await formatDraft(withoutKey, { path: undefined, isNew: false }, init);
  }
  if (!options.json && !options.quiet) {
    context.terminal.err(
      safe`created ${loginKey.path} and copied it to ${formatCount(nodes.length, "node")}\n`,
    );
  }
  return answers;
}

async function writeFiles({ text, schema }: Answers, init: InitContext): Promise<void> {
  const { file, options, context, staged } = init;
  const printJson = (where: { readonly path: string } | { readonly text: string }) =>
    printDocument<typeof definitionWrittenDocument>(context.terminal, {
      kind: "DefinitionWritten",
      ...where,
    });
  if (file === "-") {
    return options.json ? printJson({ text }) : context.terminal.out(safeDocument(text));
  }
  const { files } = context.ports;
  await writeGitIgnore(init);
  await writeOutput(files, file, text, { mode: 0o644, force: options.force ?? false });
  if (schema) {
    const schemaFile = join(dirname(file), schemaName);
    await writeOutput(files, schemaFile, definitionJsonSchemaText(), { mode: 0o644, force: true });
  }
  await saveAcceptedKeys(staged, context.ports, assetsDirectory(file, options));
  if (options.json) printJson({ path: file });
  else if (!options.quiet) {
    const cluster = clusterArguments(file, options.assetsDir);
    context.terminal.err(safe`wrote ${file}\nNext: hakube render ${cluster}\n`);
  }
}

async function writeGitIgnore({ file, options, context }: InitContext): Promise<void> {
  const path = join(dirname(file), ".gitignore");
  const result = await ignoreSecrets(context.ports.files, path);
  if (result === "failed") {
    throw new UsageError(
      `cannot add the names of secret files to ${path}, so Git would take them`,
      [
        "make it a regular file in UTF-8 that you may write to, or remove it",
      ],
    );
  }
  if (result === "written" && !options.json && !options.quiet) {
    context.terminal.err(safe`added the names of secret files to ${path}\n`);
  }
}

function loginFailedError(failed: readonly string[], cluster: string): ConnectionError {
  return new ConnectionError("login-refused", `could not log in to ${failed.join(", ")}`, [
    `the definition was written anyway; fix it or the nodes, then run: hakube preflight ${cluster}`,
  ]);
}

/** The schema for editors, in the same directory as the definition. */
