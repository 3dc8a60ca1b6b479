/**
 * Kubernetes and containerd write whole containers into their logs, with commands, arguments, variables and headers.
 * Go prints such values without quotes, so nobody can tell where one ends. An entry is therefore taken up to the place
 * where a container starts. Of the rest, only names and reasons with a fixed form are taken.
 */

import { leftOut } from "./left_out.ts";

/** Quotes have backslashes in a text that is quoted again. */
const quote = String.raw`\\{0,15}"`;

/** Where a container, or a part of it, starts in any text. */
const containerStart = new RegExp(
  [
    // Types of Go, as in `container &Container{…} start failed` of kuberuntime_manager.go before 1.34.
    String
      .raw`&?\b(?:\w{1,10}\.)?(?:(?:Ephemeral)?Container(?:Common|Config)?|Pod(?:Spec)?|Probe(?:Handler)?|Lifecycle(?:Handler)?|EnvVar|ExecAction|HTTPGetAction|HTTPHeader)\{`,
    // Fields in Go, JSON and klog, as in `cmd=[…]` of cri-client and `execCommand=[…]` of lifecycle/handlers.go.
    String
      .raw`\b(?:[cC]ommand|[cC]md|execCommand|[aA]rgs|[eE]nvs?|(?:http|HTTP)?[hH]eaders?)(?:${quote})?[:=] ?[[{(<&]`,
    String.raw`\bValueFrom:|[?&]command=|\.(?:command|args|env|httpHeaders)\[`,
    // What a probe or a hook has printed, and their URLs. See prober/prober.go and pkg/probe/.
    String
      .raw`(?<=(?:Probe (?:failed|errored|succeeded with a warning)|HTTP-Probe|[hH]ook (?:for Container in Pod )?failed)${quote})`,
    String
      .raw`(?<=(?:Exec|HTTP) lifecycle hook )\(|(?<=Exec probe response: |invalid handler: |couldn't find port: )`,
    String
      .raw`(?<=(?:Probe (?:failed|succeeded|terminated redirects)|Non fatal body truncation) for )`,
    // Commands in the errors of cri-client, the kubelet, containerd and runc.
    String.raw`(?<=\bcommand )(?:${quote}|['[])|(?<=\b(?:exec|command timed out): )${quote}`,
    String
      .raw`(?<=invalid environment variable|[cC]ontainer config |[sS]andbox config |update spec |add sandbox )`,
    String.raw`(?<=(?:${quote}|sandbox container) spec: )`,
  ].join("|"),
);

/** Objects that have only names, IDs and times. */
const harmlessObject = String
  .raw`(?:(?:Container|PodSandbox)Metadata|Image(?:Create|Update|Delete)|errorString|(?:pods?|node|condition|containerID|podSandboxID|event)(?:=|":)\[?)`;

/**
 * In the logs of Kubernetes and containerd, any other object may have a container in it. The journal writes "blob
 * data" for a line that it cannot print, and that line may be the one with the start.
 */
const objectStart = new RegExp(
  String
    .raw`(?<!^|${harmlessObject})\{(?:${quote})?\w{1,60}(?:${quote})?:|\[[\d.]{1,9}\w blob data\]`,
);

/** What the journal and the container runtime write before each line. Its group says who has written the line. */
const linePrefix =
  /^\d{4}-\d\d-\d\dT\S{1,40} (?:(std(?:out|err)) [FP]|\S{1,255} (\S{1,80}):)(?: |$)/;

/** These write entries with a header. A line without one belongs to the entry before it. */
const structuredWriter = /^(?:(?:kubelet|containerd)\[|std)/;

/** The header of klog, of logrus, of both in JSON, and of a crash. */
const header =
  /^(?:[IWEF]\d{4} [\d:.]{8,20} |time="|\{"(?:ts|level|error)":|panic: |fatal error: )/;

/** The lines that one call of a logger has written. */
interface Entry {
  readonly prefixes: string[];
  readonly lines: string[];
  readonly isStructured: boolean;
  /** Its first line is not in the log. */
  readonly lacksStart: boolean;
}

/** Returns a log without the commands, arguments, variables and headers of containers. */
export function withoutContainers(log: string): string {
  const end = log.endsWith("\n") ? "\n" : "";
  return entriesOf(log.slice(0, log.length - end.length)).map(publicEntry).join("\n") + end;
}

/** klog writes a value with line feeds as several lines, and the journal splits a line after 48 KiB. */
function entriesOf(log: string): Entry[] {
  const entries: Entry[] = [];
  const latest = new Map<string, Entry>();
  let hasSeenStart = false;
  for (const whole of log.split("\n")) {
    const [prefix = "", stream, program] = linePrefix.exec(whole) ?? [];
    const [writer, line] = [stream ?? program ?? "", whole.slice(prefix.length)];
    const isStructured = structuredWriter.test(writer);
    const continues = isStructured ? !header.test(line) : /^\s/.test(line);
    let entry = continues ? latest.get(writer) : undefined;
    if (entry === undefined) {
      const lacksStart = continues && (!hasSeenStart || /^\s/.test(line)) &&
        (isStructured || /^(?:\t| {8})/.test(line));
      entry = {
        prefixes: [],
        lines: [],
        isStructured: isStructured || writer === "" && header.test(line),
        lacksStart,
      };
      entries.push(entry);
      latest.set(writer, entry);
    }
    entry.prefixes.push(prefix);
    entry.lines.push(line);
    // What a program prints first has no header. `### ` starts a file.
    hasSeenStart ||= writer === "systemd[1]" && line.startsWith("Start") ||
      whole.startsWith("### ");
  }
  return entries;
}

function publicEntry({ prefixes, lines, isStructured, lacksStart }: Entry): string {
  const text = lines.join("\n");
  const starts = [containerStart, ...isStructured ? [objectStart] : []]
    .map((pattern) => text.search(pattern));
  const start = lacksStart ? 0 : Math.min(...[...starts, strayLine(lines)].filter((at) => at >= 0));
  const shown = start > text.length
    ? text
    : publicStart(text, start) + publicRest(text.slice(start));
  return shown.split("\n").map((line, index) => `${prefixes[index] ?? ""}${line}`).join("\n");
}

/** Where an entry of klog has a line of a value that it has not opened. The journal drops lines if there are too many. */
function strayLine([first = "", second = ""]: readonly string[]): number {
  return /^[IWEF]\d{4} /.test(first) && !first.endsWith("=<") && /^(?:\t| {8})/.test(second)
    ? first.length + 1
    : -1;
}

function publicStart(text: string, start: number): string {
  const before = text.slice(0, start);
  const lineStart = before.lastIndexOf("\n") + 1;
  // These come after the first value of a container. So the line has lost its own start.
  const isInside = /^(?:ValueFrom:|EnvVar\{|Args:|Env:)/.test(text.slice(start, start + 10));
  const kept = isInside ? before.slice(0, lineStart) : before;
  return kept + (kept.endsWith('"') ? " " : "");
}

const names =
  /(?<= )(?:pod|podUID|containerName|containerID|probeType)="[\w./:-]{1,320}"|(?<=,)"(?:containerName|probeType)":"[\w-]{1,63}"/g;

const reasons =
  /statuscode: \d{3}\b|exited with \d{1,3}\b|timed out after \d{1,4}m?s|connection refused|no route to host|context deadline exceeded|executable file not found|no such file or directory|permission denied/g;

/** @param rest of an entry, from the start of the container */
function publicRest(rest: string): string {
  const [container = ""] = /^&?Container\{Name:[a-z\d-]{1,63},Image:[\w./:@-]{1,400},/.exec(rest) ??
    [];
  const [, cause, ...others] = rest.replaceAll("\n", "").split(/,\}(?= start failed in pod )/);
  // A value can have these words too. Then they appear twice, unless the entry has lost its end.
  if (container !== "" && others.length === 0 && cause?.endsWith(' logger="UnhandledError"')) {
    const start = cause.search(containerStart);
    const shown = start < 0 ? cause : cause.slice(0, start) + remains(cause.slice(start));
    return `${container}${leftOut}}${shown}`;
  }
  return container + remains(rest);
}

function remains(rest: string): string {
  const lastLine = rest.slice(rest.lastIndexOf("\n") + 1);
  const fields = /^(?:\t| {8})/.test(lastLine) ? [] : lastLine.match(names) ?? [];
  return [leftOut, ...new Set([...rest.match(reasons) ?? [], ...fields])].join(" ");
}
