import { z } from "zod";
import { text } from "../text_formats.ts";
import { object, optional, required } from "./key.ts";

const download = (url: string) =>
  object({
    url: required(text("url"), {
      meaning: "URL of the file. A master downloads it, from `mirrors.manifests` if that has " +
        "the name of the add-on.",
      example: url,
    }),
    sha256: required(text("sha256"), {
      meaning: "SHA-256 of the file.",
      example: "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
    }),
  });

const document = z.record(z.string(), z.unknown());

/** The keys of an entry in `addons`. */
export const addonSchema = object({
  name: required(text("addon-name"), {
    meaning: "Name of the add-on, and of its Helm release.",
    example: "web",
  }),
  chart: optional(z.union([text("key-path"), download("https://charts.example/web-1.0.0.tgz")]), {
    meaning: "A Helm chart: the path of a directory or an archive, or `url` and `sha256`.",
    example: "./charts/web",
  }),
  manifest: optional(
    z.union([text("key-path"), download("https://files.example/web.yaml"), z.array(document)]),
    {
      meaning: "Kubernetes objects: the path of a file, `url` and `sha256`, or a list of objects.",
      example: "./web.yaml",
    },
  ),
  namespace: optional(text("namespace"), {
    meaning: "Namespace of the release, and of objects that name none. hakube creates it.",
    default: "default",
    example: "web",
  }),
  values: optional(document, {
    meaning: "Values for the chart. They become part of the assets, so they are not secret.",
    example: { replicas: 2 },
  }),
  secretFile: optional(text("key-path"), {
    meaning: "YAML file with mode 0600: more values for a chart, or more objects for a manifest. " +
      "It does not become part of the assets.",
    example: "./web.secret.yaml",
  }),
  images: optional(z.array(text("image")), {
    meaning: "The images that it needs, for `hakube images` and `hakube pack`.",
    example: ["registry.example/team/web:1.0.0"],
  }),
  once: optional(z.boolean(), {
    meaning: "Install it, but never change or delete it, so that Flux or Argo CD can take over.",
    default: false,
    example: true,
  }),
  parallel: optional(z.boolean(), {
    meaning: "Install new neighbors with this key in order, and only then wait for them. " +
      "Changes always wait.",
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
