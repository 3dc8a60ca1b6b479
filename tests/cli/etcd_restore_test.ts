import assert from "node:assert/strict";
import { ProgramFiles } from "../support/fakes/cli_context.ts";
import { validDefinition } from "../support/fakes/valid_definition.ts";
import { Workstation } from "../support/in_process/workstation.ts";

const path = "/site/cluster.json";
const assets = "/site/assets";

/** Creates the assets of an installed cluster. */
async function site(): Promise<ProgramFiles> {
  const files = new ProgramFiles();
  files.edit("/site/hooks/prepare.sh", "true\n");
  files.edit("/site/hooks/done.sh", "true\n");
  files.edit(path, JSON.stringify(validDefinition()));
  await new Workstation({ files }).succeed("render", path, "--assets-dir", assets);
  const manifest = JSON.parse(
    new TextDecoder().decode(await files.read(`${assets}/manifest.json`)),
  );
  files.edit(
    `${assets}/cluster.json`,
    JSON.stringify({
      clusterName: manifest.clusterName,
      clusterId: manifest.clusterId,
      etcdClusterId: "1",
      initialisedAt: "2025-01-01T00:00:00Z",
      initialisedBy: "me@here",
    }),
  );
  return files;
}

Deno.test("a restore does not start with expired certificates", async () => {
  const files = await site();
  files.edit("/site/other.db", "no snapshot");
  const args = ["etcd", "restore", path, "/site/other.db", "--assets-dir", assets];
  const later = await new Workstation({ files, now: "2028-01-01T00:00:00Z" }).fail(4, ...args);
  assert.match(later.stderr, /certificates have expired: .*etcd.*\n.*hakube render/);
  // With valid certificates, the same command gets as far as the file.
  const today = await new Workstation({ files }).fail(4, ...args);
  assert.match(today.stderr, /^error: .*other\.db is damaged or not a snapshot/);
});
