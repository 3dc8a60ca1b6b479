import * as z from "zod";
import { text } from "../text_formats.ts";
import { type Key, object, optional, required } from "./key.ts";
import { file } from "./file_key.ts";

/** The keys for a server with its own CA or a login. */
export const access = {
  ca: optional(file("certificates"), {
    meaning: "PEM file with the CA that signed the server's certificate.",
    otherwise: "the CAs that the nodes trust",
    example: "./certificates/mirror-ca.pem",
  }),
  credentialsFile: optional(file("secret"), {
    meaning: "File with `user:password` and mode 0600, next to the definition or in `~/`. " +
      "`hakube render` does not need it.",
    example: "~/.config/mirror.login",
  }),
};

/** A URL, or an object with the URL and the keys that pin its content. */
function mirror<Pins extends Record<string, Key>>(example: string, pins: Pins, of = "mirror") {
  const format = of === "file" ? "file-url" : "url";
  const url = required(text(format), { meaning: `URL of the ${of}.`, example });
  return z.union([text(format), object({ url, ...pins, ...access })]);
}

/** A package repository. Packages are signed, so the key is pinned. */
function packages(meaning: string, signer: string, example: string) {
  const keyFingerprint = optional(text("key-fingerprint"), {
    meaning: "Fingerprint of the key that signs the packages.",
    otherwise: `the key of ${signer}`,
    example: "9DC858229FC7DD38854AE2D88D81803C0EBFCD88",
  });
  return optional(mirror(example, { keyFingerprint }), { meaning, example });
}

const checksum = {
  otherwise: "the checksum of the release",
  example: "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
};

const byArchitecture = object({
  amd64: optional(text("sha256"), { meaning: "Checksum for amd64.", ...checksum }),
  arm64: optional(text("sha256"), { meaning: "Checksum for arm64.", ...checksum }),
});

/** A server of archives. They are not signed, so the checksums are pinned. */
function archives(meaning: string, example: string) {
  const sha256 = optional(z.union([text("sha256"), byArchitecture]), {
    meaning: "SHA-256 of the archive: one checksum, or one for each architecture.",
    ...checksum,
  });
  return optional(mirror(example, { sha256 }), { meaning, example });
}

const manifestUrl = "https://mirror.example/kube-flannel.yml";

const manifest = mirror(manifestUrl, {
  sha256: optional(text("sha256"), { meaning: "SHA-256 of the file.", ...checksum }),
}, "file");

const registry = z.union([
  text("url"),
  object({
    url: optional(text("url"), {
      meaning: "URL of the mirror.",
      otherwise: "the registry itself",
      example: "https://images.example:5000",
    }),
    ...access,
  }),
]);

/** The keys of `mirrors`. */
export const mirrorsSchema = object({
  kubernetesPackages: packages(
    "Repository of Kubernetes packages. Nodes use `URL/core:/stable:/vMINOR/deb/`, or `rpm/` with dnf.",
    "the Kubernetes project",
    "https://mirror.example/kubernetes",
  ),
  containerdPackages: packages(
    "Repository of containerd. Nodes use `URL/debian`, `URL/ubuntu` or `URL/rhel`.",
    "Docker",
    "https://mirror.example/docker",
  ),
  etcdReleases: archives(
    "etcd archives. Nodes use `URL/vVERSION/etcd-vVERSION-linux-ARCH.tar.gz`.",
    "https://mirror.example/etcd",
  ),
  helmReleases: archives(
    "Helm archives, for `cilium` and for charts. Nodes use `URL/helm-vVERSION-linux-ARCH.tar.gz`.",
    "https://mirror.example/helm",
  ),
  manifests: optional(z.record(text("manifest-name"), manifest), {
    meaning: "URLs of charts and manifests, by the name of an add-on or of the pod network: " +
      "`flannel`, `calico`, `weave` or `cilium`.",
    example: { flannel: manifestUrl },
  }),
  images: optional(z.record(text("registry"), registry), {
    meaning: "Mirrors of image registries, by name of the registry. containerd pulls images from " +
      "them. For a project in Harbor, write `https://HOST/v2/PROJECT`. To log in to a registry " +
      "itself, write `credentialsFile` without `url`.",
    example: { "registry.k8s.io": "https://images.example:5000" },
  }),
});

/** The smallest value of `pack`. */
export const packExample = { file: "./site.tar", sha256: checksum.example };

/** The keys of `pack`. */
export const packSchema = object({
  file: required(file("pack"), {
    meaning: "The file, relative to the definition. It is only needed while a master lacks it.",
    example: packExample.file,
  }),
  sha256: required(text("sha256"), {
    meaning: "Its SHA-256, which `hakube pack` prints.",
    example: packExample.sha256,
  }),
});
