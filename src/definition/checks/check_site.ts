import type { DefinitionDraft } from "../definition_draft.ts";
import type { DefinitionDeps } from "../definition_deps.ts";
import { errorAt, type FindingAt } from "../finding.ts";
import { checkCA } from "./check_ca.ts";

/** Checks `proxy` and `trustedCAs`. */
export function checkSite(draft: DefinitionDraft, deps: DefinitionDeps): FindingAt[] {
  const trusted = (draft.trustedCAs ?? []).flatMap((reference, index) =>
    reference === undefined ? [] : checkCA(["trustedCAs", index], reference, deps)
  );
  return [...checkProxy(draft), ...trusted];
}

function checkProxy({ proxy }: DefinitionDraft): FindingAt[] {
  if (proxy === undefined || Object.hasOwn(proxy, "http") || Object.hasOwn(proxy, "https")) {
    return [];
  }
  const message = 'proxy needs "http", "https" or both';
  return [errorAt(["proxy"], "no-proxy-url", message, "most sites use the same URL for both")];
}
