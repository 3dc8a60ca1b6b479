import { basename } from "node:path";
import * as z from "zod";
import { bundledHooks } from "../../assets/templates.ts";
import { writtenDefinitionSchema } from "../../definition/definition_schema.ts";
import { fromPointer, type JsonPath, toPointer, valueAt } from "../../definition/json_path.ts";
import { fileUseOf } from "../../definition/keys/file_key.ts";
import { notesOf } from "../../definition/keys/key.ts";
import { formsOf, innerSchema } from "../../definition/keys/schema_at.ts";
import { goType } from "../../definition/checks/kubeadm_fields.ts";
import type { TextFormatName } from "../../definition/text_formats.ts";
import { isObject } from "../../json.ts";
import { releaseCatalog } from "../../spec/release_catalog.ts";
import { isMeasure, leftOut, LeftOutValues } from "./left_out.ts";
import { isKubernetesKey, publicSetting } from "./public_settings.ts";

type Schema = z.core.$ZodType;

/** Texts of these formats are harmless. A text of any other format is left out, and so is one without a format. */
const harmlessFormats: ReadonlySet<string> = new Set<TextFormatName>([
  ...["cluster-name", "node-name", "name-prefix", "addon-name", "namespace", "chart-name"] as const,
  ...["manifest-name", "cloud-provider", "s3-region", "preflight-check", "preflight-id"] as const,
  ...["package", "unit", "module", "sysctl", "file-system", "interface", "image"] as const,
  ...["host", "endpoint", "ssh-host", "ip-address", "node-address", "cidr", "dns-domain"] as const,
  ...["registry", "proxy-url", "no-proxy", "sha256", "key-fingerprint"] as const,
  ...["version", "package-version", "chart-version", "duration", "short-duration"] as const,
  ...["size", "file-mode"] as const,
]);

/** Texts of these formats are harmless in their usual form only. For example, a user may be followed by a password. */
const usualForms: Readonly<Partial<Record<TextFormatName, (text: string) => boolean>>> = {
  "ssh-user": (text) => /^[a-z_][a-z0-9_.-]*$/.test(text),
  "ssh-jump-host": (text) =>
    text.split(",").every((hop) => /^(?:[a-z_][a-z0-9_.-]*@)?[^@]+$/.test(hop)),
  // The record has `custom` for a script of the user.
  "hook-reference": (text) =>
    text === "custom" ||
    Object.values(bundledHooks).some((names) => names.some((name) => name === text)),
  "label-key": isKubernetesKey,
  "sysctl-value": (text) => text.split(" ").every(isMeasure),
  "mount-path": (text) => /^\/var(?:\/log|\/lib(?:\/etcd|\/containerd|\/kubelet)?)?$/.test(text),
  "mount-options": (text) => text.split(",").every((option) => mountOption.test(option)),
};

const mountOption =
  /^(?:defaults|r[ow]|bind|hard|soft|discard|_netdev|nofail|(?:no|rel)?atime|(?:no)?(?:dev|suid|exec)|(?:nfs)?vers=[\d.]+)$/;

/** These are ordinary words in most cases, which logs have for other reasons too. */
const wordFormats: readonly string[] = ["label-key", "label-value", "common-name", "directory"];

const urlFormats: readonly string[] = ["url", "file-url", "chart-repository"];

/**
 * Returns what is known to be harmless in a definition: the keys of the schema, and the values that have the type of
 * their key, if that type is harmless. The definition need not be valid.
 * @param path of the value, if it is only a part of a definition
 */
export function publicDefinition(
  value: unknown,
  left: LeftOutValues,
  path: JsonPath = [],
): unknown {
  return publicValue(value, path.reduce(innerSchema, writtenDefinitionSchema), path, left);
}

function publicValue(
  value: unknown,
  schema: Schema | undefined,
  path: JsonPath,
  left: LeftOutValues,
): unknown {
  const key = `${path.findLast((part) => typeof part === "string") ?? ""}`;
  if (value === null || value === undefined) return value;
  if (schema === undefined) return left.value(value, key);
  if (path.length > 1 && path[0] !== "addons" && key.endsWith("Configuration")) {
    return publicSetting(value, goType(key), left);
  }
  const forms = formsOf(schema);
  if (Array.isArray(value) && forms.some((form) => form instanceof z.ZodArray)) {
    return value.map((item, index) =>
      publicValue(item, innerSchema(schema, index), [...path, index], left)
    );
  }
  if (isObject(value) && forms.some(hasKnownKeys)) {
    return Object.fromEntries(
      Object.entries(value).map(([name, item], index) => [
        publicKey(name, index, forms, left),
        publicValue(item, innerSchema(schema, name), [...path, name], left),
      ]),
    );
  }
  if (typeof value === "object") return left.value(value, key);
  if (value === notesOf(schema, releaseCatalog)?.default) return value;
  return publicScalar(value, forms.find((form) => z.safeParse(form, value).success), left);
}

/** Other programs decide what the keys and values of a chart or a manifest mean. */
function hasKnownKeys(form: Schema): boolean {
  return form instanceof z.ZodObject ||
    form instanceof z.ZodRecord && form.keyType instanceof z.ZodStringFormat;
}

function publicKey(
  key: string,
  index: number,
  forms: readonly Schema[],
  left: LeftOutValues,
): string {
  if (forms.some((form) => form instanceof z.ZodObject && Object.hasOwn(form.shape, key))) {
    return key;
  }
  const type = forms.find((form) => form instanceof z.ZodRecord)?.keyType;
  const isValid = type !== undefined && z.safeParse(type, key).success;
  return isValid && publicScalar(key, type, left) === key ? key : left.key(key, index);
}

/** @param form the type that the value has; undefined if its key allows no such value */
function publicScalar(value: unknown, form: Schema | undefined, left: LeftOutValues): unknown {
  const choices = [z.ZodNumber, z.ZodBoolean, z.ZodEnum, z.ZodLiteral];
  if (choices.some((type) => form instanceof type)) return value;
  const text = `${value}`;
  if (!(form instanceof z.ZodStringFormat)) return left.text(text);
  const format = `${form.format}`;
  if (harmlessFormats.has(format) || usualForms[format as TextFormatName]?.(text)) {
    return left.name(text);
  }
  // Messages have the path as hakube has resolved it.
  if (["secret", "login-key"].includes(fileUseOf(form)?.kind ?? "")) left.text(basename(text));
  if (wordFormats.includes(format)) return left.value(text);
  if (!urlFormats.includes(format)) return left.text(text);
  // Some servers want a token in the path or in the query.
  const [, server = "", rest = ""] = /^(\w+:\/\/[^/?]*\/?)(.*)$/s.exec(text) ?? [];
  if (rest === "") return text;
  for (const part of [...rest.split(/[/?&]/), rest.split("?")[1] ?? ""]) left.value(part);
  return server + left.text(text);
}

/** Writes the place of a problem with the keys that {@link publicDefinition} gives to the definition. */
export function publicPointer(definition: unknown, pointer: string): string {
  const path: (string | number)[] = [];
  const shown: (string | number)[] = [];
  for (const part of fromPointer(pointer)) {
    const parent = valueAt(definition, path);
    if (Array.isArray(parent) && /^\d+$/.test(part)) {
      for (const list of [path, shown]) list.push(Number(part));
      continue;
    }
    // The key may be one that is missing.
    const object = { ...isObject(parent) && parent, [part]: null };
    const keys = Object.keys(object);
    const empty = Object.fromEntries(keys.map((key) => [key, null]));
    const taken = publicDefinition(empty, new LeftOutValues(), path);
    if (!isObject(taken)) return toPointer([...shown, leftOut]);
    shown.push(Object.hasOwn(taken, part) ? part : `[key ${keys.indexOf(part) + 1}]`);
    path.push(part);
  }
  return toPointer(shown);
}
