import { join, relative } from "node:path";
import { readManifest } from "../../assets/manifest.ts";
import { errorAt, type FindingAt } from "../../definition/finding.ts";
import { hasOnlyPublicKeys } from "../../formats/public_keys.ts";
import { parseIgnoreRules } from "../../git/ignore_rules.ts";
import { ifReadable, readGitText } from "../../git/repository.ts";
import { WorkTrees } from "../../git/work_trees.ts";
import { quoteForShell } from "../../quote_for_shell.ts";
import { assetPaths } from "../../spec/spec.ts";
import { definitionDirectory, isPipe, type WorkspaceContext } from "../context.ts";
import { relativeToDefinition } from "../secrets/secret_file.ts";
import { secretForms, useOf } from "./copies.ts";
import { type InputFile, realPathOf, type RenderTarget } from "./input_files.ts";

/** How the user keeps a file private. */
interface Privacy {
  /** The start of a sentence that ends with the file. */
  readonly how: string;
  /** What to do if it is not secret. */
  readonly wayOut: string;
}

/** People keep passwords in files that Git ignores or encrypts. Their copies in the assets would be plain. */
export async function checkPrivateOriginals(
  target: RenderTarget,
  context: WorkspaceContext,
): Promise<FindingAt[]> {
  const copied = target.inputs.filter((input) => input.copy !== undefined && !isPublic(input));
  if (copied.length === 0) return [];
  const privacyOf = await privacyRules(target, context);
  const errors: FindingAt[] = [];
  for (const input of copied) {
    const { key, path, reference } = input;
    const { how, wayOut } = await privacyOf(reference) ?? {};
    if (how === undefined) continue;
    errors.push(errorAt(
      path,
      "copied-secret",
      `${how} "${reference}" (${key}), but its copy in the assets would not be kept secret`,
      `${secretForms[useOf(input)]}; if anybody may read it, ${wayOut}`,
    ));
  }
  return errors;
}

/** The texts of such files that an earlier render has copied. */
export async function oldPrivateCopies(
  target: RenderTarget,
  context: WorkspaceContext,
): Promise<string[]> {
  const manifest = await ifReadable(readManifest(context.ports.files, target.assetsDir));
  const named = new Set(target.inputs.flatMap(({ reference, copy }) => copy ? [reference] : []));
  const former = Object.entries(manifest?.inputs ?? {}).filter(([reference]) =>
    !named.has(reference)
  );
  if (former.length === 0) return [];
  const privacyOf = await privacyRules(target, context);
  const texts: string[] = [];
  for (const [reference, text] of former) if (await privacyOf(reference)) texts.push(text);
  return texts;
}

/** Certificates and public keys are no secret, and neither is what `helm dependency update` downloads. */
function isPublic({ kind, copy, reference }: InputFile): boolean {
  return kind === "certificates" ||
    kind === "chart" && /(^|\/)(charts\/[^/]+\.tgz|(Chart|requirements)\.lock)$/.test(reference) ||
    hasOnlyPublicKeys(new TextDecoder().decode(copy));
}

/** A rule that covers the whole cluster, as in an outer repository, says nothing about one of its files. */
async function privacyRules(
  target: RenderTarget,
  context: WorkspaceContext,
): Promise<(reference: string) => Promise<Privacy | undefined>> {
  const { path, assetsDir } = target;
  const trees = new WorkTrees(context.ports.files, context.environment);
  const definition = isPipe(path) ? "cluster.yaml" : path;
  const isInGit = await areAssetsInGit(trees, assetsDir);
  const ignoresAll = !isInGit && await trees.mayIgnore(definition);
  const filtersAll = await trees.isFiltered(definition) &&
    (!isInGit || await trees.isFiltered(join(assetsDir, assetPaths.manifest)));
  const byOwnRules = await ownRules(definition, context);
  return async (reference) => {
    const real = await realPathOf(reference, target, context);
    if (!filtersAll && await trees.isFiltered(real)) {
      return { how: "Git encrypts or filters", wayOut: "give it -filter in .gitattributes" };
    }
    const state = await trees.stateOf(real);
    if (state === "tracked") return undefined;
    // A link with a secret's name can lead out of the repository.
    const named = relativeToDefinition(path, reference, context.environment("HOME") ?? "");
    if (ignoresAll || state === "outside" && await trees.stateOf(named) === "outside") {
      return byOwnRules(named);
    }
    for (const file of [real, named]) {
      if (!await trees.mayIgnore(file)) continue;
      const isRelative = file === named && !/^[/~]/.test(reference);
      const shown = isRelative ? join(definitionDirectory(path), reference) : file;
      return {
        how: "Git ignores",
        wayOut: `run: git add --force ${quoteForShell(shown)}`,
      };
    }
    return undefined;
  };
}

/** The `.gitignore` next to a definition also counts before `git init`, because the first commit takes the assets. */
async function ownRules(
  definition: string,
  { ports: { files } }: WorkspaceContext,
): Promise<(file: string) => Privacy | undefined> {
  const directory = definitionDirectory(definition);
  const gitIgnore = join(directory, ".gitignore");
  const rules = parseIgnoreRules(await readGitText(files, gitIgnore));
  const ignores = (file: string): boolean => {
    const names = relative(directory, file).split("/");
    return names[0] !== ".." &&
      names.some((_, index) => rules(names.slice(0, index + 1), index < names.length - 1));
  };
  return (file) =>
    ignores(file) && !ignores(definition)
      ? { how: `${gitIgnore} hides`, wayOut: `exempt it there with a line that starts with "!"` }
      : undefined;
}

/** Whether Git would take the scripts. */
async function areAssetsInGit(trees: WorkTrees, assetsDir: string): Promise<boolean> {
  return !["outside", "ignored"].includes(
    await trees.stateOf(join(assetsDir, assetPaths.manifest)),
  );
}
