import * as z from "zod";
import { text } from "../text_formats.ts";
import { object, optional, required } from "./key.ts";
import { access } from "./mirror_keys.ts";
import { file } from "./file_key.ts";

const sha256 = required(text("sha256"), {
  meaning: "SHA-256 of the file. `hakube addons pin` writes it.",
  example: "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
});

const remoteChart = object({
  repository: optional(text("chart-repository"), {
    meaning: "A Helm repository, or `oci://` with a registry and a path, without the chart's name.",
    example: "https://charts.example",
  }),
  name: optional(text("chart-name"), {
    meaning: "Name of the chart in `repository`.",
    example: "web",
  }),
  version: optional(text("chart-version"), {
    meaning: "Its exact version, as `repository` spells it.",
    example: "1.0.0",
  }),
  url: optional(text("file-url"), {
    meaning: "URL of the archive, instead of `repository`, `name` and `version`.",
    example: "https://charts.example/web-1.0.0.tgz",
  }),
  sha256,
  ...access,
});

const remoteManifest = object({
  url: required(text("file-url"), {
    meaning: "URL of the file.",
    example: "https://files.example/web.yaml",
  }),
  sha256,
  ...access,
});

const document = z.record(z.string(), z.unknown());

/** The keys of an entry in `addons`. */
export const addonSchema = object({
  name: required(text("addon-name"), {
    meaning: "Name of the add-on, and of its Helm release.",
    example: "web",
  }),
  chart: optional(z.union([file("chart"), remoteChart]), {
    meaning: "A Helm chart: the path of a directory or an archive, or an object that says " +
      "where a master downloads it.",
    example: "./charts/web",
  }),
  manifest: optional(
    z.union([file("manifest"), remoteManifest, z.array(document)]),
    {
      meaning:
        "Kubernetes objects: the path of a file, a directory or a kustomization's directory, " +
        "`url` and `sha256`, or a list of objects.",
      example: "./web.yaml",
    },
  ),
  namespace: optional(text("namespace"), {
    meaning: "Namespace of the release, and of objects that name none. hakube creates it.",
    default: "default",
    example: "web",
  }),
  values: optional(z.union([document, file("text"), z.array(file("text"))]), {
    meaning:
      "Values for the chart: an object, a file, or a list of files in which later ones win. " +
      "They become part of the assets, so they are not secret.",
    example: { replicas: 2 },
  }),
  secretFile: optional(file("secret"), {
    meaning: "YAML file with mode 0600: more values for a chart, or more objects for a manifest. " +
      "It does not become part of the assets.",
    example: "./web.secret.yaml",
  }),
  images: optional(z.array(text("image")), {
    meaning: "The images that it needs, for `hakube images` and `hakube pack`. " +
      "`hakube addons images` writes them.",
    example: ["registry.example/team/web:1.0.0"],
  }),
  once: optional(z.boolean(), {
    meaning: "Install it, but never change or delete it, so that Flux or Argo CD can take over.",
    default: false,
    example: true,
  }),
  parallel: optional(z.boolean(), {
    meaning: "If several add-ons in a row have this key, their first installation does not wait " +
      "for one to be ready before the next starts. Later changes always wait.",
    default: false,
    example: true,
  }),
  wait: optional(z.boolean(), {
    meaning:
      "Wait until it is ready, before the next add-on starts and before old objects are deleted.",
    default: true,
    example: false,
  }),
  skipSchemaValidation: optional(z.boolean(), {
    meaning:
      "Do not let Helm check `values` against the chart's schema, which may need the internet.",
    default: false,
    example: true,
  }),
  timeout: optional(text("duration"), {
    meaning: "How long it may take to become ready, from `10s` to `2h`.",
    default: "5m",
    example: "15m",
  }),
});

/** An entry of `addons` as written, after the schema has accepted it. */
export type AddonInput = z.infer<typeof addonSchema>;

/** A chart or a manifest on a server, as written. */
export type RemoteInput = z.infer<typeof remoteChart>;
