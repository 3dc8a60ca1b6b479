import assert from "node:assert/strict";
import { valueAt } from "../../../src/definition/json_path.ts";
import { maxFileSize } from "../../../src/definition/limits.ts";
import { exitCodes } from "../../../src/errors.ts";
import type { WorkspaceContext } from "../../../src/workspace/context.ts";
import { readOrDecrypt } from "../../../src/workspace/secrets/encrypted_file.ts";
import { maxConfigSize } from "../../../src/workspace/secrets/user_secrets.ts";
import { runInProcess } from "../../support/fakes/cli_context.ts";
import {
  definitionPath,
  installedSite,
  writeSiteFile,
} from "../../support/fakes/installed_site.ts";
import { sampleFileKeys, sampleFiles, withValue } from "../../support/samples/key_samples.ts";
import { sealedSnapshot } from "../../support/samples/sealed_snapshot.ts";
import { SimulatedCluster } from "../../support/fakes/simulated_cluster.ts";

/** Tries each guard on each key of the schema that names a file. */

const rescues = [
  "status",
  "kubeconfig",
  "ssh m0 -- true",
  "etcd snapshot --force",
  "etcd restore /site/lab.db --dry-run",
];

for (const { path, use: { kind }, definition, name } of sampleFileKeys()) {
  // The pack has its checksum in the definition, and a login key never leaves this computer.
  if (kind === "pack" || kind === "login-key") continue;
  const text = sampleFiles[name] ?? "";

  /** Renders in a work tree of Git, with these files in addition. */
  const render = async (more: Record<string, string>, changed = definition) => {
    const files = await installedSite({
      installed: false,
      overrides: { mirrors: undefined, ...definition },
      named: sampleFiles,
    });
    const key = files.text("/site/assets/pki/kubernetes/encryption.key");
    for (const [other, content] of Object.entries({ ".git/HEAD": "", ...more })) {
      await writeSiteFile(files, other, content.replace("KEY", key));
    }
    files.edit(
      definitionPath,
      JSON.stringify({ ...JSON.parse(files.text(definitionPath)), ...changed }),
    );
    const { code, stderr } = await runInProcess(["render", definitionPath, "--quiet"], { files });
    const scripts = [...files.files.keys()].filter((one) => /scripts|manifest.json/.test(one));
    assert.ok(
      !scripts.some((one) => files.text(one).includes(key.trim())),
      "the scripts have a key",
    );
    return { code, stderr, files };
  };

  Deno.test(`all guards apply to ${path.join(".")}`, async () => {
    const outside = Object.entries(sampleFiles).map((
      [one, content],
    ) => [`../home/${one}`, `${content}# private\n`]);
    const moved = await render(
      Object.fromEntries(outside),
      withValue(definition, path, `../home/${valueAt(definition, path)}`),
    );
    if (kind !== "certificates") assert.match(moved.stderr, /hidden, or not in/);
    assert.equal(moved.code, kind === "certificates" ? 0 : exitCodes.usage);
    const named = await render(
      {},
      withValue(definition, path, "./assets/pki/kubernetes/encryption.key"),
    );
    assert.ok([exitCodes.usage, exitCodes.definition].includes(named.code), named.stderr);
    const large = await render({ [name]: text + "#".repeat(maxFileSize) });
    if (kind === "secret") {
      const context = {
        ports: { files: large.files },
        environment: () => "/home/me",
      } as unknown as WorkspaceContext;
      await assert.rejects(
        readOrDecrypt(`/site/${name}`, "key", maxConfigSize, context),
        /is larger than/,
      );
      return assert.ok(
        (await render({})).files.text("/site/.git/info/exclude").includes(`/${name}\n`),
      );
    }
    assert.match(large.stderr, /larger than/);
    const pasted = await render({ [name]: `${text}# KEY` });
    // Of these files, hakube takes only the certificates, which are public.
    if (kind === "certificates") return;
    assert.match(pasted.stderr, /contains the secret from/);
    // A file with nothing but certificates is no secret, whichever key names it.
    const noted = { [name]: `${text}# private\n` };
    assert.match((await render({ ...noted, ".gitignore": name })).stderr, /error: Git ignores/);
    assert.match(
      (await render({ ...noted, ".gitattributes": `${name} filter=git-crypt` })).stderr,
      /error: Git encrypts/,
    );
    assert.match((await render({ [name]: `${text}# \u202e\n` })).stderr, /invisible|U\+202E/i);
  });

  Deno.test(`backups, restores, logins and status work without the file of ${path.join(".")}`, async () => {
    const cluster = await SimulatedCluster.install(undefined, definition, sampleFiles);
    cluster.files.files.set("/site/lab.db", { bytes: sealedSnapshot(512), mode: 0o600 });
    await cluster.files.remove(`/site/${name}`);
    for (const line of rescues) {
      const { code, stderr } = await cluster.run(line.split(" "), {
        environment: { HOME: "/home/me", USER: "me", HAKUBE_FILE: definitionPath },
      });
      // The simulated cluster has no add-ons and no snapshots in S3, which `status` reports.
      assert.ok(
        !/^error: /m.test(stderr) && (code === 0 || line === "status" && code === 7),
        `${line}: ${stderr}`,
      );
    }
  });
}
