// needs: node namespaces, sshd, ssh
import assert from "node:assert/strict";
import { checkIds } from "../../../src/preflight/preflight_checks.ts";
import { InstallSite } from "../../support/ssh/install_site.ts";
import { sshTest } from "../../support/ssh/sshd.ts";

/** `hakube diff --against nodes` compares the assets with the scripts that last ran on the nodes. */

const options = ["--yes", "--accept-new-host-keys", "cluster.json"];
const diff = ["diff", "--against", "nodes", "--exit-code"];

sshTest("diff --against nodes shows the differences from the scripts that last ran", async () => {
  await using site = await InstallSite.make({ masters: 1, workers: 1 });
  const before = await site.fail(9, ...diff, "--accept-new-host-keys", "cluster.json", "w0");
  assert.match(before.stdout, /^scripts\/w0\.sh: has not run yet, \d+ lines\n$/);

  // The site has small test scripts, while `render` would write the real ones.
  await site.succeed("install", ...options);
  const changed = await site.fail(9, ...diff, "cluster.json");
  assert.match(
    changed.stdout,
    /^scripts\/m0\.sh: differs from the script that last ran, \+\d+ -\d+$/m,
  );
  assert.match(changed.stdout, /^--- a\/scripts\/w0\.sh\n\+\+\+ b\/scripts\/w0\.sh\n@@ /m);

  await site.succeed("render", "--quiet", "cluster.json");
  const dryRun = await site.hakube(
    "install",
    "--dry-run",
    "--ignore-preflight",
    checkIds.join(","),
    "cluster.json",
    // These nodes have no API, so a changed script may run only on the master, as a repair.
    "m0",
  );
  assert.match(dryRun.stderr, /1 of 1 scripts changed since their last run; .*hakube diff/);
});

sshTest(
  "diff --against nodes reports that nothing differs, and which nodes are unreachable",
  async () => {
    await using site = await InstallSite.make({ masters: 1, workers: 1 });
    await site.succeed("render", "--quiet", "cluster.json");
    for (const name of ["m0", "w0"]) {
      // Simulate a run of the script.
      const script = await Deno.readTextFile(`${site.directory}/assets/scripts/${name}.sh`);
      await Deno.mkdir(`${site.node(name).directory}/var/lib/hakube`, { recursive: true });
      await Deno.writeTextFile(`${site.node(name).directory}/var/lib/hakube/script.sh`, script);
    }
    const unchanged = await site.hakube(...diff, "--accept-new-host-keys", "cluster.json");
    assert.deepEqual([unchanged.code, unchanged.stdout], [0, ""], unchanged.stderr);
    assert.match(
      unchanged.stderr,
      /no changes: the nodes have run the current scripts, and have their settings\n$/,
    );

    const directory = site.node("w0").directory;
    await Deno.writeTextFile(`${directory}/var/lib/hakube/script.sh`, "echo older\n");
    const definition = await Deno.readTextFile(`${site.directory}/cluster.json`);
    const { masters, ...rest } = JSON.parse(definition);
    const unreachable = { ...masters[0], sshPort: 1 };
    await Deno.writeTextFile(
      `${site.directory}/cluster.json`,
      JSON.stringify({ ...rest, masters: [unreachable] }),
    );
    const args = [...diff, "--accept-new-host-keys", "--json", "cluster.json"];
    const partial = await site.fail(5, ...args);
    const { files, unreachable: unreachableNodes } = JSON.parse(partial.stdout);
    assert.deepEqual(files.map(({ path }: { path: string }) => path), ["scripts/w0.sh"]);
    assert.deepEqual(unreachableNodes.map(({ node }: { node: string }) => node), ["m0"]);
  },
);
