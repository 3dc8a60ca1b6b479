/** An object of Kubernetes, as the lists of `lib/shared/addon_objects.sh` name it. */
export interface ObjectName {
  readonly apiVersion: string;
  readonly kind: string;
  /** undefined if its kind has no namespaces. */
  readonly namespace: string | undefined;
  readonly name: string;
}

/** An object that exists. */
export interface LiveObject extends ObjectName {
  readonly state: "ready" | "waiting" | "failed" | "no-address" | "replaced";
  /** What deleting it would mean. See `describe_objects`. */
  readonly policy: "delete" | "keep" | "marked" | "keeps-claims" | "deletes-claims";
  readonly uid: string;
  /** The programs that have set its fields. */
  readonly managers: readonly string[];
  /** The Helm release that has it. */
  readonly release: { readonly namespace: string; readonly name: string } | undefined;
}

/** Parses a line of a list. A node has written it, so other forms are left out. */
export function parseObjectName(line: string): ObjectName | undefined {
  const [, apiVersion, kind = "", namespace, name = ""] =
    /^([\w./-]+) ([\w-]+) ([\w.-]+) ([^\t]+)/.exec(line) ?? [];
  if (apiVersion === undefined) return undefined;
  return { apiVersion, kind, namespace: namespace === "-" ? undefined : namespace, name };
}

const states = ["waiting", "failed", "no-address", "replaced"] as const;
const policies = ["delete", "marked", "keeps-claims", "deletes-claims"] as const;

/** Parses lines of `describe_objects`. @returns the objects by {@link objectId} */
export function parseLiveObjects(lines: readonly string[]): Map<string, LiveObject> {
  return new Map(lines.flatMap((line) => {
    const [state, policy, uid = "", managers = "", release = "", ...rest] = line.split(" ");
    const object = parseObjectName(rest.join(" "));
    if (object === undefined) return [];
    const [namespace = "", name = ""] = release.split("/");
    const live: LiveObject = {
      ...object,
      state: states.find((one) => one === state) ?? "ready",
      policy: policies.find((one) => one === policy) ?? "keep",
      uid,
      managers: managers.split(",").slice(0, -1),
      release: name === "" ? undefined : { namespace, name },
    };
    return [[objectId(object), live] as const];
  }));
}

/** The line for a list. */
export function objectLine({ apiVersion, kind, namespace = "-", name }: ObjectName): string {
  return `${apiVersion} ${kind} ${namespace} ${name}`;
}

/** Empty for the core API. */
export function apiGroup({ apiVersion }: Pick<ObjectName, "apiVersion">): string {
  return apiVersion.replace(/\/?[^/]+$/, "");
}

/** The same in each version of an API. */
export function kindId(object: ObjectName): string {
  return `${apiGroup(object)}/${object.kind}`;
}

/** The same in each version of an API. */
export function objectId(object: ObjectName): string {
  return `${kindId(object)} ${object.namespace ?? "-"} ${object.name}`;
}

/** `Deployment web/shop` */
export function objectTitle({ kind, namespace, name }: ObjectName): string {
  return `${kind} ${namespace === undefined ? "" : `${namespace}/`}${name}`;
}

/**
 * Before an object exists, the master cannot know whether its kind has namespaces, and gives it one.
 * @returns a function that corrects this for the kinds of these objects
 */
export function scopeCorrection(known: Iterable<ObjectName>): (object: ObjectName) => ObjectName {
  const kinds = new Set([...known].filter(({ namespace }) => namespace === undefined).map(kindId));
  return (object) => kinds.has(kindId(object)) ? { ...object, namespace: undefined } : object;
}
