import assert from "node:assert/strict";
import { denoFiles } from "../../src/adapters/deno_files.ts";
import { localPaths } from "../../src/assets/local_paths.ts";
import { ProgramFiles, runInProcess } from "../support/fakes/cli_context.ts";
import { typingPrompter } from "../support/fakes/typing_prompter.ts";
import { validDefinition } from "../support/fakes/valid_definition.ts";
import { inSite, runHakube } from "../support/program_process.ts";
import { Workstation } from "../support/in_process/workstation.ts";

const render = ["render", "/home/me/cluster.json", "--assets-dir", "/home/me/assets"];

/** A definition in the home directory, with the user's AWS credentials next to it. */
function homeWith(hooks: Record<string, unknown>): ProgramFiles {
  const files = new ProgramFiles();
  const definition = validDefinition({ hooks, snapshots: undefined, dockerVersion: undefined });
  files.edit("/home/me/cluster.json", JSON.stringify(definition));
  files.edit("/home/me/.aws/credentials", "[default]\n");
  files.edit("/home/me/hooks/motd.sh", "true\n");
  files.edit("/srv/shared.sh", "true\n");
  return files;
}

Deno.test("render accepts hooks next to the definition without a question", async () => {
  const files = homeWith({ postinstall: "./hooks/motd.sh" });
  await new Workstation({ files }).succeed(...render);
});

Deno.test("render sends no other file to the nodes without permission", async () => {
  const cases = [
    [
      { postinstall: "../../srv/shared.sh" },
      "/srv/shared.sh (hooks.postinstall); a plain copy goes into the assets",
    ],
    [
      { preinstall: "/srv/shared.sh" },
      "/srv/shared.sh (hooks.preinstall); a plain copy goes into the assets",
    ],
    [
      { cloudProvider: "external", cloudProviderConfig: "~/.aws/credentials" },
      "/home/me/.aws/credentials (hooks.cloudProviderConfig)",
    ],
  ] as const;
  for (const [hooks, file] of cases) {
    const files = homeWith(hooks);
    const refused = await new Workstation({ files }).fail(2, ...render);
    assert.ok(refused.stderr.includes(`  hint: ${file}\n`), refused.stderr);
    assert.match(refused.stderr, /--allow-outside-files/);

    const no = typingPrompter(["no"]);
    await new Workstation({ files, prompter: no }).fail(130, ...render);
    assert.ok(no.questions[0]?.includes(`\n  ${file}\n`), no.questions[0]);
    assert.equal(await files.read("/home/me/assets/manifest.json"), undefined);

    const prompter = typingPrompter(["yes"]);
    await new Workstation({ files, prompter }).succeed(...render);
    await new Workstation({ files }).succeed(...render, "--allow-outside-files");
  }
});

const shared = { postinstall: "../../srv/shared.sh" };
const cloud = { cloudProvider: "external", cloudProviderConfig: "~/.aws/credentials" };
const approvals = `/home/me/assets/${localPaths.approvals}`;

/** @param hasList whether the assets list the outside files, which those of hakube 0.1.0 do not */
async function renderedWith(
  hooks: Record<string, unknown>,
  hasList: boolean,
): Promise<ProgramFiles> {
  const files = homeWith(hooks);
  await new Workstation({ files }).succeed(...render, "--allow-outside-files");
  if (!hasList) await files.remove(approvals);
  return files;
}

/** Changes keys of the definition, and renders it. @returns the exit code */
async function renderChanged(files: ProgramFiles, keys: object = {}): Promise<number> {
  const path = "/home/me/cluster.json";
  files.edit(path, JSON.stringify({ ...JSON.parse(files.text(path)), ...keys }));
  return (await runInProcess(render, { files })).code;
}

Deno.test("render does not ask again for the files of the last render", async () => {
  const files = await renderedWith({ ...shared, ...cloud }, true);
  files.edit("/srv/shared.sh", "echo changed\n");
  assert.equal(await renderChanged(files, { audit: false }), 0);
  assert.equal(
    await renderChanged(files, { hooks: { ...cloud, preinstall: shared.postinstall } }),
    2,
  );
  assert.equal(await renderChanged(files, { hooks: cloud }), 0);
  assert.equal(await renderChanged(files, { hooks: { ...cloud, ...shared } }), 2);
});

Deno.test("without a list, render accepts an unchanged definition, and hooks that the scripts contain", async () => {
  assert.equal(await renderChanged(await renderedWith(cloud, false)), 0);
  assert.equal(await renderChanged(await renderedWith(cloud, false), { audit: false }), 2);
  assert.equal(await renderChanged(await renderedWith(shared, false), { audit: false }), 0);
  const files = await renderedWith(shared, false);
  files.edit("/srv/shared.sh", "echo another text\n");
  assert.equal(await renderChanged(files), 2);
});

Deno.test("render asks again in a clone, even if it has keys", async () => {
  const key = "/home/me/assets/pki/kubernetes/ca.key";
  const files = await renderedWith(shared, false);
  await files.writeAtomically(key, new TextEncoder().encode(files.text(key)), 0o644);
  assert.equal(await renderChanged(files), 2);
  await files.remove(key);
  assert.equal(await renderChanged(files), 2);
});

Deno.test("render follows a symbolic link that leads out of the directory", () =>
  inSite(async (cwd) => {
    const outside = await Deno.makeTempFile({ suffix: ".sh" });
    const other = await Deno.makeTempFile({ suffix: ".sh" });
    try {
      await Deno.writeTextFile(other, "true\n");
      await Deno.writeTextFile(outside, "true\n");
      await Deno.symlink(outside, `${cwd}/hook.sh`);
      const hooks = { postinstall: "./hook.sh" };
      const definition = validDefinition({ hooks, snapshots: undefined, dockerVersion: undefined });
      await Deno.writeTextFile(`${cwd}/cluster.json`, JSON.stringify(definition));
      const { code, stderr } = await runHakube(["render", "cluster.json"], { cwd });
      assert.equal(code, 2, stderr);
      assert.ok(stderr.includes(`${outside} (hooks.postinstall)`), stderr);

      await runHakube(["render", "cluster.json", "--allow-outside-files"], { cwd });
      await Deno.remove(`${cwd}/hook.sh`);
      await Deno.symlink(other, `${cwd}/hook.sh`);
      assert.equal((await runHakube(["render", "cluster.json"], { cwd })).code, 2);
    } finally {
      await Deno.remove(outside);
      await Deno.remove(other);
    }
  }));

Deno.test("render does not write or delete through symbolic links in the assets", () =>
  inSite(async (cwd) => {
    const outside = await Deno.makeTempDir();
    try {
      const definition = validDefinition({
        hooks: undefined,
        snapshots: undefined,
        dockerVersion: undefined,
      });
      await Deno.writeTextFile(`${cwd}/cluster.json`, JSON.stringify(definition));
      const render = () => runHakube(["render", "cluster.json", "--prune"], { cwd });
      assert.equal((await render()).code, 0);

      // Another person's repository can contain the manifest and links.
      await Deno.writeTextFile(`${outside}/id_ed25519`, "my key");
      await Deno.symlink(outside, `${cwd}/assets/own`);
      const path = `${cwd}/assets/manifest.json`;
      const manifest = JSON.parse(await Deno.readTextFile(path));
      manifest.files["own/id_ed25519"] = "0".repeat(64);
      await Deno.writeTextFile(path, JSON.stringify(manifest));
      assert.equal((await render()).code, 0);
      assert.equal(await Deno.readTextFile(`${outside}/id_ed25519`), "my key");

      await Deno.remove(`${cwd}/assets/scripts`, { recursive: true });
      await Deno.symlink(outside, `${cwd}/assets/scripts`);
      const { code, stderr } = await render();
      assert.equal(code, 4, stderr);
      assert.match(stderr, /assets\/scripts is a symlink, not a directory/);
      assert.deepEqual(await denoFiles.list(outside), ["id_ed25519"]);
    } finally {
      await Deno.remove(outside, { recursive: true });
    }
  }));
