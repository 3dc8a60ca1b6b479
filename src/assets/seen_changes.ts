import { join } from "node:path";
import * as z from "zod";
import { parseJson } from "../formats/read_json.ts";
import type { Files } from "../ports.ts";
import { assetPaths } from "../spec/spec.ts";
import { LocalFiles } from "./local_files.ts";
import { localPaths } from "./local_paths.ts";

const seenSchema = z.object({
  clusterId: z.string(),
  /** The cluster's last change at the time when this copy last changed or matched it. */
  number: z.int().optional(),
  /** The checksums of the definitions whose assets this copy has had since. */
  definitions: z.array(z.string()),
  /** The changes that were made from this copy. */
  own: z.array(z.string()).default([]),
});

/** Which changes of its cluster a copy of the files knows. See `src/cluster/old_files/`. */
export type SeenChanges = Readonly<z.infer<typeof seenSchema>>;

const maxDefinitions = 50;

/** Reads what this copy has seen, including the assets that it has at the moment. @returns undefined without assets */
export async function readSeenChanges(
  files: Files,
  directory: string,
): Promise<SeenChanges | undefined> {
  const manifest = z.object({ clusterId: z.string(), definitionSha256: z.string() })
    .safeParse(parseJson(await files.read(join(directory, assetPaths.manifest)) ?? "")).data;
  if (manifest === undefined) return undefined;
  const { clusterId, definitionSha256 } = manifest;
  const stored = seenSchema.safeParse(
    parseJson(await new LocalFiles(files, directory).readPrivate(localPaths.changes) ?? ""),
  ).data;
  const seen = stored?.clusterId === clusterId ? stored : { clusterId, definitions: [], own: [] };
  return {
    ...seen,
    definitions: [...new Set([definitionSha256, ...seen.definitions])].slice(0, maxDefinitions),
  };
}

/** Replaces what this copy has seen. */
export async function writeSeenChanges(
  files: Files,
  directory: string,
  seen: SeenChanges,
): Promise<void> {
  await new LocalFiles(files, directory).write(localPaths.changes, JSON.stringify(seen));
}
