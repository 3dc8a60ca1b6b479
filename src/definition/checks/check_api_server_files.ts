import { isObject } from "../../json.ts";
import type { DefinitionDraft } from "../definition_draft.ts";
import type { DefinitionDeps } from "../definition_deps.ts";
import { errorAt, type FindingAt } from "../finding.ts";
import { valueAt } from "../json_path.ts";
import type { ApiServerFlag } from "../keys/api_server_keys.ts";
import { quote } from "../../text.ts";
import { readYaml } from "../../formats/read_yaml.ts";
import { compareVersions } from "../version.ts";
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
    const problem = documentProblem(flag as ApiServerFlag, text, version);
    return [
      ...(flag === "oidc-ca-file" ? checkCA(path, reference, deps) : []),
      ...(problem ? [whenApplied(report(`${quote(reference)} ${problem}`), deps)] : []),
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

/** The kind of each file, and the release of Kubernetes that introduced its `v1`. */
const documents: Readonly<Partial<Record<ApiServerFlag, readonly [string, string?]>>> = {
  "authentication-config": ["AuthenticationConfiguration", "1.34"],
  "authorization-config": ["AuthorizationConfiguration", "1.32"],
  "audit-policy-file": ["Policy"],
  "admission-control-config-file": ["AdmissionConfiguration"],
  "tracing-config-file": ["TracingConfiguration", "1.34"],
};

/** @returns the end of a sentence about the file, or undefined */
function documentProblem(flag: ApiServerFlag, text: string, version: string): string | undefined {
  const [kind, stable] = documents[flag] ?? [];
  if (kind === undefined) return undefined;
  const document = parseDocument(text);
  if (typeof document === "string") return document;
  if (document["kind"] !== kind) return `does not have "kind: ${kind}"`;
  const { apiVersion } = document;
  const isTooNew = stable !== undefined && typeof apiVersion === "string" &&
    apiVersion.endsWith("/v1") &&
    compareVersions(version, `${stable}.0`) < 0;
  if (isTooNew) return `has the API version v1, which needs Kubernetes ${stable}; write v1beta1`;
  return harmfulContent[flag]?.(document);
}

function parseDocument(text: string): Record<string, unknown> | string {
  const { documents: [document, ...others] = [], problem } = readYaml(text);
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
