import { compareVersions } from "../../src/definition/version.ts";

/** The versions that the lab can build, from its settings. */

const settings = await Deno.readTextFile(new URL("../lab/lib/settings.sh", import.meta.url));

/** Reads a version such as `etcd` or `containerd`. */
export function labVersion(name: string): string {
  const [, version] = new RegExp(`(?:^| )${name}=([\\d.]+)`, "m").exec(settings) ?? [];
  if (version === undefined) throw new Error(`the lab's settings have no ${name}`);
  return version;
}

/** The releases of Kubernetes besides the default, oldest first, with the tags of their images. */
export const otherImages = [...settings.matchAll(/\[([\d.]+)\]='([\d.]+) ([\d.]+)'/g)]
  .map(([, version = "", coreDNS, pause]) => ({ version, coreDNS, pause }));

/** All releases of the lab, oldest first. */
export const labReleases = [...otherImages.map(({ version }) => version), labVersion("kubernetes")]
  .sort(compareVersions);

/** The releases before the default, oldest first. */
export const olderReleases = labReleases.slice(0, labReleases.indexOf(labVersion("kubernetes")));

/** The version of the source that the lab builds a release from. It can be a release candidate. */
export function sourceVersion(release: string): string {
  const [, candidate = ""] = /^candidate=(\S+)/m.exec(settings) ?? [];
  return candidate.startsWith(`${release}-`) ? candidate : release;
}

export const olderEtcd = labVersion("older_etcd");
export const newerEtcd = labVersion("newer_etcd");

/** The older releases that conda-forge has built, oldest first. */
export const condaReleases = /^conda_releases='(.*)'/m.exec(settings)?.[1]?.split(" ") ?? [];
