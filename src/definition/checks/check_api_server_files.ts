import { isObject } from "../../json.ts";
import type { DefinitionDraft } from "../definition_draft.ts";
import type { DefinitionDeps } from "../definition_deps.ts";
import { errorAt, type FindingAt } from "../finding.ts";
import { valueAt } from "../json_path.ts";
import type { ApiServerFlag } from "../keys/api_server_keys.ts";
import { listAlternatives, quote } from "../../text.ts";
import { readYaml } from "../../formats/read_yaml.ts";
import { compareVersions, minorVersion } from "../version.ts";
import { apiServerDocuments } from "./api_server_documents.ts";
import { findMismatches } from "./api_server_schemas.ts";
import { knownReleases, namesAfter } from "./kubernetes_names.ts";
import { checkCA } from "./check_ca.ts";
import { checkCopiedFile } from "./check_copied_file.ts";
import { whenApplied } from "./when_applied.ts";

/** Checks the files in `apiServerFiles`. With a wrong one, the API servers of a new cluster would never start. */
export function checkApiServerFiles(draft: DefinitionDraft, deps: DefinitionDeps): FindingAt[] {
  const version = draft.kubernetesVersion ?? deps.releases.defaultVersion;
  return Object.entries(draft.apiServerFiles ?? {}).flatMap(([flag, reference]) => {
    if (reference === undefined) return [];
    const path = ["apiServerFiles", flag];
    const report = (message: string, hint?: string) =>
      errorAt(path, "api-server-file", message, hint);
    const unusable = checkCopiedFile(path, "api-server-file", reference, deps);
    if (unusable !== undefined) return [unusable];
    const text = deps.fileText(reference) ?? "";
    const problems = documentProblems(flag as ApiServerFlag, text, minorVersion(version))
      .map(({ message }) => whenApplied(report(`${quote(reference)} ${message}`), deps));
    return [
      ...(flag === "oidc-ca-file" ? checkCA(path, reference, deps) : []),
      ...problems,
      ...conflictingFlags(draft, flag).map((other) =>
        whenApplied(
          report(
            `${flag} cannot be used with the argument ${quote(other)}`,
            "remove that argument from extraArgs",
          ),
          deps,
        )
      ),
    ];
  });
}

/** Something that is wrong with a file. */
export interface DocumentProblem {
  /** The end of a sentence about the file. */
  readonly message: string;
  /** The API server starts nevertheless, but without the setting that its author meant. */
  readonly isIgnored?: boolean;
}

/** A long file may have the same mistake in each of its rules. */
const maxProblems = 10;

/** Reads the text of a file as the API server of a minor release does. */
export function documentProblems(
  flag: ApiServerFlag,
  text: string,
  release: string,
): DocumentProblem[] {
  const { kind, strictFrom } = apiServerDocuments[flag] ?? {};
  if (kind === undefined) return [];
  const document = parseDocument(text);
  if (typeof document === "string") return [{ message: document }];
  const { apiVersion, kind: written, ...fields } = document;
  if (written !== kind) return [{ message: `does not have "kind: ${kind}"` }];
  const isKnown = knownReleases().includes(release);
  const message = harmfulContent[flag]?.(document) ??
    (isKnown ? versionProblem(kind, apiVersion, release) : undefined);
  if (message !== undefined) return [{ message }];
  const isStrict = strictFrom !== undefined && compareVersions(release, strictFrom) >= 0;
  return findMismatches(fields, kind, release).take(maxProblems).toArray()
    .map(({ message, isUnknownField = false }) => ({
      message,
      isIgnored: isUnknownField && !isStrict,
    }));
}

function versionProblem(kind: string, apiVersion: unknown, release: string): string | undefined {
  const versionsOf = (one: string): string[] => namesAfter(`${kind}:`, "fileVersions", one);
  const has = (one: string): boolean => versionsOf(one).some((version) => version === apiVersion);
  if (has(release)) return undefined;
  const later = knownReleases().find((one) => compareVersions(one, release) > 0 && has(one));
  const good = versionsOf(release).filter((version) => !version.includes("alpha"));
  const hint = `write ${listAlternatives(good.sort())}`;
  if (typeof apiVersion !== "string") return `has no apiVersion; ${hint}`;
  const reason = later === undefined
    ? `Kubernetes ${release} does not read`
    : `needs Kubernetes ${later}`;
  return `has the API version ${quote(apiVersion)}, which ${reason}; ${hint}`;
}

function parseDocument(text: string): Record<string, unknown> | string {
  const { documents: [document, ...others] = [], problem } = readYaml(text, {
    rules: "kubernetes",
  });
  return problem ??
    (isObject(document) && others.length === 0 ? document : "must contain one YAML object");
}

type ContentRule = (document: Record<string, unknown>) => string | undefined;

const harmfulContent: Readonly<Partial<Record<ApiServerFlag, ContentRule>>> = {
  "authentication-config": ({ anonymous }) => {
    const paths = fieldOfEach(valueAt(anonymous, ["conditions"]), "path");
    const isOpen = valueAt(anonymous, ["enabled"]) === true &&
      (paths.length === 0 || ["/livez", "/readyz"].every((path) => paths.includes(path)));
    return !isObject(anonymous) || isOpen
      ? undefined
      : "must allow anonymous requests to /livez and /readyz, which kubelets and load balancers send";
  },
  "authorization-config": ({ authorizers }) => {
    const types = fieldOfEach(authorizers, "type");
    return types.includes("Node") && types.includes("RBAC") && !types.includes("AlwaysAllow")
      ? undefined
      : "must have the authorizers Node and RBAC, and not AlwaysAllow";
  },
  "audit-policy-file": ({ rules }) =>
    fieldOfEach(rules, "level").some((level) => level !== "None")
      ? undefined
      : "has no rule that records anything",
};

function fieldOfEach(list: unknown, key: string): unknown[] {
  return Array.isArray(list) ? list.map((entry) => valueAt(entry, [key])) : [];
}

/** The API server does not start with a file and with the flags that it replaces. */
function conflictingFlags({ kubeadm, apiServerFiles }: DefinitionDraft, flag: string): string[] {
  const written = valueAt(kubeadm, ["clusterConfiguration", "apiServer", "extraArgs"]);
  const others = Object.keys(apiServerFiles ?? {}).filter((name) => name !== flag);
  const replaced = {
    "authentication-config": /^oidc-/,
    "authorization-config": /^authorization-(mode|webhook-)/,
  }[flag];
  return [...fieldOfEach(written, "name").map(String), ...others]
    .filter((name) => name === flag || replaced?.test(name));
}
