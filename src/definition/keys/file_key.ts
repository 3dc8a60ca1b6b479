import * as z from "zod";
import { type PathFormatName, textFormats } from "../text_formats.ts";

/** What a key that names a file does with it. `src/workspace/` reads each such file, and chooses its guards from this. */
export interface FileUse {
  /**
   * These become part of the assets, which are not secret:
   * - `text`, `hook`, `chart` and `manifest`
   * - `setting`: a text that nothing can stand in for. Without the file and its copy, the key is left out
   * - `certificates`: the same, but hakube takes only the certificates from the file
   *
   * These never do:
   * - `secret`: nodes or servers get it
   * - `login-key`: a secret that stays on this computer
   * - `pack`: its checksum is in the definition
   */
  readonly kind:
    | "text"
    | "hook"
    | "chart"
    | "manifest"
    | "setting"
    | "certificates"
    | "secret"
    | "login-key"
    | "pack";
  /** Definitions of an earlier release could name any path here without an approval. */
  readonly wasUnguarded?: boolean;
}

/** A copy of a schema shares its `def`. */
const uses = new WeakMap<object, FileUse>();

/** Declares the path of a file of the user. `text()` does not accept the formats of such paths, so no key can avoid this. */
export function file(
  kind: FileUse["kind"],
  wasUnguarded: boolean = kind === "certificates",
): z.ZodCustomStringFormat<PathFormatName> {
  const format = kind === "hook" ? "hook-reference" : "key-path";
  const schema = z.stringFormat(format, textFormats[format].pattern);
  uses.set(schema._zod.def, { kind, wasUnguarded });
  return schema;
}

/** Returns undefined unless this is the schema of such a path. */
export function fileUseOf(schema: z.core.$ZodType): FileUse | undefined {
  return uses.get(schema._zod.def);
}
