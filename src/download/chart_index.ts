import * as z from "zod";
import { valueAt } from "../definition/json_path.ts";
import { parseJson } from "../formats/read_json.ts";
import { readYaml } from "../formats/read_yaml.ts";
import { isObject } from "../json.ts";

const entryShape = z.object({
  version: z.string(),
  urls: z.tuple([z.string()], z.string()),
  digest: z.string().optional().catch(undefined),
  deprecated: z.boolean().optional().catch(undefined),
});

/** What the `index.yaml` of a Helm repository says about one chart. */
export interface ChartIndex {
  /** Of all its charts. */
  readonly names: readonly string[];
  /** Like Helm, this leaves out the versions that are not valid. */
  readonly entries: readonly z.infer<typeof entryShape>[];
}

interface FoundEntries {
  readonly names: readonly string[];
  readonly entries: readonly unknown[];
}

/** @returns undefined if the text is no index */
export function readChartIndex(text: string, chart: string): ChartIndex | undefined {
  const found = readInPieces(text, chart) ?? readWhole(text, chart);
  return found &&
    { ...found, entries: found.entries.flatMap((one) => entryShape.safeParse(one).data ?? []) };
}

/**
 * Public indexes have up to 30 MB, which is far beyond the limits of the parser. In the layout that Helm writes, the
 * indentation shows where each version starts.
 * @returns undefined for any other layout
 */
function readInPieces(text: string, chart: string): FoundEntries | undefined {
  const [section] = text.split(/^entries:\r?\n/m, 2)[1]?.split(/^(?=[^\s#])/m, 1) ?? [];
  if (section === undefined) return undefined;
  const parts = section.split(/^ {2}["']?(\w[\w.-]*)["']?:(?: \[\])?\r?\n/m);
  if (parts[0] !== "") return undefined;
  const names = parts.filter((_, index) => index % 2 === 1);
  const versions = parts[2 * names.indexOf(chart) + 2] ?? "";
  const [dash = "  - "] = /^ +- /.exec(versions) ?? [];
  const entries: unknown[] = [];
  for (const piece of versions.split(new RegExp(`^(?=${dash})`, "m"))) {
    const { documents } = readYaml(piece, { rules: "kubernetes" });
    if (documents === undefined) return undefined;
    entries.push(...documents.flat());
  }
  return { names, entries };
}

function readWhole(text: string, chart: string): FoundEntries | undefined {
  const index = parseJson(text) ?? readYaml(text, { rules: "kubernetes" }).documents?.[0];
  const charts = valueAt(index, ["entries"]);
  return isObject(charts)
    ? { names: Object.keys(charts), entries: [charts[chart]].flat() }
    : undefined;
}
