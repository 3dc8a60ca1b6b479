import type { ClusterDefinition, NamedChart } from "../../../definition/cluster_definition.ts";
import { isRegistryServer, parseImageName } from "../../../definition/image_name.ts";
import { UsageError } from "../../../errors.ts";
import type { DocumentFields } from "../../../json_document.ts";
import type {
  ContainerImage,
  Download,
  NeededSources,
  PackageRepository,
} from "../../../spec/sources/needed_sources.ts";
import type { imagesDocument } from "./images_documents.ts";
import { quoteForShell } from "../../../quote_for_shell.ts";

/** Everything to mirror, as text. */
export function sourcesText(definition: ClusterDefinition, sources: NeededSources): string {
  const { clusterName, kubernetesVersion, etcdVersion, containerdVersion } = definition;
  const { repositories, distributionPackages, files, images, unknown } = sources;
  return [
    `Cluster ${clusterName}: Kubernetes ${kubernetesVersion}, etcd ${etcdVersion}, ` +
    `containerd ${containerdVersion}`,
    "PACKAGES from signed repositories",
    ...repositories.map(repositoryText),
    "  from the distribution's own repositories\n" +
    `    ${distributionPackages.join(" ")}`,
    "FILES that masters download",
    ...files.map(fileText),
    `IMAGES (${images.length}), including those for hakube verify`,
    images.map(imageText).join("\n"),
    ...(unknown.length === 0 ? [] : [
      `UNKNOWN\n\n${unknown.map((one) => `  ${one}`).join("\n")}`,
    ]),
  ].join("\n\n") + "\n";
}

/** Everything to mirror, as JSON. */
export function sourcesFields(
  { clusterName, kubernetesVersion, etcdVersion, containerdVersion }: ClusterDefinition,
  sources: NeededSources,
): DocumentFields<typeof imagesDocument> {
  return {
    kind: "Images",
    clusterName,
    kubernetesVersion,
    etcdVersion,
    containerdVersion,
    ...sources,
    // Without the mirror's CA and the name of its credentials file, which are only for hakube.
    files: sources.files.map(({ what, version, architecture, sha256, origin, url, chart }) => ({
      what,
      version,
      architecture,
      origin,
      url,
      sha256,
      chart: chart && { repository: chart.repository, name: chart.name },
    })),
  };
}

function repositoryText(repository: PackageRepository): string {
  const { name, packages, dependencies, origin, url, keyUrl, keyFingerprint } = repository;
  const versioned = packages.map((one) => `${one.name}=${one.version}`).join(" ");
  const needs = dependencies.length === 0 ? "" : ` (depends on ${dependencies.join(" ")})`;
  return [
    `  ${name}: ${versioned}${needs}`,
    ...urlLines(origin, url),
    `    key       ${keyUrl}`,
    `              fingerprint ${keyFingerprint}`,
  ].join("\n");
}

function fileText({ what, version, architecture, sha256, origin, url, chart }: Download): string {
  return [
    `  ${what} ${version}${architecture === undefined ? "" : `, ${architecture}`}`,
    ...urlLines(origin, url),
    `    sha256    ${sha256}`,
    ...chart ? [`    download  ${pullCommand(chart)}`] : [],
  ].join("\n");
}

/** The command that downloads a chart by name. Only its repository knows the URL of the archive. */
export function pullCommand({ repository, name, version }: NamedChart): string {
  const chart = repository.startsWith("oci:")
    ? [`${repository}/${name}`]
    : [name, "--repo", repository];
  return ["helm", "pull", ...chart, "--version", version].map(quoteForShell).join(" ");
}

/** The official URL, and the URL of the mirror if there is one. */
function urlLines(origin: string, url: string): string[] {
  return [`    source    ${origin}`, ...(url === origin ? [] : [`    mirror    ${url}`])];
}

function imageText(source: ContainerImage): string {
  const { image, mirror, mirrored } = source;
  if (mirror === undefined || isInPlace(source)) return `  ${image}`;
  const { repository, tag } = parseImageName(image);
  const destination = mirrored ?? `${repository}:${tag} of ${mirror}`;
  return `  ${image}\n    mirror    ${destination}`;
}

/** An entry of `mirrors.images` can name the registry itself, only to log in to it. */
function isInPlace({ registry, mirror, mirrored }: ContainerImage): boolean {
  return mirror !== undefined && mirrored !== undefined && isRegistryServer(registry, mirror);
}

/**
 * Lists images or files as input for another program.
 * @throws UsageError when the format needs destinations and the definition has no mirror for a registry
 */
export function mirrorList(
  format: "list" | "crane" | "skopeo" | "aria2",
  { images, files }: NeededSources,
): string {
  if (format === "list") return images.map(({ image }) => `${image}\n`).join("");
  if (format === "aria2") return files.filter(({ chart }) => !chart).map(aria2Entry).join("");
  const copies = images.filter((image) => !isInPlace(image))
    .map((image) => ({ image, to: mirrorDestination(image) }));
  if (format === "crane") {
    return copies.map(({ image: { image }, to }) => `${image} ${to}\n`).join("");
  }
  return copies.map(({ image, to }) => `docker://${skopeoName(image)} docker://${to}\n`).join("");
}

/** skopeo accepts a tag or a digest, but not both. */
function skopeoName({ tagged, digest }: ContainerImage): string {
  return digest === undefined ? tagged : `${tagged.slice(0, tagged.lastIndexOf(":"))}@${digest}`;
}

function mirrorDestination({ tagged, registry, mirror, mirrored }: ContainerImage): string {
  if (mirrored !== undefined) return mirrored;
  if (mirror === undefined) {
    throw new UsageError(`the definition has no mirror for ${tagged}`, [
      `set mirrors.images["${registry}"] to the URL of your registry`,
      "to list images without destinations: --format list",
    ]);
  }
  throw new UsageError(`cannot copy ${tagged} to ${mirror}, because the URL has a path`, [
    "to list images without destinations: --format list",
  ]);
}

/** See "Input File" in aria2c(1): a URI, followed by indented options. */
function aria2Entry(
  { origin, url, packedAs = origin, sha256 }: NeededSources["files"][number],
): string {
  // Of the encoded characters, a line feed would start another option, and a slash could leave the directory.
  const out = new URL(url === origin ? packedAs : url).pathname.slice(1).replaceAll(
    /%(?!2f|7f)[2-7][0-9a-f]/gi,
    decodeURIComponent,
  );
  return `${origin}\n  out=${out}\n  checksum=sha-256=${sha256}\n`;
}
