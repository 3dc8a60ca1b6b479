import { type DefinitionDraft, isInvalid } from "../definition_draft.ts";
import type { DefinitionDeps } from "../definition_deps.ts";
import { errorAt, type FindingAt } from "../finding.ts";
import {
  bundledHookName,
  defaultNetworkProvider,
  type HookKind,
  hookKinds,
  hookPath,
  isHookPath,
} from "../hook_references.ts";
import type { JsonPath } from "../json_path.ts";
import { formatLimit, isLargerThan, maxHookSize } from "../limits.ts";
import { quote } from "../../text.ts";
import { didYouMean } from "../suggest.ts";
import { pathHint } from "./path_hint.ts";
import { whenApplied } from "./when_applied.ts";

/** Checks that the hooks exist and are bash scripts. */
export function checkHooks(draft: DefinitionDraft, deps: DefinitionDeps): FindingAt[] {
  if (isInvalid(draft, "hooks")) return [];
  return hookKinds.flatMap((kind) => checkHook(draft, kind, deps));
}

function checkHook(draft: DefinitionDraft, kind: HookKind, deps: DefinitionDeps): FindingAt[] {
  const path = hookPath(draft, kind);
  const hooks = draft.hooks ?? {};
  const written = path[0] === "hooks" ? hooks[kind] : draft.podNetwork?.provider;
  if (kind === "networkProvider" && written === null) {
    const message = "networkProvider is null, but nodes do not become Ready without a pod network";
    return [
      errorAt(path, "no-network", message, 'write "none" if you install a pod network yourself'),
    ];
  }
  if (written === null || (written === undefined && Object.hasOwn(hooks, kind))) return [];
  const reference = written ?? (kind === "networkProvider" ? defaultNetworkProvider : undefined);
  if (reference === undefined) return [];
  if (!isHookPath(reference)) {
    const isKnown = deps.bundledHooks[kind].includes(bundledHookName(reference));
    return isKnown ? [] : [missingHook(path, kind, reference, deps)];
  }
  const hookText = deps.hookText(reference);
  const subject = `hook ${quote(reference)}`;
  const tooLarge = errorAt(
    path,
    "too-large",
    `${subject} is larger than ${formatLimit(maxHookSize)}`,
    "let the hook download large files",
  );
  if (hookText === undefined) {
    return [deps.isTooLarge(reference) ? tooLarge : missingHook(path, kind, reference, deps)];
  }
  const problem = hookTextProblem(hookText);
  if (problem === undefined) {
    return isLargerThan(hookText, maxHookSize) ? [whenApplied(tooLarge, deps)] : [];
  }
  const hint = hookText.includes("\r") ? lineEndHint : undefined;
  return [errorAt(path, "hook-text", `${subject} ${problem}`, hint)];
}

const lineEndHint = 'save it with LF line endings; for Git, add "*.sh eol=lf" to .gitattributes';

function missingHook(
  path: JsonPath,
  kind: HookKind,
  reference: string,
  deps: DefinitionDeps,
): FindingAt {
  if (isHookPath(reference)) {
    const message = `cannot read the ${kind} script ${quote(reference)}`;
    return errorAt(path, "hook-file", message, pathHint(reference));
  }
  const suggestion = didYouMean(bundledHookName(reference), deps.bundledHooks[kind]);
  const hint = `${suggestion} (for your own script, write ${quote(`./${reference}`)})`;
  return errorAt(path, "unknown-hook", `${kind} ${quote(reference)} is not a bundled hook`, hint);
}

// These characters change the text direction. They can make a script look different from what bash runs.
const directionMark = /[\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]/;

/**
 * Finds the reason why a text cannot be part of a boot script.
 * @returns the end of the sentence `hook "x" ...`, or undefined if the text is usable
 */
export function hookTextProblem(text: string): string | undefined {
  if (text.trim() === "") return "is empty";
  if (text.includes("\0")) return "contains a NUL character";
  // The decoder's replacement for invalid bytes.
  if (text.includes("\ufffd")) return "is not UTF-8";
  if (text.includes("\r")) return "has Windows line endings, which bash does not accept";
  if (directionMark.test(text)) {
    return "contains invisible characters that change the text direction";
  }
  const interpreter = /^#!\s*(.*)/.exec(text)?.[1];
  if (interpreter !== undefined && !/\b(?:ba|da)?sh\b/.test(interpreter)) {
    return "is not a bash script, according to its first line";
  }
  return undefined;
}
