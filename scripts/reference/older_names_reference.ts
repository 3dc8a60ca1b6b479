import { olderNames } from "../../src/earlier/json_names.ts";
import { joinEqualRows, table } from "./markdown.ts";
import { olderSetting } from "./older_schemas.ts";

/** Creates the section of `docs/reference/json.md` that lists the deprecated names. */
export function olderNamesSection(): string[] {
  return [
    "## Older names",
    "The first release of hakube had other names for some fields, kinds and values. They are " +
    "deprecated: they keep working, but use the current names in new programs.",
    "### Deprecated fields",
    "hakube always prints these fields under both names, with the same content.",
    table(["kind", "field (deprecated name)"], fieldRows()),
    "### Deprecated kinds and values",
    `A field can have only one value. If your program expects the older one, set \`${olderSetting}\`. ` +
    "hakube then prints it. If the first release did not have a value at all, hakube prints " +
    "what that release printed in the same situation.",
    table(["field", "current value (older value)"], valueRows()),
  ];
}

function fieldRows(): string[][] {
  return Object.entries(olderNames).flatMap(([kind, { fields }]) =>
    fields === undefined ? [] : [[kind, listRenames(fields)]]
  );
}

function valueRows(): string[][] {
  return joinEqualRows(
    Object.entries(olderNames).flatMap(([kind, older]) => {
      const values = { ...(older.kind && { kind: { [kind]: older.kind } }), ...older.values };
      return Object.entries(values).map((
        [path, renames],
      ) => [`\`${path}\` in ${kind}`, listRenames(renames)]);
    }),
  );
}

function listRenames(renames: Readonly<Record<string, string>>): string {
  return Object.entries(renames).map(([now, was]) => `\`${now}\` (\`${was}\`)`).join(", ");
}
