import { DefinitionError, type Problem } from "../errors.ts";
import { checkAddons } from "./checks/check_addons.ts";
import { checkAddresses } from "./checks/check_addresses.ts";
import { checkApiServerFiles } from "./checks/check_api_server_files.ts";
import { checkApplicationCheck } from "./checks/check_application_check.ts";
import { checkCertificates } from "./checks/check_certificates.ts";
import { checkCloud } from "./checks/check_cloud.ts";
import { checkDirectories } from "./checks/check_directories.ts";
import { checkEncoding } from "./checks/check_encoding.ts";
import { checkEtcdSettings } from "./checks/check_etcd.ts";
import { checkHooks } from "./checks/check_hooks.ts";
import { checkHostFiles } from "./checks/check_host_files.ts";
import { checkKubeadm } from "./checks/check_kubeadm.ts";
import { checkLoadBalancer } from "./checks/check_load_balancer.ts";
import { checkLogin } from "./checks/check_login.ts";
import { checkMasters } from "./checks/check_masters.ts";
import { checkMirrors } from "./checks/check_mirrors.ts";
import { checkFlagValues } from "./checks/check_flag_values.ts";
import { checkNames } from "./checks/check_names.ts";
import { checkNetworkProvider } from "./checks/check_network_provider.ts";
import { checkNetworks } from "./checks/check_networks.ts";
import { checkNodeMarks, checkRoomForPods } from "./checks/check_node_marks.ts";
import { checkOverrides } from "./checks/check_overrides.ts";
import { checkPackageManager } from "./checks/check_package_manager.ts";
import { checkPlaceholders } from "./checks/check_placeholders.ts";
import { checkPreflight } from "./checks/check_preflight.ts";
import { checkSecretFiles } from "./checks/check_secret_files.ts";
import { checkSite } from "./checks/check_site.ts";
import { checkSnapshots } from "./checks/check_snapshots.ts";
import { checkVersions } from "./checks/check_versions.ts";
import type { ClusterDefinition } from "./cluster_definition.ts";
import { completeDefinition } from "./complete_definition.ts";
import { type DefinitionDraft, makeDraft } from "./definition_draft.ts";
import type { DefinitionDeps } from "./definition_deps.ts";
import { type DefinitionInput, definitionSchema } from "./definition_schema.ts";
import { expandDefinition } from "./expand_definition.ts";
import { errorAt, type FindingAt, limitProblems, maxProblems, toProblem } from "./finding.ts";
import { toPointer } from "./json_path.ts";
import type { ParsedDefinition } from "./parse_definition.ts";
import { countFindings, invalidPaths, isOtherDocument, schemaFindings } from "./schema_findings.ts";
import { whenApplied } from "./checks/when_applied.ts";
import { checkAddonSources } from "./checks/check_addon_sources.ts";
import { checkUnquotedTexts } from "./checks/check_unquoted_texts.ts";
import { checkAddonDownloads } from "./checks/check_addon_downloads.ts";
import { checkRecipients } from "./checks/check_recipients.ts";

/** A valid definition and its warnings. */
export interface CheckedDefinition {
  readonly definition: ClusterDefinition;
  readonly warnings: readonly Problem[];
}

/** Rules that are skipped after a syntax error, because the end of the text may be missing. */
const completeTextRules = new Set(["missing-key", "no-master", "one-master", "two-masters"]);

/**
 * Checks a definition and applies its defaults.
 * @throws DefinitionError with all problems (at most the first 100), including warnings
 */
export function checkDefinition(
  parsed: ParsedDefinition,
  deps: DefinitionDeps,
): CheckedDefinition {
  const isTooLong = parsed.problems.length > maxProblems;
  if (isTooLong || (parsed.value === undefined && parsed.problems.length > 0)) {
    throw new DefinitionError(parsed.file, parsed.problems);
  }
  if (isOtherDocument(parsed.value)) {
    const finding = errorAt([], "other-document", "this is not a cluster definition", otherHint);
    throw new DefinitionError(parsed.file, [...parsed.problems, toProblem(finding, parsed)]);
  }
  const value = expandDefinition(parsed.value);
  const shape = checkShape(value);
  const isComplete = !parsed.problems.some(({ rule }) => rule === "syntax");
  const basic = withPlaceholders(value, [
    ...shape.findings,
    ...checkValues(shape.draft, deps),
  ]).filter(({ rule }) => isComplete || !completeTextRules.has(rule));
  const { input } = shape;
  const definition = input === undefined || [...parsed.problems, ...basic].some(isError)
    ? undefined
    : completeDefinition(input, deps);
  const findings = [
    ...basic,
    ...checkSettings(shape.draft, definition, deps),
    ...(definition === undefined ? [] : checkRoomForPods(shape.draft)),
    ...(definition && deps.examinesAddons ? checkAddonSources(definition, deps) : [])
      .map((finding) => whenApplied(finding, deps)),
    ...checkUnquotedTexts(shape.draft, parsed, deps),
  ];
  // Warnings must not hide the errors.
  const chosen = findings.length > maxProblems && findings.some(isError)
    ? findings.filter(isError)
    : findings;
  const located = chosen.slice(0, maxProblems)
    .map((finding) => toProblem(finding, parsed));
  const omitted = shape.omitted + findings.length - located.length;
  const problems = limitProblems([...parsed.problems, ...located], omitted);
  if (definition === undefined || problems.some(isError)) {
    throw new DefinitionError(parsed.file, problems);
  }
  return { definition, warnings: problems };
}

function isError({ severity }: Pick<FindingAt, "severity">): boolean {
  return severity === "error";
}

/**
 * Finds settings below `kubeadm` that are harmful, but that do not keep hakube from operating a cluster.
 * @param definition undefined if it has other errors
 */
function checkSettings(
  draft: DefinitionDraft,
  definition: ClusterDefinition | undefined,
  deps: DefinitionDeps,
): FindingAt[] {
  const findings = [
    ...checkNames(draft, deps),
    ...checkFlagValues(draft),
    ...checkOverrides(draft),
    ...checkEtcdSettings(draft),
    ...(definition === undefined ? [] : deps.checkMergedSettings(definition)),
  ];
  if (deps.changesSettings) return findings;
  return findings.map((finding) => ({ ...finding, severity: "warning" }));
}

const otherHint =
  "to create one: hakube init; it can read the inventory of Kubespray (--inventory)";

/** Reports only the placeholder where a value has other problems too. */
function withPlaceholders(value: unknown, findings: readonly FindingAt[]): FindingAt[] {
  const placeholders = checkPlaceholders(value);
  if (placeholders.length === 0) return [...findings];
  const paths = new Set(placeholders.map(({ path }) => toPointer(path)));
  return [
    ...placeholders,
    ...findings.filter(({ path, at }) => at === "key" || !paths.has(toPointer(path))),
  ];
}

interface Shape {
  /** The definition; undefined if the schema rejects it. */
  readonly input: DefinitionInput | undefined;
  readonly draft: DefinitionDraft;
  readonly findings: readonly FindingAt[];
  /** The number of findings that are not in the list. */
  readonly omitted: number;
}

function checkShape(value: unknown): Shape {
  const result = definitionSchema.safeParse(value);
  if (result.success) {
    return { input: result.data, draft: result.data, findings: [], omitted: 0 };
  }
  const { issues } = result.error;
  // There may be a million issues: describe the first ones and count the others.
  const findings = issues.slice(0, maxProblems).flatMap((issue) => schemaFindings(issue, value));
  const omitted = issues.reduce(
    (sum, issue, index) =>
      sum + Math.max(0, countFindings(issue) - (index < maxProblems ? maxProblems : 0)),
    0,
  );
  const draft = makeDraft(value, issues.flatMap(invalidPaths));
  return { input: undefined, draft, findings, omitted };
}

function checkValues(draft: DefinitionDraft, deps: DefinitionDeps): FindingAt[] {
  return [
    ...checkMasters(draft, deps.allowTwoMasters),
    ...checkAddresses(draft, deps),
    ...checkLogin(draft),
    ...checkNodeMarks(draft),
    ...checkNetworks(draft, deps),
    ...checkVersions(draft, deps),
    ...checkCertificates(draft),
    ...checkDirectories(draft),
    ...checkHooks(draft, deps),
    ...checkApplicationCheck(draft, deps),
    ...checkAddons(draft, deps),
    ...checkAddonDownloads(draft, deps),
    ...checkEncoding(draft).map((error) => whenApplied(error, deps)),
    ...checkCloud(draft, deps),
    ...checkNetworkProvider(draft, deps),
    ...checkLoadBalancer(draft),
    ...checkSite(draft, deps),
    ...checkSnapshots(draft, deps),
    ...checkRecipients(draft, deps),
    ...checkSecretFiles(draft, deps),
    ...checkMirrors(draft, deps),
    ...checkPackageManager(draft),
    ...checkKubeadm(draft, deps),
    ...checkApiServerFiles(draft, deps),
    ...checkHostFiles(draft, deps),
    ...checkPreflight(draft, deps),
  ];
}
