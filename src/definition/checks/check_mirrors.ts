import { isObject } from "../../json.ts";
import { extractCertificates } from "../certificates.ts";
import { type DefinitionDraft, draftMirrors, type LocatedMirror } from "../definition_draft.ts";
import type { DefinitionDeps } from "../definition_deps.ts";
import { errorAt, errorAtKey, type FindingAt, warningAt } from "../finding.ts";
import { dockerHub, meansDockerHub, registryServer } from "../image_name.ts";
import type { JsonPath } from "../json_path.ts";
import { quote } from "../../text.ts";
import { didYouMean } from "../suggest.ts";
import { checkCA } from "./check_ca.ts";
import { whenApplied } from "./when_applied.ts";

/** Checks `mirrors`. */
export function checkMirrors(draft: DefinitionDraft, deps: DefinitionDeps): FindingAt[] {
  return [
    ...draftMirrors(draft).flatMap((located) => checkMirror(located, deps)),
    ...draftMirrors(draft).flatMap(checkRegistryPath),
    ...checkDockerHub(draft, deps),
    ...checkManifestNames(draft, [...Object.keys(deps.networks), ...downloadedAddons(draft)]),
    ...checkPackageCAs(draft, deps),
  ];
}

function checkMirror({ path, mirror }: LocatedMirror, deps: DefinitionDeps): FindingAt[] {
  if (typeof mirror === "string") return checkUrl(path, mirror);
  if (mirror === undefined) return [];
  if (mirror.url === undefined) {
    return path[1] === "images"
      ? checkAccess(path, registryServer(`${path[2]}`), mirror, deps)
      : [];
  }
  return [
    ...checkUrl([...path, "url"], mirror.url),
    ...checkAccess(path, mirror.url, mirror, deps),
  ];
}

/** Checks the CA and the login for a server. With plain http, a CA has no effect and credentials are sent unencrypted. */
export function checkAccess(
  path: JsonPath,
  url: string,
  { ca, credentialsFile }: Partial<Record<"ca" | "credentialsFile", string | undefined>>,
  deps: DefinitionDeps,
): FindingAt[] {
  const isPlain = url.startsWith("http://");
  const findings: FindingAt[] = [];
  if (ca !== undefined) {
    findings.push(...checkCA([...path, "ca"], ca, deps));
    if (isPlain) {
      const message = `ca ${quote(ca)} has no effect, because ${quote(url)} does not use https`;
      const hint = "write an https URL, or remove ca";
      findings.push(errorAt([...path, "ca"], "ca-without-https", message, hint));
    }
  }
  if (credentialsFile !== undefined && isPlain) {
    const message = `the credentials in ${quote(credentialsFile)} would be sent unencrypted ` +
      `to ${quote(url)}`;
    const hint = "write an https URL";
    findings.push(errorAt([...path, "credentialsFile"], "login-without-https", message, hint));
  }
  return findings;
}

/**
 * Warns about the URL of a project in Harbor and similar registries, whose API is at `/v2/PROJECT`. containerd requests
 * `URL/v2/IMAGE` otherwise. Longer paths are usually those of Artifactory and Nexus, where that is right.
 */
function checkRegistryPath({ path, mirror }: LocatedMirror): FindingAt[] {
  const url = typeof mirror === "string" ? mirror : mirror?.url;
  if (path[1] !== "images" || url === undefined || !URL.canParse(url)) return [];
  const { origin, pathname } = new URL(url);
  const [project = "", ...others] = pathname.split("/").filter((part) => part !== "");
  if (project === "" || project === "v2" || others.length > 0) return [];
  const message = `containerd will look for images in ${origin}/${project}/v2/`;
  const hint = `if ${quote(project)} is a project of the registry, write "${origin}/v2/${project}"`;
  return [warningAt(path, "registry-path", message, hint)];
}

/** Docker Hub has one name in images and another one in URLs. containerd uses both as they are written. */
function checkDockerHub(
  { mirrors: { images = {} } = {} }: DefinitionDraft,
  deps: DefinitionDeps,
): FindingAt[] {
  return Object.entries(images).flatMap(([registry, mirror]) => {
    const path = ["mirrors", "images", registry];
    const url = typeof mirror === "string" ? mirror : mirror?.url;
    if ([dockerHub, "hub.docker.com"].includes(hostname(url) ?? "")) {
      const message = `${quote(url)} is a website, not the registry of Docker Hub`;
      const hint = `write "${registryServer(dockerHub)}"`;
      return [whenApplied(errorAt(path, "docker-hub", message, hint), deps)];
    }
    if (!meansDockerHub(registry) || dockerHub in images) return [];
    const what = url === undefined ? "login" : "mirror";
    const message = `containerd does not use the ${what} of ${quote(registry)} for Docker Hub`;
    return [warningAt(path, "docker-hub", message, `write "${dockerHub}" as the key`)];
  });
}

/** apt accepts only one CA per host. */
function checkPackageCAs(draft: DefinitionDraft, deps: DefinitionDeps): FindingAt[] {
  const { kubernetesPackages: kubernetes, containerdPackages: containerd } = draft.mirrors ?? {};
  if (typeof kubernetes !== "object" || typeof containerd !== "object") return [];
  const caText = (mirror: typeof kubernetes) =>
    mirror.ca && extractCertificates(deps.fileText(mirror.ca) ?? "");
  if (caText(kubernetes) === caText(containerd)) return [];
  if (hostname(kubernetes.url) !== hostname(containerd.url)) return [];
  const message = "kubernetesPackages and containerdPackages use the same host with different CAs";
  const path = ["mirrors", "containerdPackages"];
  return [errorAt(path, "different-cas", message, "use the same ca for both")];
}

function hostname(url: string | undefined): string | undefined {
  return url !== undefined && URL.canParse(url) ? new URL(url).hostname : undefined;
}

/** Programs disagree about the meaning of `.` and `..` in a URL. */
export function checkUrl(path: JsonPath, url: string): FindingAt[] {
  if (/[?&][\w-]*(token|password|secret|signature|sig|api[_-]?key)=/i.test(url)) {
    const message = "the URL has a secret in its query, and would be in scripts and logs";
    const hint = "use credentialsFile, or download the file and write its path";
    return [errorAt(path, "secret-in-url", message, hint)];
  }
  const hasDots = url.split("/").some((part) => part === "." || part === "..");
  if (URL.canParse(url) && !hasDots) return [];
  const hint = hasDots ? 'remove "." and ".." from the path' : undefined;
  return [errorAt(path, "url", `${quote(url)} is not a valid URL`, hint)];
}

function downloadedAddons({ addons = [] }: DefinitionDraft): string[] {
  return addons.flatMap(({ name, chart, manifest } = {}) =>
    isObject(chart ?? manifest) ? name ?? [] : []
  );
}

function checkManifestNames(draft: DefinitionDraft, manifests: readonly string[]): FindingAt[] {
  return Object.entries(draft.mirrors?.manifests ?? {}).flatMap(([name, mirror]) => {
    if (mirror === undefined || manifests.includes(name)) return [];
    const message = `there is no manifest ${quote(name)}`;
    const path = ["mirrors", "manifests", name];
    if (name === "none") return [warningAt(path, "unknown-manifest", message, "remove it")];
    return [errorAtKey(path, "unknown-manifest", message, didYouMean(name, manifests))];
  });
}
