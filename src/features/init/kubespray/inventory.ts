/**
 * This folder reads nodes and settings from an inventory of Ansible, with the variables of Kubespray.
 */

import { UsageError } from "../../../errors.ts";
import { isObject } from "../../../json.ts";
import { quoteForShell } from "../../../quote_for_shell.ts";
import { inventoryFormat } from "../input_limits.ts";
import { parseToolOutput } from "../tool_output.ts";
import { resolveValue, type Variables } from "./templates.ts";

/** The output of `ansible-inventory --list`. It remembers which variables were read, and which could not be. */
export class Inventory {
  readonly #groups: ReadonlyMap<string, unknown>;
  readonly #variables: ReadonlyMap<string, unknown>;
  readonly #read = new Set<string>();
  readonly #unreadable = new Map<string, string>();

  /** @param source name of the file, for error messages @throws UsageError */
  constructor(text: string, source: string) {
    const { value, reason } = parseToolOutput(text, source, inventoryFormat);
    const { _meta: meta, ...groups } = isObject(value) ? value : {};
    const variables = isObject(meta) ? meta["hostvars"] : undefined;
    const isExport = Object.values(groups).some((group) => isObject(group) && "vars" in group);
    if (!isObject(variables) || isExport) {
      // A JSON file may be the one that this command writes.
      const isOutput = /\.json$|^standard input$/.test(source);
      const file = isOutput ? "inventory.ini" : quoteForShell(source);
      const cause = reason ??
        (isExport ? "its groups have variables" : "it is JSON, but has another structure");
      throw new UsageError(`${source} is not the output of ansible-inventory --list: ${cause}`, [
        `run: ansible-inventory -i ${file} --list >inventory.json`,
      ]);
    }
    this.#groups = new Map(Object.entries(groups));
    this.#variables = new Map(Object.entries(variables));
  }

  get groups(): string[] {
    return [...this.#groups.keys()];
  }

  /** A host without variables is only in its groups. */
  get hosts(): string[] {
    return [...new Set([...this.#variables.keys(), ...this.#hostsOf(this.groups)])];
  }

  /** Returns the hosts of the groups and of their child groups. Old inventories have `-` in place of `_`. */
  hostsIn(...names: readonly string[]): string[] {
    return this.#hostsOf(this.groups.filter((group) => names.includes(group.replaceAll("-", "_"))));
  }

  #hostsOf(names: readonly string[]): string[] {
    const hosts = new Set<string>();
    const visited = new Set<string>();
    const waiting = names.toReversed();
    for (let name = waiting.pop(); name !== undefined; name = waiting.pop()) {
      const group = this.#groups.get(name);
      if (!isObject(group) || visited.has(name)) continue;
      visited.add(name);
      for (const host of texts(group["hosts"])) hosts.add(host);
      for (const child of texts(group["children"]).toReversed()) waiting.push(child);
    }
    return [...hosts];
  }

  /** The variables of a host as they are written. They do not count as read. */
  variablesOf(host: string): Variables {
    const variables = this.#variables.get(host);
    return isObject(variables) ? variables : {};
  }

  /** Returns the first of these variables that a host has. One that is not readable hides the next. */
  value(host: string, ...names: readonly string[]): unknown {
    const variables = this.variablesOf(host);
    const name = names.find((each) => isSet(variables[each]));
    if (name === undefined) return undefined;
    this.#read.add(name);
    const { value, obstacle } = resolveValue(variables[name], host, variables);
    if (obstacle !== undefined) this.#unreadable.set(name, obstacle);
    return isSet(value) ? value : undefined;
  }

  /** {@link value} as text. */
  text(host: string, ...names: readonly string[]): string | undefined {
    const value = this.value(host, ...names);
    if (typeof value !== "object") return value === undefined ? undefined : String(value).trim();
    const [name = ""] = this.setVariables([host], names);
    this.reject(name, "it is not a single value");
    return undefined;
  }

  /** {@link value} as Ansible's filter `bool` reads it. In INI files, most values are texts. */
  flag(host: string, ...names: readonly string[]): boolean | undefined {
    const text = this.text(host, ...names);
    return text === undefined ? undefined : isTrue(text);
  }

  /** {@link value} as a list. A text can have several entries, separated by commas or spaces. */
  list(host: string, name: string): unknown[] {
    const value = this.value(host, name) ?? [];
    return (typeof value === "string" ? value.split(/[\s,]+/) : [value].flat()).filter(isSet);
  }

  /** Returns those of the variables that at least one of the hosts has. */
  setVariables(hosts: readonly string[], names: readonly string[]): string[] {
    return names.filter((name) => hosts.some((host) => isSet(this.variablesOf(host)[name])));
  }

  /** Records why a variable is not used. */
  reject(name: string, reason: string): void {
    this.#read.add(name);
    this.#unreadable.set(name, reason);
  }

  /** The variables that are not used although hakube knows them, each with the reason. */
  get rejected(): ReadonlyMap<string, string> {
    return this.#unreadable;
  }

  /** The names of the variables that were read so far. */
  get read(): ReadonlySet<string> {
    return this.#read;
  }
}

/** Whether a variable has a value. Samples are full of empty ones. */
export function isSet(value: unknown): boolean {
  if (typeof value === "object" && value !== null) return Object.keys(value).length > 0;
  return value !== undefined && value !== null && value !== "";
}

/** Whether Ansible takes a value as true. */
export function isTrue(value: unknown): boolean {
  return typeof value !== "object" && /^(?:true|yes|on|1)$/i.test(String(value));
}

function texts(value: unknown): string[] {
  return Array.isArray(value) ? value.filter((item) => typeof item === "string") : [];
}
