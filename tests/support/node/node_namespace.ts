import { repositoryRoot } from "../../../scripts/repository_files.ts";
import { quoteForShell } from "../../../src/quote_for_shell.ts";
import { LineReader } from "../../../src/runs/remote_script.ts";
import { type ProgramResult, runProgram } from "../run_program.ts";

/** Directories that each node has for itself. The machine's own files in them are hidden. */
const privateDirectories = ["run", "etc", "var/lib", "var/log", "usr/local/bin"];
const mountPrivateDirectories = `for name in ${
  privateDirectories.join(" ")
}; do mount --bind "$1/$name" "/$name"; done`;

/**
 * Wraps shell commands that mount something over a directory of this computer. The scripts under test load their library
 * from the repository, so it is mounted again if the repository lies in that directory.
 */
export function keepingTemplates(mounts: string): string {
  const templates = quoteForShell(`${repositoryRoot}templates`);
  return `{
    ${mounts}
    if [ ! -d ${templates}/lib ]; then
      mkdir -p ${templates} && mount --no-canonicalize --bind --read-only /proc/self/fd/9 ${templates}
    fi
  } 9<${templates}`;
}

/**
 * The node's first process. It prints its process ID as seen from outside, and reaps orphans. When its standard input
 * closes it exits, and every process of the node with it.
 */
const firstProcess = `
set -eu
read -r outside _ </proc/self/stat
mount -t proc proc /proc
${keepingTemplates(mountPrivateDirectories)}
# kubectl caches by the address of a server, and the servers of different tests have the same address.
for home in /root "\${HOME:-/root}"; do mkdir -p "$home/.kube" && mount -t tmpfs none "$home/.kube"; done
echo "$outside"
read -r _ || true
`;

/**
 * A node for tests. To the launcher it looks like a machine: it has its own processes, `/run`, `/etc`, `/var/lib` and
 * `/var/log`.
 */
export interface NodeNamespace extends AsyncDisposable {
  /**
   * Contains the node's private directories (`run`, `etc`, `var/lib`, …). File systems that the node mounts are not
   * visible here.
   */
  readonly directory: string;
  /** The start of a command line that runs in the node. It changes with every restart. */
  readonly enter: readonly string[];
  /** Runs bash commands in the node. */
  shell(commands: string): Promise<ProgramResult>;
  /**
   * Lists the files below /run, /var and /etc that contain one of these texts. The node shares parts of /var with the
   * computer, so files from before the node's creation do not count.
   */
  filesWith(...texts: string[]): Promise<string[]>;
  /** Restarts the node: all processes end, and /run is empty. */
  restart(): Promise<void>;
}

/**
 * Creates a node: a mount namespace and a process namespace. Disposing it removes them.
 * @throws Error that says what is missing, when the machine does not allow it
 */
export async function makeNodeNamespace(): Promise<NodeNamespace> {
  if (Deno.uid() !== 0) throw new Error("this test needs root to create namespaces");
  const directory = await Deno.makeTempDir({ prefix: "hakube-node-" });
  await Deno.writeTextFile(`${directory}/created`, "");
  for (const name of privateDirectories) {
    await Deno.mkdir(`${directory}/${name}`, { recursive: true });
  }
  for (const name of ["passwd", "group", "nsswitch.conf"]) {
    await Deno.copyFile(`/etc/${name}`, `${directory}/etc/${name}`);
  }
  // Some programs, like awk, are found through this directory.
  await runProgram(["cp", "-a", "/etc/alternatives", `${directory}/etc/`]);
  try {
    return nodeNamespace(directory, await Holder.start(directory));
  } catch (error) {
    await Deno.remove(directory, { recursive: true });
    throw error;
  }
}

function nodeNamespace(directory: string, started: Holder): NodeNamespace {
  let holder = started;
  return {
    directory,
    get enter() {
      return ["nsenter", "--target", holder.pid, "--mount", "--pid", "--"];
    },
    shell(commands) {
      return runProgram([...this.enter, "/bin/bash", "-c", commands]);
    },
    async filesWith(...texts) {
      const find = [
        "find",
        "/run",
        "/var",
        "/etc",
        "-type",
        "f",
        "-cnewer",
        `${directory}/created`,
      ];
      const grep = ["grep", "--files-with-matches", "--fixed-strings", "-e", texts.join("\n")];
      const { stdout } = await runProgram([...this.enter, ...find, "-exec", ...grep, "{}", "+"]);
      return stdout.split("\n").filter((line) => line !== "").sort();
    },
    async restart() {
      await holder.stop();
      await Deno.remove(`${directory}/run`, { recursive: true });
      await Deno.mkdir(`${directory}/run`);
      holder = await Holder.start(directory);
    },
    async [Symbol.asyncDispose]() {
      await holder.stop();
      await Deno.remove(directory, { recursive: true });
    },
  };
}

/** The process that holds a node's namespaces. */
class Holder {
  private constructor(
    readonly pid: string,
    private readonly process: Deno.ChildProcess,
    private readonly output: LineReader,
  ) {}

  static async start(directory: string): Promise<Holder> {
    const process = spawnHolder(directory);
    const output = new LineReader(process.stdout);
    const pid = await output.line();
    if (pid !== undefined) return new Holder(pid, process, output);
    await process.stdin.close().catch(() => {});
    await process.status;
    throw new Error("this test needs root and permission to create mount and process namespaces");
  }

  async stop(): Promise<void> {
    await this.process.stdin.close();
    await Array.fromAsync(this.output.rest());
    await this.process.status;
  }
}

function spawnHolder(directory: string): Deno.ChildProcess {
  const namespaces = ["--mount", "--pid", "--fork", "--kill-child"];
  const args = [...namespaces, "--", "/bin/bash", "-c", firstProcess, "node", directory];
  try {
    return new Deno.Command("unshare", { args, stdin: "piped", stdout: "piped" }).spawn();
  } catch (error) {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
    throw new Error("this test needs unshare and nsenter: apt-get install util-linux");
  }
}
