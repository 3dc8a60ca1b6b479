import assert from "node:assert/strict";
import { inSite, runHakube, runHakubeInShell, treeOf } from "../support/program_process.ts";

Deno.test("render writes the assets, and does not touch them the second time", () =>
  inSite(async (cwd) => {
    const first = await runHakube(["render", "cluster.json"], { cwd });
    assert.equal(first.code, 0);
    assert.equal(first.stdout, "");
    assert.match(first.stderr, /wrote \d+ files to assets, 0 unchanged\nNext:\n[^]*hakube install/);
    const before = await treeOf(cwd);
    const second = await runHakube(["render", "cluster.json", "--json"], { cwd });
    assert.equal(second.code, 0);
    assert.equal(second.stderr, "");
    assert.deepEqual(JSON.parse(second.stdout).written, []);
    assert.deepEqual(await treeOf(cwd), before);
  }));

Deno.test("render reads a definition from standard input", () =>
  inSite(async (cwd) => {
    const stdin = await Deno.readTextFile(`${cwd}/cluster.json`);
    const { code } = await runHakube(["render", "-", "--assets-dir", "a"], { cwd, stdin });
    assert.equal(code, 0);
    assert.ok((await Deno.stat(`${cwd}/a/scripts/master0.sh`)).isFile);
    const empty = await runHakube(["validate", "-"], { cwd });
    assert.equal(empty.code, 3);
    assert.match(empty.stderr, /^standard input:1:1: error: /);
  }));

Deno.test("render rejects ten megabytes of nonsense, and writes nothing", () =>
  inSite(async (cwd) => {
    await Deno.writeTextFile(`${cwd}/cluster.json`, '{"masters":[{'.repeat(10 * 1024 * 1024 / 13));
    const before = await treeOf(cwd);
    const { code, stdout, stderr } = await runHakube(["render", "cluster.json"], { cwd });
    assert.equal(code, 3);
    assert.equal(stdout, "");
    assert.match(stderr, /^cluster\.json:\d+:\d+: error: [^\n]+\n1 problem in cluster\.json\n$/);
    assert.deepEqual(await treeOf(cwd), before);
  }));

Deno.test("install rejects an edited script before it connects to a machine", () =>
  inSite(async (cwd) => {
    await runHakube(["render", "cluster.json", "--quiet"], { cwd });
    await Deno.writeTextFile(`${cwd}/assets/scripts/master1.sh`, "# mine\n", { append: true });
    const before = await treeOf(cwd);
    const { code, stdout, stderr } = await runHakube(["install", "cluster.json"], { cwd });
    assert.equal(code, 4);
    assert.equal(stdout, "");
    assert.match(stderr, /^error: assets\/scripts\/master1\.sh was edited\n {2}hint: /);
    assert.deepEqual(await treeOf(cwd), before);
  }));

Deno.test("version --licenses shows the licenses of all components", () =>
  inSite(async (cwd) => {
    const { code, stdout, stderr } = await runHakube(["version", "--licenses"], { cwd });
    assert.equal(code, 0);
    assert.equal(stderr, "");
    for (const part of [/^Deno$/m, /^V8$/m, /^ {2}tokio \d/m, /^ {2}zod \d/m, /^ssh2 \d/m]) {
      assert.match(stdout, part);
    }
    const json = await runHakube(["version", "--licenses", "--json"], { cwd });
    assert.equal(JSON.parse(json.stdout).text, stdout);
  }));

Deno.test("kubeconfig writes a file that only its owner can read, and does not overwrite files", () =>
  inSite(async (cwd) => {
    await runHakube(["render", "cluster.json", "--quiet"], { cwd });
    const write = ["kubeconfig", "cluster.json", "--output", "kubeconfig"];
    const made = await runHakube(write, { cwd });
    assert.deepEqual([made.code, made.stdout], [0, ""]);
    assert.equal(
      made.stderr.replace(/until .* UTC/, "until TIME"),
      "wrote kubeconfig\n  server https://10.20.0.9:6443, valid until TIME\nNext: kubectl --kubeconfig kubeconfig get nodes\n" +
        'warning: these assets have no record of the cluster "demo"\n' +
        "  hint: if there is no cluster yet, install it: hakube install cluster.json\n",
    );
    const text = await Deno.readTextFile(`${cwd}/kubeconfig`);
    assert.match(text, /server: https:\/\/10\.20\.0\.9:6443/);
    assert.equal(((await Deno.stat(`${cwd}/kubeconfig`)).mode ?? 0) & 0o777, 0o600);
    const refused = await runHakube(write, { cwd });
    assert.equal(refused.code, 2);
    assert.match(refused.stderr, /^error: "kubeconfig" exists\n {2}hint: .*--force/);
    assert.equal(await Deno.readTextFile(`${cwd}/kubeconfig`), text);
    await Deno.chmod(`${cwd}/kubeconfig`, 0o644);
    assert.equal((await runHakube([...write, "--force"], { cwd })).code, 0);
    assert.notEqual(await Deno.readTextFile(`${cwd}/kubeconfig`), text);
    assert.equal(((await Deno.stat(`${cwd}/kubeconfig`)).mode ?? 0) & 0o777, 0o600);
  }));

Deno.test("an invalid command line exits with 2", () =>
  inSite(async (cwd) => {
    const { code, stdout, stderr } = await runHakube(["rendre", "cluster.json"], { cwd });
    assert.equal(code, 2);
    assert.equal(stdout, "");
    assert.match(stderr, /unknown command 'rendre'\n {2}hint: did you mean render\?/);
  }));

Deno.test("only a missing definition leads to init", () =>
  inSite(async (cwd) => {
    await Deno.mkdir(`${cwd}/prod`);
    await Deno.copyFile(`${cwd}/cluster.json`, `${cwd}/prod/cluster.json`);
    await Deno.symlink("loop", `${cwd}/loop`);
    const messages = {
      "prod": /^error: cannot read prod: .+\n {2}hint: name the file in it: prod\/cluster\.json\n$/,
      "loop": /^error: cannot read loop: .+\n {2}hint: to see its owner and mode: ls -ld loop\n$/,
      "cluster.json/x": /^error: file not found: "cluster\.json\/x"\n {2}hint: .+: hakube init\n$/,
    };
    for (const [path, message] of Object.entries(messages)) {
      const { code, stdout, stderr } = await runHakube(["render", path], { cwd });
      assert.match(stderr, message);
      assert.deepEqual([code, stdout], [2, ""]);
    }
  }));

Deno.test("a closed output pipe is not an error", () =>
  inSite(async (cwd) => {
    // The reader exits before hakube writes anything.
    const { code, stdout, stderr } = await runHakubeInShell(
      'mkfifo gone; exec 3<>gone; exec 4>gone 3<&-; "$@" version >&4',
      { cwd },
    );
    assert.deepEqual({ code, stdout, stderr }, { code: 0, stdout: "", stderr: "" });
  }));

Deno.test("a write error on standard output has a short message", () =>
  inSite(async (cwd) => {
    const command = '"$@" version --json >/dev/full';
    const { code, stdout, stderr } = await runHakubeInShell(command, { cwd });
    assert.match(stderr, /^error: cannot write to standard output: .+\n {2}hint: .+\n$/);
    assert.deepEqual([code, stdout], [4, ""]);
  }));

Deno.test("render restricts the permissions of directories that other users can read", () =>
  inSite(async (cwd) => {
    const open = ["assets", "assets/pki", "assets/pki/kubernetes"];
    for (const path of open) {
      await Deno.mkdir(`${cwd}/${path}`);
      await Deno.chmod(`${cwd}/${path}`, 0o755);
    }
    const { code, stderr } = await runHakube(["render", "cluster.json"], { cwd });
    assert.equal(code, 0);
    for (const path of open) {
      assert.equal(((await Deno.stat(`${cwd}/${path}`)).mode ?? 0) & 0o7777, 0o700, path);
      assert.ok(
        stderr.includes(
          `warning: other users could read ${path}; changed its mode from 755 to 700\n`,
        ),
        stderr,
      );
    }
    const again = await runHakube(["render", "cluster.json"], { cwd });
    assert.doesNotMatch(again.stderr, /warning/);
  }));
