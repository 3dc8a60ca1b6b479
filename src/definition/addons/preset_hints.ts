import { isObject } from "../../json.ts";
import { listAlternatives } from "../../text.ts";
import { presetNames } from "../presets/presets.ts";
import { closestMatch } from "../suggest.ts";

/** Hints for people who ask for an add-on by its name alone, as minikube, MicroK8s and Kubespray let them. */

/**
 * Says how to get what these words name. `hakube addons add` needs a valid definition, so the mistake has to go first.
 * @param mistake what the user has to remove
 * @returns undefined unless each word is a preset
 */
export function presetHint(words: readonly unknown[], mistake: string): string | undefined {
  const presets = words.flatMap((word) => presetFor(word) ?? []);
  if (presets.length === 0 || presets.length < words.length) return undefined;
  const option = presets.includes("metallb") ? " --metallb-addresses FIRST-LAST" : "";
  const command = `hakube addons add DEFINITION ${[...new Set(presets)].join(" ")}${option}`;
  return `remove ${mistake}, and let hakube write its preset: ${command}`;
}

/** Also finds a preset that is misspelled, or that is one of Kubespray's switches, such as `metallb_enabled`. */
function presetFor(word: unknown): string | undefined {
  if (typeof word !== "string") return undefined;
  const name = word.replace(/[_-]?enabled$/i, "");
  return /^local[_-]?path/i.test(name) ? "local-storage" : closestMatch(name, presetNames);
}

const anyPreset = `hakube addons add writes charts, and the presets ${
  listAlternatives(presetNames)
}`;

/** The hint for an entry of `addons` that names no chart and no manifest. @param name what it has instead */
export function namedAddonHint(name: unknown): string {
  if (typeof name === "string" && /^(?:flannel|calico|cilium|weave)$/.test(name)) {
    return `the pod network is no add-on: remove this entry, and write "podNetwork": { "provider": "${name}" }`;
  }
  if (typeof name === "string" && /[/.]/.test(name)) {
    const key = /^oci:|\.tgz$|\bcharts?\b/.test(name) ? "chart" : "manifest";
    // An address can contain a login, so it is not repeated.
    const source = /^[\w./-]{1,100}$/.test(name) ? name : "SOURCE";
    return `remove this entry, and run: hakube addons add DEFINITION NAME --${key} ${source}`;
  }
  return presetHint([name], "this entry") ??
    `an add-on has a "name", and a "chart" or a "manifest": a path, or url and sha256; ${anyPreset}`;
}

/** The hint for `addons`, or a key such as `presets`, whose value is a text, a list or an object of names. */
export function addonListHint(value: unknown): string {
  const names = isObject(value)
    ? Object.keys(value).filter((name) => value[name] !== false)
    : typeof value === "string"
    ? value.trim().split(/[\s,]+/)
    : [value].flat();
  return presetHint(names.slice(0, 20), "this key") ??
    `"addons" is a list of objects, each with a "name", and a "chart" or a "manifest"; ${anyPreset}`;
}
