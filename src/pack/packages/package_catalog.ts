import { field } from "./apt_suite.ts";
import { comparePackageVersions, newest } from "./package_versions.ts";

/** A version of a package. */
export interface CatalogEntry {
  readonly version: string;
  /** The number of the suite that has it. */
  readonly suite: number;
  /** Its entry in the suite's list, with the fields that hakube needs. */
  readonly entry: string;
}

/** What is needed to install some packages. */
export interface Closure {
  readonly packages: readonly CatalogEntry[];
  /** Dependencies that no package satisfies, for example `libc6 (>= 2.38), which curl needs`. */
  readonly missing: readonly string[];
}

const keptFields = ["Version", "Priority", "Pre-Depends", "Depends", "Filename", "Size", "SHA256"];
const priorities = ["standard", "important", "required"];

const relations: Readonly<Record<string, (order: number) => boolean>> = {
  "<<": (order) => order < 0,
  "<=": (order) => order <= 0,
  "=": (order) => order === 0,
  ">=": (order) => order >= 0,
  ">>": (order) => order > 0,
};

/** The packages of a distribution for one architecture. */
export class PackageCatalog {
  /** By name: the number of the suite and the entry, for each version. Objects would need twice the memory. */
  readonly #packages = new Map<string, string>();
  /** By name of a virtual package. */
  readonly #providers = new Map<string, string[]>();

  /** Adds an entry of a suite's list. */
  add(suite: number, entry: string): void {
    const name = copy(field(entry, "Package"));
    const lines = [`Suite:${suite}`, ...keptFields.map((one) => `${one}:${field(entry, one)}`)];
    const others = this.#packages.get(name);
    this.#packages.set(name, copy([...(others ? [others, ""] : []), ...lines].join("\n")));
    for (const [, provided = ""] of field(entry, "Provides").matchAll(/(?:^|,)\s*([^\s,(]+)/g)) {
      const providers = this.#providers.get(provided);
      if (providers === undefined) this.#providers.set(copy(provided), [name]);
      else providers.push(name);
    }
  }

  /**
   * Finds packages and all their dependencies, down to the C library: a node may have none of them. Takes the
   * newest version of each suite, because apt on Ubuntu holds back some updates.
   */
  closure(names: readonly string[]): Closure {
    const packages: CatalogEntry[] = [];
    const missing: string[] = [];
    const found = new Set<string>();
    const need = (dependency: string, by?: string): void => {
      const name = this.#choose(dependency);
      if (name !== undefined) found.add(name);
      else missing.push(by === undefined ? dependency : `${dependency}, which ${by} needs`);
    };
    for (const name of names) need(name);
    for (const name of found) {
      const versions = this.#versions(name);
      const preferred = newest(versions);
      for (const version of versions) {
        packages.push(version);
        const dependencies = ["Pre-Depends", "Depends"]
          .flatMap((one) => field(version.entry, one).split(",")).map((one) => one.trim());
        for (const dependency of dependencies.filter((one) => one !== "")) {
          // What an older version needs may be gone.
          if (version === preferred || this.#choose(dependency)) need(dependency, name);
        }
      }
    }
    return { packages, missing };
  }

  #versions(name: string): CatalogEntry[] {
    const all = (this.#packages.get(name)?.split("\n\n") ?? []).map((entry) => ({
      version: field(entry, "Version"),
      suite: Number(field(entry, "Suite")),
      entry,
    }));
    return [...Map.groupBy(all, ({ suite }) => suite).values()].flatMap((one) => newest(one) ?? []);
  }

  /** Like apt, takes the first alternative that exists. @param dependency for example `mawk (>= 1.3) | awk` */
  #choose(dependency: string): string | undefined {
    for (const alternative of dependency.split("|")) {
      const [, name = "", relation = "", wanted = ""] =
        /([^\s:(]+)(?::\w+)?\s*(?:\(\s*([<=>]+)\s*([^\s)]+))?/.exec(alternative) ?? [];
      const fits = ({ version }: CatalogEntry): boolean =>
        relations[relation]?.(comparePackageVersions(version, wanted)) ?? true;
      if (this.#versions(name).some(fits)) return name;
      const [provider] = (this.#providers.get(name) ?? [])
        .toSorted((one, other) => this.#priority(other) - this.#priority(one));
      if (provider !== undefined) return provider;
    }
    return undefined;
  }

  #priority(name: string): number {
    return priorities.indexOf(field(this.#packages.get(name) ?? "", "Priority"));
  }
}

const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** A piece of a string keeps the whole string in memory, and may have two bytes per character. */
function copy(text: string): string {
  return decoder.decode(encoder.encode(text));
}
