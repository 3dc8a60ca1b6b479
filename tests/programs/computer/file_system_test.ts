// needs: strace, node namespaces
import assert from "node:assert/strict";
import { hakubeCommand } from "../../../scripts/hakube_command.ts";
import { type ProgramResult, runProgram } from "../../support/run_program.ts";

/** Runs hakube on file systems that lack a feature or fail, as some network file systems do. */

const definition = "masters: [10.20.0.10]\n";

/** @param fault the system calls that fail, and their error, for strace */
async function runWith(
  fault: string,
  args: readonly string[],
): Promise<ProgramResult & { readonly files: readonly string[] }> {
  const directory = await Deno.makeTempDir({ prefix: "hakube-files-" });
  try {
    await Deno.writeTextFile(`${directory}/cluster.yaml`, definition);
    const [calls = ""] = fault.split(":");
    const strace = ["strace", "-f", "--seccomp-bpf", "-o", "/dev/null", "-e", `trace=${calls}`];
    const command = [...strace, "-e", `inject=${fault}`, ...hakubeCommand(), ...args];
    const result = await runProgram(command, { cwd: directory });
    const files = await Array.fromAsync(Deno.readDir(directory), ({ name }) => name);
    return { ...result, files };
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

const render = ["render", "cluster.yaml", "--quiet"];

Deno.test("render needs no file system that can sync", async () => {
  for (const error of ["EINVAL", "EOPNOTSUPP"]) {
    const { code, stderr } = await runWith(`fsync,fdatasync:error=${error}`, render);
    assert.equal(code, 0, stderr);
  }
});

Deno.test("render explains errors of the file system", async () => {
  const faults = {
    "flock:error=ENOLCK":
      /^error: cannot lock assets\/\.lock: no locks available\n {2}hint: .*local disk/,
    "flock:error=ENOSYS": /^error: cannot lock assets\/\.lock: function not implemented\n/,
    "fsync:error=EIO":
      /^error: cannot write assets\/.*: input\/output error\n {2}hint: check the disk/,
    "fsync:error=ESTALE": /^error: cannot write assets\/.*: stale file handle\n/,
  };
  for (const [fault, message] of Object.entries(faults)) {
    const { code, stderr } = await runWith(fault, render);
    assert.match(stderr, message);
    assert.equal(code, 4, fault);
  }
});

Deno.test("init writes a new file where there are no hard links, and does not replace one", async () => {
  const init = ["init", "--yes", "--masters", "10.20.0.10", "--no-schema", "--quiet"];
  for (const error of ["EPERM", "ENOSYS"]) {
    const fault = `link,linkat:error=${error}`;
    const { code, stderr, files } = await runWith(fault, [...init, "new.yaml"]);
    assert.equal(code, 0, stderr);
    assert.deepEqual(files.toSorted(), [".gitignore", "cluster.yaml", "new.yaml"]);
  }
});

/** Runs a shell script in a mount namespace of its own, in a small file system. `"$@"` is hakube. */
async function onSmallDisk(script: string): Promise<string> {
  const directory = await Deno.makeTempDir({ prefix: "hakube-files-" });
  try {
    const start = `mount -t tmpfs -o size=64k small "$0" && cd "$0" || exit
      { echo '${definition}'; seq -f '# line %.0f' 350; } | tee before >cluster.yaml`;
    const unshare = ["unshare", "--mount", "bash", "-c"];
    const { stdout, stderr } = await runProgram([
      ...unshare,
      `${start}\n${script}`,
      directory,
      ...hakubeCommand(),
    ]);
    return stderr + stdout;
  } finally {
    await Deno.remove(directory);
  }
}

Deno.test("addons add leaves the definition whole on a full disk, also if it is a mount point", async () => {
  const add = '"$@" addons add all --metallb-addresses 10.20.0.200-220';
  const full = await onSmallDisk(`cat /dev/zero >fill; ${add}; cmp before cluster.yaml && ls -A`);
  assert.match(full, /the disk is full[^]*\nbefore\ncluster.yaml\nfill\n$/);
  const mounted = await onSmallDisk(
    `mount --bind cluster.yaml cluster.yaml; ${add} && grep -c '^# line' cluster.yaml`,
  );
  assert.match(mounted, /^added [^]*\n350\n$/);
});
