/** The versions that the lab can build, from its settings. */

const settings = await Deno.readTextFile(new URL("../lab/lib/settings.sh", import.meta.url));

/** Reads a version such as `etcd` or `containerd`. */
export function labVersion(name: string): string {
  const [, version] = new RegExp(`(?:^| )${name}=([\\d.]+)`, "m").exec(settings) ?? [];
  if (version === undefined) throw new Error(`the lab's settings have no ${name}`);
  return version;
}

/** Older releases of Kubernetes, oldest first, with the tags of their images. */
export const olderImages = [...settings.matchAll(/\[([\d.]+)\]='([\d.]+) ([\d.]+)'/g)]
  .map(([, version = "", coreDNS, pause]) => ({ version, coreDNS, pause }));

export const olderReleases = olderImages.map(({ version }) => version);
export const olderEtcd = labVersion("older_etcd");
export const newerEtcd = labVersion("newer_etcd");

/** The older releases that conda-forge has built, oldest first. */
export const condaReleases = /^conda_releases='(.*)'/m.exec(settings)?.[1]?.split(" ") ?? [];
