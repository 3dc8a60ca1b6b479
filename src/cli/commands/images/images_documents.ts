import * as z from "zod";
import { jsonDocument } from "../../../json_document.ts";

const packageShape = z.object({
  name: z.string().describe("Name of the package."),
  version: z.string().describe("Version for apt, for example `1.37.2-*`."),
});

const repositoryShape = z.object({
  name: z.enum(["Kubernetes", "containerd"]).describe("Name of the repository."),
  packages: z.array(packageShape).describe("Packages that hakube installs."),
  dependencies: z.array(z.string()).describe("Dependencies from the same repository."),
  origin: z.string().describe("Official URL."),
  url: z.string().describe(
    "URL that the nodes use. It differs from `origin` if there is a mirror.",
  ),
  keyUrl: z.string().describe("URL of the signing key."),
  keyFingerprint: z.string().describe("Expected fingerprint of the signing key."),
});

const fileShape = z.object({
  what: z.string().describe("Name of the software, for example `etcd`."),
  version: z.string().describe("Version of the software."),
  architecture: z.enum(["amd64", "arm64"]).optional().describe(
    "Absent if the file is the same for all architectures.",
  ),
  sha256: z.string().describe("SHA-256 of the file, in hex."),
  origin: z.string().describe("Official URL."),
  url: z.string().describe(
    "URL that the masters use. It differs from `origin` if there is a mirror.",
  ),
  chart: z.object({
    repository: z.string().describe("Its Helm repository, or its registry with `oci://`."),
    name: z.string().describe("Its name there."),
  }).optional().describe("Only for a chart by name. Then `origin` is not the URL of a file."),
});

const imageShape = z.object({
  image: z.string().describe("Full name with tag, and with digest if it is pinned."),
  registry: z.string().describe("Registry, for example `registry.k8s.io`."),
  digest: z.string().optional().describe("`sha256:…`. Absent if the image is not pinned."),
  tagged: z.string().describe("Name without digest."),
  mirror: z.string().optional().describe("URL of the mirror for this registry."),
  mirrored: z.string().optional().describe(
    "Name of the image in the mirror. Absent if the URL of the mirror has a path.",
  ),
});

export const imagesDocument = jsonDocument("Images", {
  commands: ["images"],
  meaning: "Everything that an air-gapped site must mirror.",
}, {
  clusterName: z.string().describe("Name of the cluster."),
  kubernetesVersion: z.string().describe("Kubernetes version."),
  etcdVersion: z.string().describe("etcd version."),
  containerdVersion: z.string().describe("containerd version."),
  repositories: z.array(repositoryShape).describe("Signed apt repositories to mirror."),
  distributionPackages: z.array(z.string())
    .describe("Packages from the distribution's own repositories."),
  files: z.array(fileShape).describe("Other files that masters download."),
  images: z.array(imageShape).describe("Images that nodes pull, sorted by name."),
  unknown: z.array(z.string()).describe(
    "Other things that may be downloaded, for example by your own hooks.",
  ),
});
