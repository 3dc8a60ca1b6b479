import { imagesIn } from "./object_images.ts";
import { itemsOf, readManifest } from "./read_manifest.ts";
import { fullImageName, parseImageName } from "../image_name.ts";
import { valueAt } from "../json_path.ts";
import { textFormats } from "../text_formats.ts";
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
  const objects = documents.flatMap((found) => found ?? []);
  const crds = objects.filter((object) => kindOf(object) === "CustomResourceDefinition");
  // A CRD only describes fields, and no word of a Secret may be printed.
  const searched = objects.filter((object) =>
    !["CustomResourceDefinition", "Secret"].includes(kindOf(object))
  );

  const inContainers = imagesIn(searched);
  const images = sortedOnce(inContainers.filter(canBePulled).map(fullImageName));
  const invalid = inContainers.filter((name) => !canBePulled(name));
  const elsewhere = mentionsIn(searched).filter((word) => !invalid.includes(word)).map(
    fullImageName,
  ).filter(isImage);
  return {
    images,
    mentioned: sortedOnce([...invalid, ...elsewhere]).filter((name) => !images.includes(name)),
    apis: crds.flatMap(apisOf),
    unread: documents.filter((found) => found === undefined).length,
  };
}

function kindOf(object: unknown): string {
  return String(valueAt(object, ["kind"]));
}

function sortedOnce(names: readonly string[]): string[] {
  return [...new Set(names)].sort();
}

function canBePulled(name: string): boolean {
  // Istio replaces the image "auto" when a pod starts.
  return name !== "auto" && isImage(fullImageName(name));
}

/** Returns the objects of a document, or undefined if it is no YAML. Charts often render a key twice, and Helm takes the last one. */
function readDocument(text: string): readonly unknown[] | undefined {
  const { objects, problem } = readManifest(text, { mayBeEmpty: true });
  if (problem === undefined) return objects;
  const [document] = parseYamlSyntax(text, { rules: "kubernetes" }).documents ?? [];
  if (document === undefined || document.errors.length > 0) return undefined;
  const { value } = documentValue(document);
  return value === undefined ? undefined : itemsOf(value);
}

function isImage(name: string): boolean {
  return textFormats.image.pattern.test(name);
}

/** Collects the words that look like images, in all texts below a value. @param key that has this value */
function mentionsIn(value: unknown, key = ""): string[] {
  if (typeof value === "object") {
    // A variable of the environment has its name next to its value.
    const name = String(valueAt(value, ["name"]));
    return Object.entries(value ?? {}).flatMap(([inner, item]) =>
      mentionsIn(item, inner === "value" ? name : inner)
    );
  }
  const words = typeof value === "string" ? value.split(/[\s"'=,]+/) : [];
  return words.filter((word, index) => looksLikeImage(word, words[index - 1] ?? key));
}

/** A short name such as `nginx:1.27` only counts if the word before it speaks of an image. */
function looksLikeImage(word: string, wordBefore: string): boolean {
  if (isImage(word) || wordBefore === "image:") return true;
  const hasTag = /\w:\w/.test(word);
  return hasTag && /image/i.test(wordBefore);
}

/** Helm names each version of a CRD twice: as `group/version`, and as `group/version/Kind`. */
function apisOf(crd: unknown): string[] {
  const group = valueAt(crd, ["spec", "group"]);
  const kind = valueAt(crd, ["spec", "names", "kind"]);
  const versions = [valueAt(crd, ["spec", "versions"])].flat().map((one) => valueAt(one, ["name"]));
  return versions.flatMap((version) => [`${group}/${version}`, `${group}/${version}/${kind}`])
    .filter((api) => /^[\w./-]{1,400}$/.test(api));
}

/**
 * The new value of `images`. A found image takes the place of another version of itself, if only one can be meant.
 * The other entries stay, because people add what no rendering shows.
 */
export function updatedImages(
  listed: readonly string[],
  { images, mentioned }: Pick<FoundImages, "images" | "mentioned">,
): string[] {
  const found = [...images, ...mentioned.filter(isImage)];
  const listedInFull = listed.map(fullImageName);
  const unlisted = found.filter((image) => !listedInFull.includes(image));
  const stale = listed.filter((image) => !found.includes(fullImageName(image)));

  const updated = listed.map((entry) => {
    const isSameImage = (image: string): boolean => withoutVersion(image) === withoutVersion(entry);
    const isOnlyStaleVersion = stale.includes(entry) && stale.filter(isSameImage).length === 1;
    return isOnlyStaleVersion ? unlisted.find(isSameImage) ?? entry : entry;
  });
  const added = images.filter((image) => unlisted.includes(image) && !updated.includes(image));
  return [...updated, ...added];
}

function withoutVersion(image: string): string {
  const { registry, repository } = parseImageName(image);
  return `${registry}/${repository}`;
}
