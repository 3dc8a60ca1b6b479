import * as z from "zod";
import { parseJson } from "../../formats/read_json.ts";
import { isObject } from "../../json.ts";
import { objectId, type ObjectName, objectTitle, parseObjectName } from "./addon_objects.ts";
import type { InstalledAddons } from "./installed_addons.ts";

/**
 * Finds edits with the API server's own lists of who has set which field. So it needs no chart and no download, and
 * reads no value: https://kubernetes.io/docs/reference/using-api/server-side-apply/#field-management
 */

/** An object of an add-on that differs from what hakube has applied. */
export interface EditedObject {
  readonly addon: string;
  readonly object: ObjectName;
  readonly fields: readonly EditedField[];
  /** The tools with which people have set fields. */
  readonly editors: readonly string[];
}

interface EditedField {
  /** For example `spec.template.spec.containers[name=web].image`. */
  readonly path: string;
  /** Who has set it; undefined if it was removed. */
  readonly manager: string | undefined;
}

const managedFields = z.array(
  z.object({
    manager: z.string().default(""),
    subresource: z.string().optional(),
    fieldsV1: z.unknown(),
  }),
);

/** Controllers add fields all the time, and so do `kubectl rollout restart`, `annotate` and `label`. These are no edits. */
const editingTool = /^(kubectl(-(edit|patch|set|replace|client-side-apply))?|k9s)$/;

/** @param answer to the request `fields` */
export function findEdits(
  { records, found }: InstalledAddons,
  answer: { readonly records: string; readonly objects: string },
): EditedObject[] {
  const applied = new Map(
    rowsOf(answer.records).flatMap(([start = "", ...sets]) => {
      const [addon, ...words] = start.split(" ");
      const object = parseObjectName(words.join(" "));
      return object ? [[`${addon} ${objectId(object)}`, sets] as const] : [];
    }),
  );
  const current = new Map(
    rowsOf(answer.objects).flatMap(([line = "", json = ""]) => {
      const object = parseObjectName(line);
      // An object that has lost its last field has no list at all.
      return object ? [[objectId(object), json || "[]"] as const] : [];
    }),
  );
  // An unfinished add-on may have taken over some fields of these. That is no edit.
  const moving = new Set(
    records.filter(({ digest }) => digest === undefined).flatMap(({ objects }) =>
      objects.map(objectId)
    ),
  );
  return records.filter(({ once, digest }) => !once && digest !== undefined).flatMap((
    { name, objects },
  ) =>
    objects.flatMap((object): EditedObject[] => {
      const id = objectId(object);
      const entries = managedFields.safeParse(parseJson(current.get(id) ?? "")).data;
      if (entries === undefined || moving.has(id)) return [];
      const before = (applied.get(`${name} ${id}`) ?? []).flatMap((set) => pathsIn(parseJson(set)));
      const edit = compareFields(name, before, entries, found.has(id));
      return edit.fields.length === 0 ? [] : [{ addon: name, object, ...edit }];
    })
  );
}

/** @param isShared whether the object was there before, so that other people's fields are expected */
function compareFields(
  addon: string,
  before: readonly string[],
  entries: z.infer<typeof managedFields>,
  isShared: boolean,
): Pick<EditedObject, "fields" | "editors"> {
  const owners = entries.filter(({ subresource }) => subresource !== "status")
    .flatMap(({ manager, fieldsV1 }) => pathsIn(fieldsV1).map((path) => ({ path, manager })));
  const byPath = Map.groupBy(owners, ({ path }) => path);
  const isOwn = ({ manager }: EditedField): boolean =>
    manager === "helm" || manager === `hakube-${addon}`;
  const lost = before.filter((path) => !byPath.get(path)?.some(isOwn))
    .map((path) => ({ path, manager: byPath.get(path)?.[0]?.manager }));
  const added = owners.filter(({ path, manager }) =>
    !isShared && editingTool.test(manager) && !byPath.get(path)?.some(isOwn)
  );
  return {
    fields: [...new Map([...lost, ...added].map((field) => [field.path, field])).values()],
    editors: [...new Set(added.map(({ manager }) => manager))],
  };
}

function rowsOf(text: string): string[][] {
  return text.split("\n").map((line) => line.split("\t"));
}

/** The fields in a set of the API server. Its keys are `f:NAME`, `k:KEY-AS-JSON`, `v:VALUE` and `i:INDEX`. */
function pathsIn(set: unknown, parent = ""): string[] {
  return Object.entries(isObject(set) ? set : {}).flatMap(([key, inner]) => {
    if (key === ".") return [];
    const name = key.slice(2);
    const item = name.replaceAll(/[{}"]/g, "").replaceAll(":", "=");
    const path = key.startsWith("f:") ? `${parent}${parent && "."}${name}` : `${parent}[${item}]`;
    return isObject(inner) && Object.keys(inner).length > 0 ? pathsIn(inner, path) : [path];
  });
}

/** One line for each field. */
export function describeEditedFields({ addon, object, fields }: EditedObject): string[] {
  return fields.map(({ path, manager }) =>
    `add-on "${addon}": ${objectTitle(object)}: ${path} was ${
      manager ? `set by ${manager}` : "removed"
    }`
  );
}
