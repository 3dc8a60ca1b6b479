import { releases } from "../../src/catalog/kubernetes.ts";
import { compareVersions, minorVersion } from "../../src/definition/version.ts";
import type { SourceFile } from "../source_file.ts";

/** A version of a Go module that this repository names. */
export interface Pin {
  readonly module: string;
  readonly path: string;
  /** The texts before the version, in this order. */
  readonly place: readonly string[];
  /** Whether to follow new minor releases too, and not only patch releases. */
  readonly anyMinor?: boolean;
  /** A file of the module from which other values come, and their places. */
  readonly file?: string;
  readonly others?: readonly OtherValue[];
}

interface OtherValue {
  readonly place: readonly string[];
  /** Finds the value in the module's file. */
  readonly find: (text: string) => string | Promise<string>;
}

/** A new value, and where it comes from. */
export interface NewValue extends Pick<Pin, "path" | "place"> {
  readonly value: string;
  readonly source: string;
}

const catalog = "src/catalog/kubernetes.ts";
const flannel = "src/catalog/pod_networks.ts";
const lab = "tests/lab/lib/settings.sh";

/** The module with kubeadm's constants, which name the versions that belong to a release. */
export const kubernetes = {
  module: "k8s.io/kubernetes",
  file: "cmd/kubeadm/app/constants/constants.go",
};
/** Finds the version of CoreDNS in kubeadm's constants. */
export const coreDNS = firstMatch(/CoreDNSVersion = "v(.*)"/);
/** Finds the version of the pause image in kubeadm's constants. */
export const pause = firstMatch(/PauseVersion = "(.*)"/);
const cniPlugin = firstMatch(/flannel-cni-plugin:(\S+)/);

const flannelModule = {
  module: "github.com/flannel-io/flannel",
  file: "Documentation/kube-flannel.yml",
  anyMinor: true,
};

/** All versions that `releases.ts` can update. */
export const pins: readonly Pin[] = [
  ...releases.map(({ minor }) => ({
    ...kubernetes,
    path: catalog,
    place: [`minor: "${minor}"`, 'newestPatch: "'],
    others: [
      { place: [`minor: "${minor}"`, 'pause: "'], find: pause },
      { place: [`minor: "${minor}"`, 'coreDNS: "'], find: coreDNS },
    ],
  })),
  {
    ...flannelModule,
    path: flannel,
    place: ["const flannel =", 'version: "'],
    others: [
      { place: ["const flannel =", 'sha256: "'], find: sha256 },
      { place: ["flannel-io/flannel:v"], find: firstMatch(/flannel-io\/flannel:v(\S+)/) },
      { place: ["flannel-cni-plugin:"], find: cniPlugin },
    ],
  },
  {
    ...kubernetes,
    path: lab,
    place: ["\nkubernetes="],
    others: [{ place: [" coredns="], find: coreDNS }, { place: [" pause="], find: pause }],
  },
  { module: "github.com/containernetworking/plugins", path: lab, place: [" cni_plugins="] },
  {
    module: "github.com/google/go-containerregistry",
    path: lab,
    place: ["\ncrane="],
    anyMinor: true,
  },
  {
    module: "github.com/versity/versitygw",
    path: lab,
    place: ["\nversitygw="],
    anyMinor: true,
  },
  {
    ...flannelModule,
    path: lab,
    place: ["\nflannel="],
    others: [{ place: [" flannel_cni_tag="], find: cniPlugin }],
  },
];

/** Files with examples that name the current versions. */
const examples =
  /^(samples\/|docs\/(air-gapped|change|networks|troubleshooting)\b|docs\/development\/lab|src\/definition\/(definition_schema|keys\/pod_network_keys))/;

/** Returns the newest version that a pin may have, or its current version if there is no newer one. */
export function newestVersion(
  version: string,
  published: readonly string[],
  anyMinor = false,
): string {
  const releases = published.filter((other) =>
    /^[\d.]+$/.test(other) && (anyMinor || minorVersion(other) === minorVersion(version))
  );
  return [version, ...releases].toSorted(compareVersions).at(-1) ?? version;
}

/** Reads a value. @throws Error if the file has no such place */
export function readValue(text: string, place: readonly string[]): string {
  return /^[\w.-]*/.exec(text.slice(endOf(text, place)))?.[0] ?? "";
}

/** Writes new values into files, and into the examples that name the old ones. @returns the files that change */
export function updateFiles(
  files: readonly SourceFile[],
  values: readonly NewValue[],
): SourceFile[] {
  const texts = new Map(files.map(({ path, text }) => [path, text]));
  for (const { path, place, value } of values) {
    const text = texts.get(path) ?? "";
    const start = endOf(text, place);
    const old = readValue(text, place);
    texts.set(path, text.slice(0, start) + value + text.slice(start + old.length));
    const mention = new RegExp(`(?<![\\d.])${RegExp.escape(old)}(?!\\d|\\.\\d)`, "g");
    for (const [example, content] of texts) {
      if (examples.test(example)) texts.set(example, content.replace(mention, value));
    }
  }
  return files.map(({ path }) => ({ path, text: texts.get(path) ?? "" }))
    .filter(({ text }, index) => text !== files[index]?.text);
}

function endOf(text: string, place: readonly string[]): number {
  return place.reduce((from, before) => {
    const at = text.indexOf(before, from);
    if (at < 0) throw new Error(`not found: ${place.join(" … ")}`);
    return at + before.length;
  }, 0);
}

function firstMatch(pattern: RegExp): (text: string) => string {
  return (text) => {
    const [, value] = pattern.exec(text) ?? [];
    if (value === undefined) throw new Error(`not found: ${pattern}`);
    return value;
  };
}

async function sha256(text: string): Promise<string> {
  const digest = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(text));
  return new Uint8Array(digest).toHex();
}
