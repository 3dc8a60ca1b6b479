// needs: node namespaces, sshd, ssh, openssl
import assert from "node:assert/strict";
import { nodePaths } from "../../../src/spec/node_paths.ts";
import { idleCommands } from "../../lab/bench/idle_commands.ts";
import { pretendInstalled } from "../../lab/bench/idle_site.ts";
import { InstallSite } from "../../support/ssh/install_site.ts";
import { sshTest } from "../../support/ssh/sshd.ts";

sshTest("the nodes of the benchmark match the definition until a file changes", async () => {
  await using site = await InstallSite.make({ masters: 1, workers: 1 });
  await pretendInstalled(site);
  const apply = await site.hakube("apply", "--accept-new-host-keys", "cluster.json");
  assert.match(apply.stderr, idleCommands.apply);
  const healthy = await site.hakube("status", "cluster.json");
  assert.match(healthy.stdout, idleCommands.status);

  await site.node("w0").shell(`echo >>${nodePaths.containerdConfig}`);
  const { stdout } = await site.hakube("status", "cluster.json");
  assert.match(stdout, /^problem: w0: .*\/etc\/containerd\/config\.toml was changed$/m);
  assert.doesNotMatch(stdout, idleCommands.status);
});
