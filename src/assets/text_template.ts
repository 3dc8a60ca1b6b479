import { Eta } from "eta";
import type { Files } from "../ports.ts";
import { readBundledText } from "./bundled_files.ts";

/** Reads a template for a plain text. Nothing is escaped. @param name relative to `templates/` */
export async function readTextTemplate(
  files: Pick<Files, "read">,
  name: string,
): Promise<(data: object) => string> {
  const text = await readBundledText(files, `templates/${name}`);
  const eta = new Eta({ autoEscape: false, autoTrim: false, varName: "it" });
  return (data) => eta.renderString(text, data);
}
