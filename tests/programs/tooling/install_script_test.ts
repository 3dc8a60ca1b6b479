// needs: curl, wget, unshare
import assert from "node:assert/strict";
import { forRepository } from "../../../scripts/release/gather.ts";
import { outputOf, type ProgramResult, runProgram } from "../../support/run_program.ts";
import { installScript, type ReleaseSite, startReleaseSite } from "./release_site.ts";

/** The version of the installed program. Undefined if none is installed. */
async function installedVersion({ home, list }: ReleaseSite): Promise<string | undefined> {
  const names = await list(".local/bin");
  assert.deepEqual(names.filter((name) => name !== "hakube"), [], "files were left behind");
  if (!names.includes("hakube")) return undefined;
  return (await runProgram([`${home}/.local/bin/hakube`, "version"])).stdout.split(" ")[1];
}

Deno.test("install.sh installs the newest release into ~/.local/bin, and updates it", async () => {
  await using site = await startReleaseSite();
  const first = await site.install();
  assert.equal(first.code, 0, first.stderr);
  assert.match(first.stdout, /^hakube 1\.0\.0 \(.+\ninstalled as .+\/\.local\/bin\/hakube\n/);
  assert.match(
    first.stdout,
    /\.local\/bin is not in your PATH; add it: export PATH=".+:\$PATH"\n$/,
  );
  assert.equal(await installedVersion(site), "1.0.0");
  await site.publish("1.1.0");
  assert.equal((await site.install()).code, 0);
  assert.equal(await installedVersion(site), "1.1.0");
  assert.equal((await site.install("--version", "v1.0.0")).code, 1, "SHA256SUMS lists only 1.1.0");
  assert.equal(await installedVersion(site), "1.1.0");
});

Deno.test("install.sh installs the manual page if there is a directory for it", async () => {
  await using site = await startReleaseSite();
  assert.equal((await site.install()).code, 0);
  assert.deepEqual(await site.list(".local"), ["bin"]);
  await outputOf(site.command(["-c", 'mkdir "$HOME/.local/share"']));
  const { code, stderr } = await site.install();
  assert.equal(code, 0, stderr);
  assert.deepEqual(await site.list(".local/share/man/man1"), ["hakube.1"]);
  await site.publish("1.1.0");
  await outputOf(["chmod", "555", `${site.home}/.local/share/man/man1`]);
  const locked = await site.install();
  assert.deepEqual([locked.code, await installedVersion(site)], [0, "1.1.0"]);
  assert.match(locked.stderr, /the manual page was not installed; to read it: hakube man/);
});

Deno.test("install.sh works with wget and shasum instead of curl and sha256sum", async () => {
  await using site = await startReleaseSite();
  await site.removeProgram("curl");
  await site.removeProgram("sha256sum");
  const none = await site.install();
  assert.match(none.stderr, /neither sha256sum nor shasum is installed/);
  await site.addProgram("shasum", '[ "$1 $2" = "-a 256" ] && exec /usr/bin/sha256sum');
  const noNetwork = await site.install();
  assert.match(noNetwork.stderr, /neither curl nor wget is installed\n {2}hint: .*--from/);
  await site.addProgram("wget", 'exec /usr/bin/wget "$@"');
  const { code, stderr } = await site.install("--version", "1.0.0");
  assert.equal(code, 0, stderr);
  assert.equal(await installedVersion(site), "1.0.0");
  site.respondWith((path) => path.endsWith("64") ? new Response("", { status: 404 }) : undefined);
  assert.match((await site.install()).stderr, /cannot download/);
});

Deno.test("install.sh --from installs from a directory, without the network", async () => {
  await using site = await startReleaseSite();
  await site.removeProgram("curl");
  const { code, stderr } = await site.install("--from", site.files, "--to", `${site.home}/a b`);
  assert.equal(code, 0, stderr);
  assert.deepEqual(await site.list("a b"), ["hakube"]);
  assert.deepEqual(site.requests, []);
  const missing = await site.install("--from", site.home);
  assert.match(missing.stderr, /SHA256SUMS not found in .*\n$/);
});

/** A response that ends after half of its announced length. */
function truncated(text: string): Response {
  const body = new Blob([text.slice(0, text.length / 2)]).stream();
  return new Response(body, { headers: { "content-length": String(text.length) } });
}

const isBinary = (path: string): boolean => /-(x64|arm64)$/.test(path);
const isSums = (path: string): boolean => path.endsWith("/SHA256SUMS");
const sha256OfNothing = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";

/** Faulty downloads: which request is affected, the response, and the error message. */
const faults: Record<string, [(path: string) => boolean, () => Response, RegExp]> = {
  "a corrupted binary": [
    isBinary,
    () => new Response("#!/bin/sh\necho hakube 2.0.0\n"),
    /the SHA-256 of hakube-2\.0\.0-\S+ is wrong\n {2}hint: expected [0-9a-f]{64}\n/,
  ],
  "a truncated binary": [isBinary, () => truncated("#!/bin/sh\n".repeat(500)), /cannot download/],
  "a missing binary": [
    isBinary,
    () => new Response("", { status: 404 }),
    /cannot download/,
  ],
  "an empty SHA256SUMS": [isSums, () => new Response(""), /lists no binary for/],
  "no line for this machine": [
    isSums,
    () => new Response(`${sha256OfNothing}  hakube-2.0.0-plan9-mips\n`),
    /lists no binary for/,
  ],
  "a proxy's login page": [isSums, () => new Response("<html>Log in"), /lists no binary for/],
  "a path instead of a file name": [
    isSums,
    () => new Response(`${sha256OfNothing}  ../hakube-2.0.0-linux-x64\n`),
    /lists no binary for/,
  ],
  "a missing SHA256SUMS": [
    isSums,
    () => new Response("", { status: 404 }),
    /cannot download \S+SHA256SUMS\n {2}hint: set HAKUBE_RELEASES /,
  ],
};

for (const [name, [applies, response, message]] of Object.entries(faults)) {
  Deno.test(`install.sh rejects ${name}, and keeps the installed version`, async () => {
    await using site = await startReleaseSite();
    assert.equal((await site.install()).code, 0);
    await site.publish("2.0.0");
    site.respondWith((path) => applies(path) ? response() : undefined);
    const { code, stderr } = await site.install();
    assert.equal(code, 1, stderr);
    assert.match(stderr, message);
    assert.equal(await installedVersion(site), "1.0.0");
  });
}

Deno.test("install.sh rejects a binary that does not run or has the wrong version", async () => {
  await using site = await startReleaseSite();
  const publish = async (script: string): Promise<void> => {
    await site.addProgram("made", script);
    const name = `hakube-3.0.0-linux-${Deno.build.arch === "x86_64" ? "x64" : "arm64"}`;
    await Deno.rename(`${site.bin}/made`, `${site.files}/${name}`);
    const { stdout } = await runProgram(["sha256sum", `${site.files}/${name}`]);
    await Deno.writeTextFile(`${site.files}/SHA256SUMS`, `${stdout.slice(0, 64)}  ${name}\n`);
  };
  await publish("exit 127");
  assert.match((await site.install()).stderr, /does not run on this machine/);
  await publish("echo hakube 2.9.9 here");
  assert.match((await site.install()).stderr, /-3\.0\.0-\S+ is not hakube 3\.0\.0/);
  assert.equal(await installedVersion(site), undefined);
});

Deno.test("install.sh reports a directory it cannot write to, and unsupported machines", async () => {
  await using site = await startReleaseSite();
  await Deno.mkdir(`${site.home}/locked`, { mode: 0o555 });
  const locked = await site.install("--to", `${site.home}/locked`);
  assert.equal(locked.code, 1);
  assert.match(locked.stderr, /cannot write to \S+locked\n {2}hint: .*--to/);
  const below = await site.install("--to", `${site.home}/locked/bin`);
  assert.match(below.stderr, /cannot create \S+locked\/bin/);
  await site.addProgram("uname", '[ "$1" = -s ] && echo SunOS || echo sparc64');
  const unknown = await site.install();
  assert.match(unknown.stderr, /no binary for SunOS on sparc64\n {2}hint: run hakube from source/);
  assert.deepEqual(site.requests, []);
  await site.addProgram("uname", '[ "$1" = -s ] && echo Darwin || echo arm64');
  assert.match((await site.install()).stdout, /macos-arm64/);
});

Deno.test("install.sh --verify checks the attestation, and installs nothing without one", async () => {
  await using site = await startReleaseSite();
  assert.match((await site.install("--verify")).stderr, /--verify needs gh/);
  await site.addProgram("gh", 'echo "$@" >&2; exit 1');
  const refused = await site.install("--verify");
  assert.match(refused.stderr, /attestation verify \S+\/hakube --repo \S*\n.*no attestation/);
  assert.equal(await installedVersion(site), undefined);
  await site.addProgram("gh", "exit 0");
  assert.equal((await site.install("--verify")).code, 0);
});

/** Runs install.sh without HAKUBE_RELEASES. Its curl only prints the last argument, which is the address. */
async function installByDefault(site: ReleaseSite, ...args: string[]): Promise<ProgramResult> {
  await site.addProgram("curl", 'for last; do :; done; echo "curl $last" >&2; exit 1');
  const withoutAddress = 'unset HAKUBE_RELEASES; . "$0"';
  return await runProgram(site.command(["-c", withoutAddress, site.script, ...args]));
}

Deno.test("install.sh in a clone downloads nothing, unless the user names an address", async () => {
  await using site = await startReleaseSite();
  const { code, stderr } = await installByDefault(site);
  assert.equal(code, 1);
  assert.match(
    stderr,
    /^install\.sh: .*no address to download from\n {2}hint: set HAKUBE_RELEASES/,
  );
  assert.doesNotMatch(stderr, /curl/);
  assert.deepEqual(await site.list(""), []);
  assert.match((await installByDefault(site, "--help")).stdout, /^Default: none/m);

  await site.addProgram("gh", "exit 0");
  const verified = await installByDefault(site, "--from", site.files, "--verify");
  assert.match(verified.stderr, /--verify does not know who must have built the binary/);
  assert.deepEqual(await site.list(""), []);
  assert.equal((await installByDefault(site, "--from", site.files)).code, 0);
});

Deno.test("install.sh of a release downloads from the repository of that release", async () => {
  await using site = await startReleaseSite();
  const released = forRepository(await Deno.readTextFile(site.script), "team/tool");
  await Deno.writeTextFile(site.script, released);
  assert.match(
    (await installByDefault(site)).stderr,
    /^curl https:\/\/github\.com\/team\/tool\/releases\/latest\/download\/SHA256SUMS$/m,
  );
  await site.addProgram("gh", 'echo "$@" >&2');
  const verified = await installByDefault(site, "--from", site.files, "--verify");
  assert.match(verified.stderr, /--repo team\/tool$/m);
});

Deno.test("install.sh does nothing if it is truncated while it is piped to a shell", async () => {
  await using site = await startReleaseSite();
  const lines = (await Deno.readTextFile(installScript)).trimEnd().split("\n");
  assert.equal(lines.at(-1), 'main "$@"');
  for (let end = 1; end < lines.length; end += 7) {
    const part = lines.slice(0, end).join("\n");
    await runProgram(site.command(["-c", part, "install.sh"]));
  }
  assert.deepEqual(site.requests, []);
  assert.equal(await installedVersion(site), undefined);
  await outputOf(site.command(["-c", lines.join("\n"), "install.sh"]));
  assert.equal(await installedVersion(site), "1.0.0");
});

Deno.test("install.sh leaves no files behind if it is interrupted during a download", async () => {
  await using site = await startReleaseSite();
  const requested = Promise.withResolvers<void>();
  const response = Promise.withResolvers<Response>();
  site.respondWith((path) => {
    if (!isBinary(path)) return undefined;
    requested.resolve();
    return response.promise;
  });
  // Start a separate process group, to stop curl too, like Ctrl-C does.
  const [program = "", ...args] = ["setsid", ...site.command([site.script])];
  const child = new Deno.Command(program, { args, stdout: "null", stderr: "null" }).spawn();
  await Promise.race([requested.promise, child.status]);
  await outputOf(["sh", "-c", `kill -TERM -${child.pid}`]);
  assert.notEqual((await child.status).code, 0);
  response.resolve(new Response(""));
  assert.equal(await installedVersion(site), undefined);
});
