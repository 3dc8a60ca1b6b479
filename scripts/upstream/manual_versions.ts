import { awsReleases, awsRepository } from "../../src/catalog/aws.ts";
import { etcdSha256 } from "../../src/catalog/etcd.ts";
import { helm } from "../../src/catalog/helm.ts";
import { networkPoliciesImage, podNetworks } from "../../src/catalog/pod_networks.ts";
import { type PresetPin, presetPins, traefikTag } from "../../src/catalog/presets.ts";
import { defaultUrls } from "../../src/catalog/repositories.ts";
import { compareVersions } from "../../src/definition/version.ts";
import { newestVersion } from "./pins.ts";
import type { Project } from "./registry.ts";

/** A version in the catalog with values that no package registry has, so a person must update it. */
export interface ManualVersion {
  readonly name: string;
  readonly version: string;
  readonly project: Project;
  /** Whether to follow new minor releases too, and not only patch releases. */
  readonly anyMinor: boolean;
  /** The part of the catalog that this version stands for. A test fails if a part belongs to none. */
  readonly part: unknown;
  /** What the command shows. */
  readonly shows: string;
  readonly command: (newest: string) => string;
}

/** `pins.ts` updates flannel. */
const networkProjects: Record<Exclude<keyof typeof podNetworks, "flannel">, Project> = {
  calico: { repository: "projectcalico/calico", tagPrefix: "v" },
  cilium: { module: "github.com/cilium/cilium" },
  weave: { repository: "rajch/weave", tagPrefix: "v" },
};

/** A chart has other versions than its program. */
const presetProjects: Record<keyof typeof presetPins, Project> = {
  metricsServer: {
    repository: "kubernetes-sigs/metrics-server",
    tagPrefix: "metrics-server-helm-chart-",
  },
  localPath: { module: "github.com/rancher/local-path-provisioner" },
  metallb: { repository: "metallb/metallb", tagPrefix: "metallb-chart-" },
  gatewayApi: { module: "sigs.k8s.io/gateway-api" },
  traefik: { repository: "traefik/traefik-helm-chart", tagPrefix: "v" },
  certManager: { module: "github.com/cert-manager/cert-manager" },
  flux: { module: "github.com/fluxcd/flux2/v2" },
};

/** Everything in the catalog that `releases.ts` only reports. */
export const manualVersions: readonly ManualVersion[] = [
  ...newestOfEachMinor(Object.keys(etcdSha256)).map(etcd),
  {
    name: "Helm",
    version: helm.version,
    project: { module: "helm.sh/helm/v4" },
    anyMinor: true,
    part: helm,
    shows: "the checksums for src/catalog/helm.ts",
    command: (newest) =>
      `curl -fsSL ${defaultUrls.helmReleases}/helm-v${newest}-linux-{amd64,arm64}.tar.gz.sha256sum`,
  },
  ...entriesOf(networkProjects).flatMap(([name, project]) => network(name, project)),
  ...entriesOf(presetProjects).map(([name, project]) => preset(name, presetPins[name], project)),
  image(networkPoliciesImage, "sigs.k8s.io/kube-network-policies", "pod_networks.ts"),
  ...presetPins.traefik.images.map((name) => ({
    ...image(name, "github.com/traefik/traefik/v3", "presets.ts"),
    part: traefikTag,
  })),
  ...newestOfEachMinor(Object.values(awsReleases)).map((version, index, all) => ({
    ...image(`${awsRepository}:v${version}`, "k8s.io/cloud-provider-aws", "aws.ts"),
    anyMinor: index === all.length - 1,
    part: [awsRepository, version],
  })),
];

function etcd(version: string): ManualVersion {
  return {
    name: "etcd",
    version,
    project: { module: "go.etcd.io/etcd/server/v3" },
    anyMinor: false,
    part: etcdSha256,
    shows: "the new row for src/catalog/etcd.ts",
    command: (newest) =>
      `(echo '  "${newest}": {'; curl -fsSL ${defaultUrls.etcdReleases}/v${newest}/SHA256SUMS |` +
      ` sed -nE 's/^([0-9a-f]+) .*-linux-(a..64)\\.tar\\.gz$/    \\2: "\\1",/p'; echo '  },')`,
  };
}

function network(name: keyof typeof podNetworks, project: Project): ManualVersion[] {
  const part = podNetworks[name];
  const known = [...part.releases, ...part.earlierReleases ?? []].map(({ version }) => version);
  return newestOfEachMinor(known).map((version, index, all) => ({
    name,
    version,
    project,
    anyMinor: index === all.length - 1,
    part,
    shows: "the checksum for src/catalog/pod_networks.ts. The file names the images",
    command: (newest) => `curl -fsSL ${part.url(newest)} | sha256sum`,
  }));
}

function preset(name: string, part: PresetPin, project: Project): ManualVersion {
  const { url } = part.file;
  const version = versionIn(url);
  return {
    name: `${name} ${url.endsWith(".tgz") ? "chart" : "manifest"}`,
    version,
    project,
    anyMinor: true,
    part,
    shows: "the checksum for src/catalog/presets.ts. The file names the images",
    command: (newest) => `curl -fsSL ${url.replaceAll(version, newest)} | sha256sum`,
  };
}

/** Not every release of a program has an image. */
function image(name: string, module: string, file: string): ManualVersion {
  const version = versionIn(name);
  return {
    name: name.slice(0, name.indexOf(":")),
    version,
    project: { module },
    anyMinor: true,
    part: name,
    shows: `whether the image exists, for src/catalog/${file}`,
    command: (newest) => `crane digest ${name.replace(version, newest)}`,
  };
}

/** @returns oldest first */
function newestOfEachMinor(versions: readonly string[]): string[] {
  return [...new Set(versions.map((version) => newestVersion(version, versions)))]
    .sort(compareVersions);
}

function versionIn(text: string): string {
  return /\d+\.\d+\.\d+/.exec(text)?.[0] ?? "";
}

function entriesOf<Key extends string>(projects: Record<Key, Project>): [Key, Project][] {
  return Object.entries(projects) as [Key, Project][];
}
