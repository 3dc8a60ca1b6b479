import { createHash } from "node:crypto";
import { fileURLToPath } from "node:url";
import { type ProgramResult, runProgram } from "../../support/run_program.ts";

/** The script under test. */
export const installScript = fileURLToPath(new URL("../../../scripts/install.sh", import.meta.url));

const targets = ["linux-x64", "linux-arm64", "macos-x64", "macos-arm64"];

/** Programs that the script may always use. It chooses between some others. */
const requiredPrograms = [
  "cat",
  "chmod",
  "cp",
  "cut",
  "id",
  "mkdir",
  "mktemp",
  "mv",
  "rm",
  "sed",
  "sh",
  "uname",
];

/** The unprivileged user for the script when root runs the tests. */
const unprivilegedId = 65534;

/** Returns a response to send instead of the file, or undefined. */
export type Responder = (path: string) => Response | Promise<Response> | undefined;

/** A local download server for releases, and a user with a private home and PATH. */
export interface ReleaseSite extends AsyncDisposable {
  readonly home: string;
  /** A copy of install.sh, because the user may have no right to enter the repository. */
  readonly script: string;
  /** The user's PATH: a directory of programs. */
  readonly bin: string;
  /** A directory with the files of the newest release. */
  readonly files: string;
  /** All requested paths. */
  readonly requests: readonly string[];
  readonly url: string;
  /** Replaces the server's responses from now on. */
  respondWith(respond: Responder): void;
  /** Publishes a version as the newest one. Its binary is a script that prints the version. */
  publish(version: string): Promise<void>;
  /** Adds a program to the user's PATH. @param script for sh */
  addProgram(name: string, script: string): Promise<void>;
  removeProgram(name: string): Promise<void>;
  /** A command line that runs sh as the user. */
  command(args: readonly string[]): string[];
  /** Runs install.sh as the user, who is never root. */
  install(...args: string[]): Promise<ProgramResult>;
  /** Lists a directory in the user's home. Empty if it does not exist. */
  list(path: string): Promise<string[]>;
}

/** Starts a {@link ReleaseSite} with version 1.0.0, for a user that has curl and sha256sum. */
export async function startReleaseSite(): Promise<ReleaseSite> {
  const root = await Deno.makeTempDir({ prefix: "hakube-release-" });
  const [home, bin, files] = [`${root}/home`, `${root}/bin`, `${root}/files`];
  for (const directory of [home, bin, files]) await Deno.mkdir(directory);
  await Deno.chmod(root, 0o755);
  const script = `${root}/install.sh`;
  await Deno.copyFile(installScript, script);
  await Deno.chmod(script, 0o644);
  if (Deno.uid() === 0) await Deno.chown(home, unprivilegedId, unprivilegedId);
  for (const name of [...requiredPrograms, "curl", "sha256sum"]) {
    await Deno.symlink(await findProgram(name), `${bin}/${name}`);
  }
  const requests: string[] = [];
  let respond: Responder = () => undefined;
  const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen: () => {} }, (request) => {
    const { pathname } = new URL(request.url);
    requests.push(pathname);
    return respond(pathname) ?? releaseFile(files, pathname);
  });
  const url = `http://127.0.0.1:${server.addr.port}`;
  const site: ReleaseSite = {
    home,
    script,
    bin,
    files,
    requests,
    url,
    respondWith: (responder) => respond = responder,
    publish: (version) => writeRelease(files, version),
    addProgram: (name, script) => writeProgram(`${bin}/${name}`, script),
    removeProgram: (name) => Deno.remove(`${bin}/${name}`),
    command: (args) => [
      ...(Deno.uid() === 0
        ? ["setpriv", `--reuid=${unprivilegedId}`, `--regid=${unprivilegedId}`, "--clear-groups"]
        : []),
      "env",
      "-i",
      `PATH=${bin}`,
      `HOME=${home}`,
      `HAKUBE_RELEASES=${url}/`,
      `${bin}/sh`,
      ...args,
    ],
    install: (...args) => runProgram(site.command([script, ...args])),
    list: (path) => listDirectory(`${home}/${path}`),
    async [Symbol.asyncDispose]() {
      await server.shutdown();
      await Deno.remove(root, { recursive: true });
    },
  };
  await site.publish("1.0.0");
  return site;
}

async function findProgram(name: string): Promise<string> {
  return (await runProgram(["sh", "-c", `command -v ${name}`])).stdout.trim();
}

async function writeProgram(path: string, script: string): Promise<void> {
  await Deno.remove(path).catch(() => {});
  await Deno.writeTextFile(path, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
}

async function writeRelease(files: string, version: string): Promise<void> {
  const sums: string[] = [];
  for (const target of targets) {
    const name = `hakube-${version}-${target}`;
    const text = `#!/bin/sh\necho "hakube ${version} (for a test, ${target})"\n`;
    await Deno.writeTextFile(`${files}/${name}`, text);
    sums.push(`${createHash("sha256").update(text).digest("hex")}  ${name}\n`);
  }
  await Deno.writeTextFile(`${files}/SHA256SUMS`, sums.join(""));
}

/** `/latest/download/FILE` and `/download/vVERSION/FILE` */
async function releaseFile(files: string, path: string): Promise<Response> {
  const name = /^\/(?:latest\/download|download\/v[\d.]+)\/([\w.-]+)$/.exec(path)?.[1];
  if (name === undefined) return new Response("no such page", { status: 404 });
  const bytes = await Deno.readFile(`${files}/${name}`).catch(() => undefined);
  return bytes === undefined ? new Response("", { status: 404 }) : new Response(bytes);
}

async function listDirectory(directory: string): Promise<string[]> {
  try {
    return (await Array.fromAsync(Deno.readDir(directory))).map(({ name }) => name).sort();
  } catch (error) {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
    return [];
  }
}
