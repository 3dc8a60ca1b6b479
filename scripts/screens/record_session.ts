import xterm from "@xterm/headless";
import { parse, stringify } from "yaml";
import {
  lineWidth,
  type ScreenLine,
  type Span,
  span,
  type SpanStyle,
} from "../../src/cli/progress/live_screen.ts";
import {
  cache,
  lab,
  labDefinition,
  loadBalancer,
  machines,
  networkNamespace,
} from "../../tests/lab/cluster/lab.ts";
import { outputOf } from "../../tests/support/run_program.ts";
import { cleanEnvironment, hakubeCommand } from "../hakube_command.ts";
import { repositoryRoot } from "../repository_files.ts";
import { type Scene, sessionPicture, sessionScenes } from "./session_scenes.ts";
import { svgScreen } from "./svg_screen.ts";

const columns = 100;
const rows = 30;

/** The terminal's numbers of the colors that hakube uses. */
const colors: Readonly<Record<number, SpanStyle>> = {
  1: "red",
  2: "green",
  3: "yellow",
  6: "cyan",
};

/**
 * Updates the picture in the README. It types the commands of the session at a terminal, with new machines in the lab,
 * and draws what the terminal showed at the end. Lines are left out, but never changed.
 */
if (import.meta.main) {
  const home = await Deno.makeTempDir({ prefix: "hakube-session-" });
  try {
    await Deno.mkdir(clusterDirectory(home));
    await startMachines(home);
    const lines: ScreenLine[] = [];
    for (const scene of sessionScenes(loadBalancer.replace(/\.\d+$/, ""))) {
      const output = await play(scene, home);
      const shown = output.filter((line) => scene.shown?.test(plainText(line)));
      lines.push([span("$ ", "dim"), span(scene.command, "bold")], ...shown);
      if (scene.command.startsWith("hakube init")) await addLabSettings(home);
    }
    const picture = svgScreen(lines, {
      columns: Math.max(...lines.map(lineWidth)),
      title: "A terminal session, from hakube init to kubectl get nodes",
    });
    await Deno.writeTextFile(`${repositoryRoot}${sessionPicture}`, picture);
  } finally {
    await lab("down");
    await Deno.remove(home, { recursive: true });
  }
}

/** `hakube init` names the cluster after this directory. */
function clusterDirectory(home: string): string {
  return `${home}/demo`;
}

/** Starts machines with the names that `hakube init` gives them. They accept the SSH key in the home directory. */
async function startMachines(home: string): Promise<void> {
  const key = sshKey(home);
  await Deno.mkdir(`${home}/.ssh`);
  await outputOf(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key]);
  const nodes = Object.entries(machines).map(([name, address]) => ({
    name: name.replace("m", "master").replace("w", "worker"),
    address,
  }));
  await lab("down");
  await lab("serve");
  await lab("up", "--key", `${key}.pub`, ...nodes.map(({ name, address }) => `${name}=${address}`));
}

function sshKey(home: string): string {
  return `${home}/.ssh/id_ed25519`;
}

/** Adds settings that only the lab needs: its mirrors, and exceptions for this host's kernel. */
async function addLabSettings(home: string): Promise<void> {
  const path = `${clusterDirectory(home)}/cluster.yaml`;
  const definition = {
    ...await labDefinition(sshKey(home), []),
    masterFQDNs: undefined,
    ...parse(await Deno.readTextFile(path)),
  };
  await Deno.writeTextFile(path, stringify(definition));
}

/**
 * Runs a command at a terminal in the lab's network.
 * @returns the lines on the terminal at the end
 * @throws Error if the command fails
 */
async function play({ command, keys = {} }: Scene, home: string): Promise<ScreenLine[]> {
  const options = { cols: columns, rows, scrollback: 1000, allowProposedApi: true };
  const terminal = new xterm.Terminal(options);
  const hakube = `hakube() { ${hakubeCommand().join(" ")} "$@"; }`;
  const shell = `stty cols ${columns} rows ${rows}; PATH=${cache}/bin:$PATH; ${hakube}; ${command}`;
  const script = ["script", "--quiet", "--return", "--command", shell, "/dev/null"];
  const process = new Deno.Command("nsenter", {
    args: [`--net=/run/netns/${networkNamespace}`, ...script],
    cwd: clusterDirectory(home),
    clearEnv: true,
    env: {
      ...cleanEnvironment(home),
      TERM: "xterm-256color",
    },
    stdin: "piped",
    stdout: "piped",
  }).spawn();
  const keyboard = process.stdin.getWriter();
  const waiting = new Map(Object.entries(keys));
  for await (const output of process.stdout) {
    await Deno.stdout.write(output);
    await new Promise<void>((drawn) => terminal.write(output, drawn));
    const { baseY, cursorY } = terminal.buffer.active;
    const line = terminal.buffer.active.getLine(baseY + cursorY)?.translateToString() ?? "";
    const text = waiting.keys().find((text) => line.includes(text));
    if (text === undefined) continue;
    await keyboard.write(new TextEncoder().encode(waiting.get(text)));
    waiting.delete(text);
  }
  const lines = terminalLines(terminal);
  const { code } = await process.status;
  if (code !== 0) throw new Error(`${command}: ${code}\n${lines.map(plainText).join("\n")}`);
  return lines;
}

/** Returns the lines that are not empty. */
function terminalLines({ buffer: { normal } }: xterm.Terminal): ScreenLine[] {
  return Array.from({ length: normal.length }, (_, row) => normal.getLine(row))
    .map((line) => line === undefined ? [] : styledLine(line))
    .filter((line) => line.length > 0);
}

function styledLine(line: xterm.IBufferLine): ScreenLine {
  const spans: Span[] = [];
  const { length } = line.translateToString(true);
  for (let column = 0; column < length; column++) {
    const cell = line.getCell(column);
    if (cell === undefined) break;
    const style = cellStyle(cell);
    const last = spans.at(-1)?.style === style ? spans.pop() : undefined;
    spans.push(span(`${last?.text ?? ""}${cell.getChars() || " "}`, style));
  }
  return spans;
}

function cellStyle(cell: xterm.IBufferCell): SpanStyle {
  if (cell.isDim()) return "dim";
  const color = cell.isFgPalette() ? colors[cell.getFgColor()] : undefined;
  if (cell.isBold()) return color === "red" ? "alarm" : color ?? "bold";
  return color ?? "plain";
}

function plainText(line: ScreenLine): string {
  return line.map(({ text }) => text).join("");
}
