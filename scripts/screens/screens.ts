import { liveLines, unicodeMarks } from "../../src/cli/progress/live_lines.ts";
import { type ScreenLine, span } from "../../src/cli/progress/live_screen.ts";
import {
  type ExampleNodes,
  fewNodes,
  manyNodes,
} from "../../tests/support/samples/example_nodes.ts";
import type { SourceFile } from "../source_file.ts";
import { svgScreen } from "./svg_screen.ts";

/** Window sizes in columns and rows. */
const sizes = [[200, 50], [80, 24], [40, 12], [20, 5]] as const;

/** Screens for the documentation. */
const pictures = [
  { name: "install", nodes: fewNodes(), columns: 100, rows: 24 },
  { name: "install-500-nodes", nodes: manyNodes(), columns: 100, rows: 30 },
];

const prompt: ScreenLine = [span("$ ", "dim"), span("hakube install", "bold")];

/** Renders the live view of example installations: as text for tests, and as pictures for the documentation. */
export function screenFiles(): SourceFile[] {
  const examples = { "5-nodes": fewNodes(), "500-nodes": manyNodes() };
  const texts = Object.entries(examples).flatMap(([name, nodes]) =>
    sizes.map(([columns, rows]) => ({
      path: `tests/cli/screens/${name}-${columns}x${rows}.txt`,
      text: screen(nodes, columns, rows).map(plainText).join(""),
    }))
  );
  const svgs = pictures.map(({ name, nodes, columns, rows }) => ({
    path: `docs/images/${name}.svg`,
    text: svgScreen([prompt, [], ...screen(nodes, columns, rows)], {
      columns,
      title: `hakube install, ${nodes.nodes.length} nodes`,
    }),
  }));
  return [...texts, ...svgs];
}

/** Renders the live view in a window of this size. */
function screen(
  { nodes, now }: ExampleNodes,
  columns: number,
  rows: number,
): ScreenLine[] {
  return liveLines(nodes, { columns, rows, now, startedAt: 0, marks: unicodeMarks });
}

function plainText(line: ScreenLine): string {
  return `${line.map(({ text }) => text).join("").trimEnd()}\n`;
}
