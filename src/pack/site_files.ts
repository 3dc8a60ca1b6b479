import { stringify } from "yaml";
import { readTextTemplate } from "../assets/text_template.ts";
import type { ClusterDefinition, Mirror } from "../definition/cluster_definition.ts";
import { parseImageName } from "../definition/image_name.ts";
import type { Files } from "../ports.ts";
import { originalMirrors } from "../spec/sources/original_mirrors.ts";
import type { PackContents } from "./find_contents.ts";
import { registryPath } from "./image_entries.ts";
import type { PackedSuite } from "./packages/distribution_packages.ts";
import { type LoadedEntry, pathOf, textEntry } from "./entries.ts";

/** Stands for the URL of the web server, which is only known at the site. */
const site = "PACK_URL";

/** The files that help to serve a pack, and to point the nodes at it. */
export async function siteFiles(
  definition: ClusterDefinition,
  { entries, images, suites }: PackContents,
  files: Pick<Files, "read">,
): Promise<LoadedEntry[]> {
  const registries = new Set(images.map(({ image }) => parseImageName(image).registry));
  const types = new Map(
    entries.flatMap(({ path, mediaType }) => mediaType ? [[path, mediaType]] : []),
  );
  const nginx = await readTextTemplate(files, "pack/nginx.conf.eta");
  const sources = await readTextTemplate(files, "pack/apt.sources.eta");
  return [
    textEntry("mirrors.yaml", stringify({ mirrors: mirrorSettings(definition, [...registries]) })),
    textEntry("nginx.conf", nginx({ types })),
    // skopeo and crane ask for /v2/ before anything else.
    textEntry("v2/index.html", "{}\n"),
    ...Array.from(
      Map.groupBy(suites, ({ system }) => system),
      ([system, own]) => textEntry(`${system}.sources`, sources(sourcesFields(own))),
    ),
  ];
}

function sourcesFields(suites: readonly PackedSuite[]): object {
  // Both architectures share an entry if they can. Each node reads only its own.
  const groups = Map.groupBy(
    suites,
    ({ path, suite, components }) => `${path} ${suite} ${components}`,
  );
  return {
    site,
    distribution: suites[0]?.system.split("-")[0],
    entries: Array.from(groups.values(), (same) => ({
      ...same[0],
      architectures: same.map(({ architecture }) => architecture),
    })),
  };
}

/** The value of `mirrors` in a definition. Keys without a value are left out. */
function mirrorSettings(definition: ClusterDefinition, registries: readonly string[]): object {
  const { manifests, images: _, ...others } = originalMirrors(definition);
  const all = (mirrors: Readonly<Record<string, Mirror | undefined>>): object =>
    Object.fromEntries(Object.entries(mirrors).map(([key, one]) => [key, one && setting(one)]));
  return {
    ...all(others),
    manifests: all(manifests),
    images: Object.fromEntries(registries.map((one) => [one, `${site}/${registryPath(one)}`])),
  };
}

function setting({ url: origin, keyFingerprint, sha256: sums }: Mirror): string | object {
  const url = `${site}/${pathOf(origin)}`;
  const sha256 = sums["any"] ?? (Object.keys(sums).length > 0 ? sums : undefined);
  return (keyFingerprint ?? sha256) === undefined ? url : { url, keyFingerprint, sha256 };
}
