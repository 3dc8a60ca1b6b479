import {
  type LiveObject,
  objectId,
  type ObjectName,
  parseLiveObjects,
  parseObjectName,
  scopeCorrection,
} from "./addon_objects.ts";

/** The add-ons of a cluster. */
export interface InstalledAddons {
  /** Oldest first. */
  readonly records: readonly AddonRecord[];
  /** The objects in the records that exist, by their ID. */
  readonly live: ReadonlyMap<string, LiveObject>;
  /** The IDs of those that were there before hakube applied them. */
  readonly found: ReadonlySet<string>;
}

/** An add-on as its record in the cluster describes it. See `lib/shared/addon_objects.sh`. */
export interface AddonRecord {
  readonly name: string;
  readonly once: boolean;
  /** undefined: its last change did not finish. */
  readonly digest: string | undefined;
  /** SHA-256 of its secret file; undefined if it had none. */
  readonly secretDigest: string | undefined;
  /** Whether someone else has upgraded, rolled back or uninstalled its Helm release. */
  readonly hasOtherRelease: boolean;
  /** The namespaces in which it has a Helm release. */
  readonly releases: readonly string[];
  /** The major version of Helm that has applied its chart. */
  readonly helm: string | undefined;
  /** Those of its current version, in the order in which they were applied. */
  readonly objects: readonly ObjectName[];
  /** Those that only earlier versions had. */
  readonly old: readonly ObjectName[];
}

/** A cluster that has none. */
export const noInstalledAddons: InstalledAddons = {
  records: [],
  live: new Map(),
  found: new Set(),
};

/** Joins the records with the state of their objects. */
export function parseInstalledAddons(
  answer: { readonly records: string; readonly objects: string },
): InstalledAddons {
  const live = parseLiveObjects(answer.objects.split("\n"));
  const correct = scopeCorrection(live.values());
  const lines = answer.records.split("\n").flatMap((line) => {
    const [, name, key = "", text = ""] = /^([a-z\d.-]+) (\w+) (.+)$/.exec(line) ?? [];
    return name === undefined ? [] : [{ name, key, text }];
  });
  const textsIn = (some: typeof lines, wanted: string): string[] =>
    some.filter(({ key }) => key === wanted).map(({ text }) => text);
  const objectsIn = (some: typeof lines, key: string): ObjectName[] =>
    textsIn(some, key).flatMap((text) => parseObjectName(text) ?? []).map(correct);
  const records = [...Map.groupBy(lines, ({ name }) => name)].map(([name, own]): AddonRecord => {
    const [kind, namespace = "", once, digest, secretDigest, revision, helm = "3"] =
      (textsIn(own, "settings")[0] ?? "").split(" ").map((word) => word === "-" ? undefined : word);
    const secret = `sh.helm.release.v1.${name}.v${revision}`;
    const release = live.get(
      objectId({ apiVersion: "v1", kind: "Secret", namespace, name: secret }),
    );
    return {
      name,
      once: once === "yes",
      digest,
      secretDigest,
      hasOtherRelease: revision !== undefined && release?.state !== "ready",
      releases: [...new Set([...textsIn(own, "releases"), ...kind === "chart" ? [namespace] : []])],
      helm: kind === "chart" && digest !== undefined ? helm : undefined,
      objects: objectsIn(own, "objects"),
      old: objectsIn(own, "old"),
    };
  });
  return { records, live, found: new Set(objectsIn(lines, "found").map(objectId)) };
}
