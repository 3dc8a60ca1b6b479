import { dirname, join, relative } from "node:path";
import { identityHint, isPrivateAsset } from "../../assets/sealed/sealed_paths.ts";
import { errorAt, type FindingAt, limitProblems, toProblem } from "../../definition/finding.ts";
import { DefinitionError, UsageError } from "../../errors.ts";
import type { Finding } from "../../finding.ts";
import { ifReadable } from "../../git/repository.ts";
import { assetPaths } from "../../spec/spec.ts";
import { listNames } from "../../text.ts";
import type { WorkspaceContext } from "../context.ts";
import type { LoadedDefinition } from "../load_definition.ts";
import { type Copy, listCopies, secretForms } from "./copies.ts";
import { type InputFile, realPathOf, type RenderTarget } from "./input_files.ts";
import { knownSecretFinder, readKnownSecrets } from "./known_secrets.ts";
import { checkPrivateOriginals, oldPrivateCopies } from "./private_originals.ts";
import { findSecret, publicAnnotation } from "./secret_patterns.ts";

/** What is left to do for a definition that copies no secret. */
export interface GuardedInputs {
  readonly warnings: readonly Finding[];
  /** Texts that an older render may have copied. */
  readonly secrets: readonly string[];
}

/**
 * Refuses a definition that would copy a secret into the scripts and the manifest, which people review and keep in Git.
 * The reader has limited the size of the files, and `approved_files.ts` is about those outside the definition's directory.
 * @throws DefinitionError with each key that has such a copy; UsageError if one names a key of the assets
 */
export async function guardInputs(
  target: RenderTarget & Pick<LoadedDefinition, "source">,
  context: WorkspaceContext,
): Promise<GuardedInputs> {
  const copies = await listCopies(target);
  // The user's files are read even without copies, so that they are hidden from Git before the first commit.
  const known = await readKnownSecrets(target, copies.length > 0, context);
  const findKnown = knownSecretFinder(known);
  const errors = [
    ...copies.flatMap((copy) => checkCopy(copy, findKnown(copy.text)) ?? []),
    ...await checkPrivateOriginals(target, context),
  ];
  if (errors.length > 0) {
    const { source } = target;
    // One reason for each key is enough, and a chart can have hundreds of files.
    const first = [...Map.groupBy(errors, ({ path }) => path.join("/")).values()]
      .flatMap((same) => same.slice(0, 1));
    throw new DefinitionError(
      source.file,
      limitProblems(first.map((one) => toProblem(one, source))),
    );
  }
  await assertNoKeyIsNamed(target, context);
  return {
    warnings: [
      ...copies.length > 0 && known.unread.length > 0 ? [unreadWarning(known.unread)] : [],
      ...findHiddenCharacters(target.inputs),
    ],
    secrets: [...known.ofUser, ...await oldPrivateCopies(target, context)],
  };
}

/** @param original the secret file whose content is in the copy */
function checkCopy(copy: Copy, original: string | undefined): FindingAt | undefined {
  const { name, path, use } = copy;
  const found = original === undefined
    ? findSecret(copy)
    : { what: `the secret from "${original}"` };
  if (found === undefined) return undefined;
  const message =
    `${name} contains ${found.what}, but its copy in the assets would not be kept secret`;
  const hint = secretForms[use];
  if (found.isObject) {
    const wayOut = `if anybody may read it, give it the annotation ${publicAnnotation}: "true"`;
    return errorAt(path, "addon-secret", message, `${hint}; ${wayOut}`);
  }
  return path[0] === "addons"
    ? errorAt(path, "secret-in-addon", message, hint)
    : errorAt(path, "copied-secret", message, hint);
}

/** A reviewer has no identity, and must be able to work. */
function unreadWarning(paths: readonly string[]): Finding {
  return {
    message: `hakube cannot read ${
      listNames(paths, 4)
    }, so it cannot check that no copy in the assets has this secret`,
    hint: `for an encrypted file, ${identityHint}`,
  };
}

/**
 * No node may get the key of etcd's CA, not even as a secret file. This also finds the keys of another cluster.
 * @throws UsageError
 */
export async function assertNoKeyIsNamed(
  target: RenderTarget,
  context: WorkspaceContext,
): Promise<void> {
  const { files } = context.ports;
  for (const { key, kind, reference } of target.inputs) {
    if (kind === "login-key" || kind === "pack") continue;
    const real = await realPathOf(reference, target, context);
    for (let assets = dirname(real); assets !== dirname(assets); assets = dirname(assets)) {
      if (
        !isPrivateAsset(relative(assets, real)) ||
        !await ifReadable(files.stat(join(assets, assetPaths.kubernetesCAKey)))
      ) continue;
      throw new UsageError(`"${reference}" (${key}) has private keys of the assets in ${assets}`, [
        "remove it from the definition; if someone else has put it there, ask why",
      ]);
    }
  }
}

/** These change the order in which a reviewer sees a text. The checks of scripts refuse them; data may need them. */
function findHiddenCharacters(inputs: readonly InputFile[]): Finding[] {
  return inputs.flatMap(({ reference, copy }) => {
    const text = new TextDecoder().decode(copy);
    const hasHidden = !text.includes("\0") && /[\u202a-\u202e\u2066-\u2069]/.test(text);
    return hasHidden
      ? [{ message: `${reference} has invisible characters, which can hide text from a reviewer` }]
      : [];
  });
}
