import { isAbsolute, join, relative, resolve } from "node:path";
import type { Addon, ClusterDefinition, Hook } from "../../definition/cluster_definition.ts";
import { InterruptedError, UsageError } from "../../errors.ts";
import type { Prompter } from "../../ports.ts";
import { safe, safeLines } from "../../safe_text.ts";
import type { CliContext } from "../cli_context.ts";
import { definitionDirectory } from "../options.ts";
import { type OutsideFile, type RenderTarget, withoutApproved } from "./approved_files.ts";
import { homeDirectory } from "./prepare_login.ts";
import { relativeToDefinition } from "./secret_file.ts";
import { secretFiles } from "../../plan/secret_files.ts";

/**
 * Finds files that a definition sends to the nodes although they are not part of it: outside its directory, or hidden,
 * like `.aws/credentials` next to a definition in the home directory. Another person's definition could take your own
 * secrets this way.
 * @param path of the definition; `-` stands for the working directory
 */
export async function findOutsideFiles(
  definition: ClusterDefinition,
  path: string,
  context: CliContext,
): Promise<OutsideFile[]> {
  return await findOutside(sentFiles(definition), path, context);
}

async function findOutside(
  candidates: readonly SentFile[],
  path: string,
  context: CliContext,
): Promise<OutsideFile[]> {
  const { files } = context.ports;
  const directory = resolve(definitionDirectory(path));
  const root = await files.realPath(directory) ?? directory;
  const sent = candidates.map(async ([key, reference, hook]): Promise<OutsideFile[]> => {
    const home = reference.startsWith("~") ? homeDirectory(context) : "";
    const file = relativeToDefinition(path, reference, home);
    const real = await files.realPath(file) ?? file;
    if (!/(^|\/)\./.test(relative(root, real))) return [];
    // A link in another person's repository can get another target, so the target counts.
    const place = home === ""
      ? isAbsolute(reference) ? real : relative(root, real)
      : `~/${relative(home, real)}`;
    return [{ line: `${real} (${key})`, entry: `${place} (${key})`, hook }];
  });
  return (await Promise.all(sent)).flat();
}

type SentFile = [key: string, reference: string, hook?: Hook];

function sentFiles(definition: ClusterDefinition): SentFile[] {
  const { hooks } = definition;
  const { preinstall, networkProvider, cloudControllerManager, postinstall } = hooks;
  const scripts = { preinstall, networkProvider, cloudControllerManager, postinstall };
  const { cloudProviderConfig: config } = hooks;
  return [
    ...Object.entries(scripts).flatMap(([name, hook]): SentFile[] =>
      hook?.source === "file" ? [[`hooks.${name}`, hook.reference, hook]] : []
    ),
    ...(config === undefined ? [] : [["hooks.cloudProviderConfig", config] satisfies SentFile]),
    ...definition.apiServerFiles.map((
      { flag, reference },
    ): SentFile => [`apiServerFiles.${flag}`, reference]),
    ...secretFiles(definition).filter(({ key }) => key === "credentialsFile")
      .map(({ key, reference }): SentFile => [key, reference]),
    ...definition.addons.flatMap((addon) =>
      filesOf(addon).map((reference): SentFile => [`add-on ${addon.name}`, reference])
    ),
  ];
}

function filesOf({ source, secretFile, valuesFiles }: Addon): string[] {
  const named = [...valuesFiles, source].flatMap((one) => "reference" in one ? one.reference : []);
  // A kustomization can lead out of its directory, and to hidden files.
  const further = source.from !== "manifest-files" ? [] : [...source.files.keys()]
    .map((path) => relative(`/${source.kustomization ?? ""}`, `/${path}`))
    .filter((path) => /(^|\/)\./.test(path)).map((path) => join(source.reference, path));
  return [...named, ...further, ...secretFile ? [secretFile] : []];
}

/**
 * Lets the user confirm the files that {@link findOutsideFiles} finds, unless the last render had them too.
 * @param allowed `--allow-outside-files`
 * @returns all of them, for the manifest
 * @throws UsageError without a terminal; InterruptedError when the answer is no
 */
export async function confirmOutsideFiles(
  target: RenderTarget,
  allowed: boolean,
  context: CliContext,
): Promise<string[]> {
  const outside = await findOutsideFiles(target.definition, target.path, context);
  const added = allowed ? [] : await withoutApproved(outside, target, context);
  if (added.length > 0) {
    await confirm(added.map(({ line }) => line), "nodes", context.ports.prompter);
  }
  return outside.map(({ entry }) => entry).sort();
}

/** The same for a command that sends only these logins to their servers. */
export async function confirmOutsideLogins(
  target: RenderTarget,
  logins: readonly string[],
  context: CliContext,
): Promise<void> {
  const outside = await findOutside(
    logins.map((login) => ["credentialsFile", login]),
    target.path,
    context,
  );
  const lines = (await withoutApproved(outside, target, context)).map(({ line }) => line);
  if (lines.length > 0) await confirm(lines, "servers", context.ports.prompter);
}

async function confirm(
  outside: readonly string[],
  receivers: "nodes" | "servers",
  prompter: Prompter,
): Promise<void> {
  if (!prompter.interactive) {
    throw new UsageError(
      `the definition sends files to the ${receivers} that are hidden, or not in its directory`,
      [
        ...outside,
        `if the ${receivers} may have these files, add --allow-outside-files`,
      ],
    );
  }
  const list = safeLines(outside.map((line) => `  ${line}`));
  const question =
    safe`The definition sends files to the ${receivers} that are hidden, or not in its directory:\n${list}May the ${receivers} have these files?`;
  if (!await prompter.confirm(question)) throw new InterruptedError("nothing was changed");
}
