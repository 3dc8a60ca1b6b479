import { valueAt } from "../../../definition/json_path.ts";
import { isObject } from "../../../json.ts";

/** The variables of one host. */
export type Variables = Readonly<Record<string, unknown>>;

/** A value without templates, or why hakube cannot know it. */
export interface Resolved {
  readonly value: unknown;
  readonly obstacle: string | undefined;
}

/** Variables can refer to each other in a circle, or multiply a text with each step. */
const maxReferences = 20;
const maxTemplateLength = 2000;

const reference = /\{\{ *([\w.]+) *\}\}/g;
const onlyReference = /^\{\{ *([\w.]+) *\}\}$/;

/** Replaces each `{{ other_variable }}` in a value, because ansible-inventory does not evaluate templates. */
export function resolveValue(written: unknown, host: string, variables: Variables): Resolved {
  let obstacle: string | undefined;
  let references = 0;
  const giveUp = (reason = "it has a template that only Ansible can evaluate") => {
    obstacle ??= reason;
    return undefined;
  };
  const lookUp = (path: string): unknown => {
    if (++references > maxReferences) return giveUp();
    if (path === "inventory_hostname") return host;
    if (path === "inventory_hostname_short") return host.split(".")[0];
    const value = valueAt(variables, path.split("."));
    return value === undefined ? giveUp() : resolve(value);
  };
  const fillIn = (text: string): unknown => {
    if (!/\{[{%]/.test(text)) return text;
    if (text.length > maxTemplateLength || /\{[{%]/.test(text.replace(reference, ""))) {
      return giveUp();
    }
    const [, only] = onlyReference.exec(text) ?? [];
    if (only !== undefined) return lookUp(only);
    return text.replace(reference, (_, path: string) => {
      const value = lookUp(path) ?? "";
      const isText = typeof value !== "object" && String(value).length <= maxTemplateLength;
      return isText ? String(value) : giveUp() ?? "";
    });
  };
  const resolve = (value: unknown): unknown => {
    if (typeof value === "string") return fillIn(value);
    if (Array.isArray(value)) return value.map(resolve);
    if (!isObject(value)) return value;
    if ("__ansible_vault" in value) return giveUp("it is encrypted with Ansible Vault");
    // Ansible marks texts that are no templates, such as those from a dynamic inventory.
    if ("__ansible_unsafe" in value) return value["__ansible_unsafe"];
    return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, resolve(item)]));
  };
  const value = resolve(written);
  return { value: obstacle === undefined ? value : undefined, obstacle };
}
