import { Eta } from "eta";
import type { Files } from "../ports.ts";
import { readBundledText } from "./bundled_files.ts";

/** Renders a page from its data. Texts are escaped. */
export type PageTemplate = (data: object) => string;

interface PageFiles {
  /** `page` includes the other parts. */
  readonly parts: readonly string[];
  /** In the order of their precedence; later styles win. */
  readonly styles: readonly string[];
}

const pages = {
  inspect: {
    parts: ["page", "picture", "group", "step", "file", "certificates", "library"],
    styles: ["colors", "page", "picture", "steps", "tables", "narrow"],
  },
  drill: {
    parts: ["page"],
    styles: ["colors", "page", "picture", "tables", "drill", "narrow"],
  },
} as const satisfies Readonly<Record<string, PageFiles>>;

/** Reads the template for `hakube inspect --html` or `hakube drill --html`. */
export async function readPageTemplate(
  files: Pick<Files, "read">,
  page: keyof typeof pages,
): Promise<PageTemplate> {
  const { parts, styles } = pages[page];
  const eta = new Eta({ autoEscape: true, autoTrim: false, varName: "it" });
  for (const part of parts) {
    eta.loadTemplate(`@${part}`, await read(files, `${page}/${part}.html.eta`));
  }
  const style = (await Promise.all(styles.map((name) => read(files, `style/${name}.css`)))).join(
    "\n",
  );
  return (data) => eta.render("@page", { ...data, style });
}

async function read(files: Pick<Files, "read">, name: string): Promise<string> {
  return await readBundledText(files, `templates/${name}`);
}
