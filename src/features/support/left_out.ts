import { Buffer } from "node:buffer";
import { isAddress } from "../../definition/address.ts";
import { durationPattern, goDurationPattern } from "../../formats/duration.ts";
import { isObject } from "../../json.ts";
import { assignedSecrets, isSecretName } from "./secret_shapes.ts";

/** What stands in the place of anything that is not known to be harmless. */
export const leftOut = "[left out]";

/** Messages quote only the start of a long value. */
const quotedLength = 60;

/** Notes what a document has lost on its way into the archive, because reports and logs can repeat it. */
export class LeftOutValues {
  readonly #texts = new Set<string>();
  readonly #names = new Set<string>();

  /** The texts to hide wherever they appear. */
  get texts(): string[] {
    const names = [...this.#names].join("\n");
    return [...this.#texts].filter((text) => /[^a-z-]/.test(text) || !names.includes(text));
  }

  /** A name that the archive has. It stays readable, even if a chart's directory has the same name. */
  name(text: string): string {
    this.#names.add(text);
    return text;
  }

  /** Leaves out a text that is a secret if the user has made a mistake, for example a password in place of a path. */
  text(text: string): string {
    for (const line of text.split("\n")) this.#add(line);
    for (const word of text.split(/[\s,;:=%@/?&"]/).filter(isUnusual)) this.#add(word);
    return leftOut;
  }

  /**
   * Leaves out a value whose meaning hakube does not know. Ordinary words in it stay readable in logs.
   * @param key its name, which may say that it is a secret
   */
  value(value: unknown, key = ""): string {
    if (Array.isArray(value)) value.forEach((item) => this.value(item, key));
    else if (isObject(value)) this.#object(value, key);
    else if (typeof value === "string" || typeof value === "number") this.#scalar(`${value}`, key);
    return leftOut;
  }

  /** Leaves out a key that the user has chosen. @param index its position, which tells it from its neighbors */
  key(key: string, index: number): string {
    // Without its space, `password:SECRET` is a key in YAML.
    if (/[\s:=]/.test(key)) this.text(key);
    else this.value(key);
    return `[key ${index + 1}]`;
  }

  #object(object: Record<string, unknown>, outerKey: string): void {
    const { name } = object;
    for (const [key, item] of Object.entries(object)) {
      this.key(key, 0);
      // Flags and variables are pairs of `name` and `value`.
      this.value(item, key === "value" && typeof name === "string" ? name : key);
      if (outerKey === "data" && typeof item === "string") {
        this.value(Buffer.from(item, "base64").toString(), key);
      }
    }
  }

  #scalar(text: string, key: string): void {
    const lines = text.split("\n").filter((line) => isSecretName(key) || isUnusual(line));
    for (const secret of [...lines, ...assignedSecrets(text)]) this.#add(secret);
  }

  #add(text: string): void {
    this.#texts.add(text).add(text.slice(0, quotedLength));
  }
}

/** Words such as `kube-system`, paths, versions and addresses are needed to read a log. */
function isUnusual(text: string): boolean {
  return /^\d{6,}$/.test(text) || !/^(?:k8s|[A-Za-z ./-])*$/.test(text) && !isMeasure(text);
}

/** Whether a text is a boolean, an amount, a duration, a version or an address, or a list of these. */
export function isMeasure(text: string): boolean {
  return text.length <= 1000 && text.split(",").every((part) => {
    const [, host = part] = /^(?:https?:\/\/)?\[?([\da-f.:]+?)\]?[:/]\d{1,5}$/.exec(part) ?? [];
    return isAddress(part) || isAddress(host) || durationPattern.test(part) ||
      goDurationPattern.test(part) ||
      /^(?:|true|false|-?\d{1,19}(?:\.\d{1,9})?(?:[mkMGT%]i?)?|\d{1,5}-\d{1,5}|v?\d+\.\d+\.\d+)$/
        .test(part);
  });
}
