import { completeAddon } from "../../../src/definition/addons/complete_addon.ts";
import type { ClusterDefinition, Mirror } from "../../../src/definition/cluster_definition.ts";
import type { Http } from "../../../src/ports.ts";
import { checkImages } from "../../../src/preflight/check_images.ts";
import { measureImages } from "../../../src/preflight/measure_images.ts";
import { NodeFindings } from "../../../src/preflight/preflight_checks.ts";
import type { Credentials } from "../../../src/spec/site/mirror_access.ts";
import { definitionDeps } from "../samples/definition_deps.ts";
import { FixedClock } from "../fakes/fixed_clock.ts";
import { resolvedDefinition, resolvedNode } from "../samples/resolved_definition.ts";

/** A definition with these mirrors for registries, and an add-on with these images. */
export function withImages(
  mirrors: Readonly<Record<string, Partial<Mirror> & Pick<Mirror, "url">>>,
  images: string[] = [],
): ClusterDefinition {
  const base = resolvedDefinition();
  const none = { keyFingerprint: undefined, sha256: {}, ca: undefined, credentialsFile: undefined };
  const complete = Object.entries(mirrors).map(([name, one]) => [name, { ...none, ...one }]);
  return {
    ...base,
    mirrors: { ...base.mirrors, images: Object.fromEntries(complete) },
    addons: [completeAddon({ name: "a", manifest: [], images }, definitionDeps())],
  };
}

export interface ImageSituation {
  /** The content of the file `./login`. */
  readonly login?: Credentials;
  readonly hasCluster?: boolean;
}

/** What preflight says about the images of a new worker, as `severity: measured (hint)`. */
export async function imageFindings(
  definition: ClusterDefinition,
  http: Http,
  { login, hasCluster = false }: ImageSituation = {},
): Promise<string[]> {
  const problems = await measureImages(
    resolvedNode("worker", "w0", "10.88.0.20"),
    { architecture: "arm64", joined: false },
    http,
    { definition, credentials: new Map(login && [["./login", login]]), clock: new FixedClock() },
  );
  const findings = new NodeFindings("w0");
  const assets = { caSha256: [], etcdClusterId: hasCluster ? "1" : undefined };
  checkImages(problems, { definition, assets }, findings);
  return findings.found.map(({ severity, message, hint }) =>
    `${severity}: ${message}${hint === undefined ? "" : ` (${hint})`}`
  );
}
