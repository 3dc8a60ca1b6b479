import * as z from "zod";

/** Unlike the manifest's, this format changes only if an earlier hakube would lose something. */
export const sealedFormat = 1;

export const versionSchema = z.object({
  /**
   * The random IDs of this version, which is the last, and of all that it was made from. Anyone can encrypt a file for
   * the team, but only a recipient knows these IDs. So they also show that a recipient has made a version.
   */
  history: z.array(z.string()),
  /** The public keys that a person has approved. */
  recipients: z.array(z.string()),
  /** That of the manifest. Absent if an earlier release has made the version. */
  clusterId: z.string().optional(),
  /** By path: the content in base64, and the ID of the version that brought it. */
  files: z.record(z.string(), z.object({ content: z.string(), since: z.string() })),
});

/** All keys and certificates of a cluster at one time. */
export type SecretsVersion = Readonly<z.infer<typeof versionSchema>>;

/** The contents of files in base64, by path. */
export type Contents = Readonly<Record<string, string>>;

/** What a computer has before it reads or writes its first version. */
export const noVersion: SecretsVersion = { history: [], recipients: [], files: {} };

/** Stands for the ID of the next version, in files that have changed since the last. */
export const unsealed = "";

/** The files of a version. */
export function contentsOf({ files }: SecretsVersion): Contents {
  return Object.fromEntries(Object.entries(files).map(([path, { content }]) => [path, content]));
}

/** Replaces the files of a version. @param id for those that differ */
export function withContents(
  version: SecretsVersion,
  contents: Contents,
  id: string,
): SecretsVersion {
  const files = Object.entries(contents).map(([path, content]) => {
    const old = version.files[path];
    return [
      path,
      old?.content === content && old.since !== unsealed ? old : { content, since: id },
    ];
  });
  return { ...version, files: Object.fromEntries(files) };
}

/** Whether a version is another one, or was made from it. */
export function follows(later: SecretsVersion, earlier: SecretsVersion): boolean {
  const known = new Set(later.history);
  return earlier.history.every((id) => known.has(id));
}

/** Whose keys stay if both sides have changed the same one. */
export type Side = "mine" | "theirs";

export interface MergedSecrets {
  readonly version: SecretsVersion;
  /** The keys that both sides have changed. The version has those of the preferred side. */
  readonly conflicts: readonly string[];
}

/**
 * Combines the changes that two sides have made since their last common version. A recipient that only one side has
 * needs a new approval: the other side may have removed it.
 */
export function mergeVersions(
  mine: SecretsVersion,
  theirs: SecretsVersion,
  prefer: Side,
): MergedSecrets {
  const sides = { mine, theirs };
  const known = { mine: new Set(mine.history), theirs: new Set(theirs.history) };
  const isRelated = !known.mine.isDisjointFrom(known.theirs);
  const changedBy = (path: string): Side[] => {
    const [my, their] = [mine.files[path], theirs.files[path]];
    if (my?.content === their?.content) return [];
    const isMyNew = my !== undefined && !known.theirs.has(my.since);
    const isTheirNew = their !== undefined && !known.mine.has(their.since);
    if (isRelated && isMyNew !== isTheirNew) return [isMyNew ? "mine" : "theirs"];
    // A side that knows a file and does not have it has deleted it.
    return isRelated && !(my && their) ? [my ? "theirs" : "mine"] : ["mine", "theirs"];
  };
  const files: SecretsVersion["files"] = {};
  const conflicts: string[] = [];
  for (const [key, paths] of Map.groupBy(Object.keys({ ...mine.files, ...theirs.files }), keyOf)) {
    const [first = "theirs", second] = new Set(paths.flatMap(changedBy));
    if (second !== undefined) conflicts.push(key);
    for (const path of paths) {
      const file = sides[second === undefined ? first : prefer].files[path];
      // A choice is a change of its own, which both sides must take over.
      if (file !== undefined) {
        files[path] = second === undefined ? file : { ...file, since: unsealed };
      }
    }
  }
  const recipients = mine.recipients.filter((one) => theirs.recipients.includes(one));
  return {
    version: {
      history: [...known.mine.union(known.theirs)],
      recipients,
      files,
      clusterId: theirs.clusterId,
    },
    conflicts,
  };
}

/** A key, its certificate and the files of its rotation only work together, so they come from one side. */
function keyOf(path: string): string {
  return path.replace(/\.(new|old)$/, "").replace(/(-key\.pem|\.(pem|key|crt|pub))$/, "");
}
