/** Lists whose name is not that of their step. */
const listNames: Readonly<Record<string, string>> = {
  trust: "ca",
  packages: "package",
  snapshots: "snapshot",
};

/** The function that lists the files or the secrets of a step. */
export function listName(step: string | undefined, of: "files" | "secrets"): string {
  return `${listNames[step ?? ""] ?? step?.replaceAll("-", "_")}_${of}`;
}
