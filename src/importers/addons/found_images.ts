import { imagesIn } from "../../definition/addons/object_images.ts";
import { itemsOf, readManifest } from "../../definition/addons/read_manifest.ts";
import { fullImageName, parseImageName } from "../../definition/image_name.ts";
import { valueAt } from "../../definition/json_path.ts";
import { textFormats } from "../../definition/text_formats.ts";
import { documentValue } from "../../formats/read_yaml.ts";
import { parseYamlSyntax } from "../../formats/yaml_syntax.ts";

/** What the objects of an add-on say about images. */
export interface FoundImages {
  /** Those of its containers, with registry and tag. */
  readonly images: readonly string[];
  /** What looks like an image elsewhere, such as in an argument of an operator, or is no valid name. */
  readonly mentioned: readonly string[];
  /** The APIs of its CRDs, as Helm names them to the charts that follow. */
  readonly apis: readonly string[];
  /** How many documents hakube cannot read. */
  readonly unread: number;
}

/** Searches manifests, or the output of Helm. */
export function findImages(texts: readonly string[]): FoundImages {
  const documents = texts.flatMap((text) => text.split(/^---(?=\s)/m)).map(readDocument);
  const { CustomResourceDefinition: crds = [], Secret: _, ...rest } = Object.groupBy(
    documents.flatMap((objects) => objects ?? []),
    (object) => String(valueAt(object, ["kind"])),
  );
  const objects = Object.values(rest).flat();
  // Istio replaces the image "auto" when a pod starts.
  const { valid = [], other = [] } = Object.groupBy(
    imagesIn(objects),
    (name) => name !== "auto" && isImage(fullImageName(name)) ? "valid" : "other",
  );
  const images = [...new Set(valid.map(fullImageName))].sort();
  const mentioned = [
    ...other,
    ...mentionsIn(objects).filter((one) => !other.includes(one)).map(fullImageName).filter(isImage),
  ];
  return {
    images,
    mentioned: [...new Set(mentioned)].filter((one) => !images.includes(one)).sort(),
    apis: crds.flatMap(apisOf),
    unread: documents.filter((one) => one === undefined).length,
  };
}

/** Charts often render a key twice, and Helm takes the last one. */
function readDocument(text: string): readonly unknown[] | undefined {
  const { objects, problem } = readManifest(text, { mayBeEmpty: true });
  if (problem === undefined) return objects;
  const [document] = parseYamlSyntax(text, { rules: "kubernetes" }).documents ?? [];
  const { value } = document?.errors.length === 0 ? documentValue(document) : {};
  return value === undefined ? undefined : itemsOf(value);
}

function isImage(name: string): boolean {
  return textFormats.image.pattern.test(name);
}

function mentionsIn(value: unknown, key = ""): string[] {
  if (typeof value === "object") {
    // A variable of the environment has its name next to its value.
    const name = String(valueAt(value, ["name"]));
    return Object.entries(value ?? {}).flatMap(([inner, item]) =>
      mentionsIn(item, inner === "value" ? name : inner)
    );
  }
  const words = typeof value === "string" ? value.split(/[\s"'=,]+/) : [];
  return words.filter((word, index) => {
    const before = words[index - 1] ?? key;
    return isImage(word) || before === "image:" ||
      /image/i.test(before) && /\w:\w/.test(word);
  });
}

function apisOf(crd: unknown): string[] {
  const [group, kind] = [valueAt(crd, ["spec", "group"]), valueAt(crd, ["spec", "names", "kind"])];
  return [valueAt(crd, ["spec", "versions"])].flat().map((one) =>
    `${group}/${valueAt(one, ["name"])}`
  )
    .flatMap((api) => [api, `${api}/${kind}`]).filter((api) => /^[\w./-]{1,400}$/.test(api));
}

/**
 * The new value of `images`. A found image takes the place of another version of itself, if only one can be meant.
 * The other entries stay, because people add what no rendering shows.
 */
export function updatedImages(
  listed: readonly string[],
  { images, mentioned }: Pick<FoundImages, "images" | "mentioned">,
): string[] {
  const nameOf = (image: string): string => {
    const { registry, repository } = parseImageName(image);
    return `${registry}/${repository}`;
  };
  const found = [...images, ...mentioned.filter(isImage)];
  const known = new Set(listed.map(fullImageName));
  const stale = Map.groupBy(listed.filter((one) => !found.includes(fullImageName(one))), nameOf);
  const updated = listed.map((old) => {
    const isOnlyOne = String(stale.get(nameOf(old))) === old;
    const newer = isOnlyOne && found.find((one) => !known.has(one) && nameOf(one) === nameOf(old));
    if (newer) known.add(newer);
    return newer || old;
  });
  return [...updated, ...images.filter((one) => !known.has(one))];
}
