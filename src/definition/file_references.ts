import type { ParsedDefinition } from "./parse_definition.ts";

/**
 * Lists the CAs, manifests, values and files for nodes whose text {@link DefinitionFacts} must provide. Accepts any input and skips
 * invalid references, which `checkDefinition` reports.
 */
export function fileReferences(parsed: ParsedDefinition): string[] {
  const { value } = parsed;
  const trusted = record(value)["trustedCAs"];
  return [
    ...(Array.isArray(trusted) ? trusted : []),
    ...serversIn(value).map((mirror) => mirror["ca"]),
    s3In(value)["ca"],
    ...addonsIn(value).map((addon) => addon["manifest"]),
    ...addonsIn(value).flatMap((addon) => addon["values"]),
    ...Object.values(record(record(value)["apiServerFiles"])),
    ...hostFileReferences(parsed),
  ].filter(isReference);
}

/** Lists the files in `host`, of the cluster and of its nodes. */
export function hostFileReferences({ value }: ParsedDefinition): string[] {
  const { masters, workers } = record(value);
  return [value, masters, workers].flat()
    .flatMap((owner) => Object.values(record(record(record(owner)["host"])["files"])))
    .map((file) => record(file)["source"] ?? file).filter(isReference);
}

/** Lists the paths of charts. */
export function chartReferences({ value }: ParsedDefinition): string[] {
  return addonsIn(value).map((addon) => addon["chart"]).filter(isReference);
}

/** Lists the paths of manifests, which can be files or directories. */
export function manifestReferences({ value }: ParsedDefinition): string[] {
  return addonsIn(value).map((addon) => addon["manifest"]).filter(isReference);
}

/** Lists the files with secrets, which only `hakube install` reads: credentials, the cloud configuration, and those of add-ons. */
export function secretFileReferences({ value }: Pick<ParsedDefinition, "value">): string[] {
  return [
    ...serversIn(value).map((mirror) => mirror["credentialsFile"]),
    s3In(value)["credentialsFile"],
    record(record(value)["hooks"])["cloudProviderConfig"],
    ...addonsIn(value).map((addon) => addon["secretFile"]),
  ].filter(isReference);
}

/** Lists the secret files of add-ons. */
export function addonSecretReferences({ value }: ParsedDefinition): string[] {
  return addonsIn(value).map((addon) => addon["secretFile"]).filter(isReference);
}

function serversIn(value: unknown): Record<string, unknown>[] {
  const { manifests, images, ...others } = record(record(value)["mirrors"]);
  return [
    ...[others, record(manifests), record(images)].flatMap(Object.values),
    ...addonsIn(value).map((addon) => addon["chart"] ?? addon["manifest"]),
  ].map(record);
}

function addonsIn(value: unknown): Record<string, unknown>[] {
  const { addons } = record(value);
  return Array.isArray(addons) ? addons.map(record) : [];
}

function s3In(value: unknown): Record<string, unknown> {
  return record(record(record(value)["snapshots"])["s3"]);
}

function isReference(reference: unknown): reference is string {
  return typeof reference === "string" && reference !== "";
}

function record(value: unknown): Record<string, unknown> {
  return typeof value === "object" && value !== null ? { ...value } : {};
}
