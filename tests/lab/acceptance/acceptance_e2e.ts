/**
 * These are requirements. hakube was ordered for four uses: download a binary, `hakube render`,
 * `hakube install --interactive` with its questions, and `deno task test`. Never remove one of them, or its part of this
 * test. It compares whole screens, so a stray line fails it.
 */

import assert from "node:assert/strict";
import { findCodeBlocks } from "../../../scripts/command_lines/code_blocks.ts";
import { repositoryRoot } from "../../../scripts/repository_files.ts";
import { until } from "../../support/until.ts";
import { Administrator } from "../cluster/administrator.ts";
import { assertScreen, NewUser } from "./new_user.ts";

const readme = findCodeBlocks(await Deno.readTextFile(`${repositoryRoot}README.md`));
const inCluster = 'export PATH="$HOME/.local/bin:$PATH"; cd ~/cluster;';

function readmeCommands(pattern: RegExp): string {
  const blocks = readme.map(({ lines }) => lines.join("\n"));
  return blocks.find((text) => pattern.test(text)) ?? assert.fail(`the README lacks ${pattern}`);
}

/** The quick start of hakube-installer. Its sample names a key that this user does not have. */
async function followQuickStart(
  t: Deno.TestContext,
  user: NewUser,
  isPiped: boolean,
): Promise<void> {
  await using admin = await Administrator.withFreshMachines(["m0"]);
  const definition = JSON.stringify({ ...admin.definition, sshLoginKey: "~/.ssh/id_rsa" }, null, 2);
  await user.prepare("mkdir ~/cluster; cat >~/cluster/vagrant-cluster.json", definition);
  await user.prepare(
    "umask 077; mkdir ~/.ssh; cat >~/.ssh/servers.pem",
    await Deno.readTextFile(admin.key),
  );

  await t.step("hakube render", async () => {
    await assertScreen(
      "render",
      await user.type(`${inCluster} hakube render vagrant-cluster.json`),
    );
  });
  await t.step("without a terminal, --interactive stops; with 2>FILE, it asks", async () => {
    const install =
      "hakube install --interactive vagrant-cluster.json --ssh-login-key ~/.ssh/servers.pem";
    const screen = await user.type(
      `${inCluster} cp -p -R assets before
      setsid --wait ${install} --accept-new-host-keys </dev/null >log 2>&1 || echo "exit code $?"
      ${install} 2>log || echo "exit code $?"
      rm -r assets; mv before assets`,
      { inLab: true, answers: [["as root on", "n\r"]] },
    );
    await assertScreen("unconfirmed", screen);
  });
  await t.step(
    "hakube install --interactive asks for the key, the host key and a confirmation",
    async () => {
      const screen = await user.type(
        `${inCluster} hakube install --interactive vagrant-cluster.json ${
          isPiped ? "2>&1 | tee log" : ""
        }`,
        {
          inLab: true,
          answers: [["of the SSH key to use", "1\r"], ["Trust them", "y\r"], ["as root on", "y\r"]],
        },
      );
      // With a pipe, the screen also has the progress, whose steps differ between runs.
      await assertScreen(
        isPiped ? "piped" : "install",
        isPiped ? screen.split(/(?<=machines\? Yes)/)[0] ?? "" : screen,
      );
      if (isPiped) await user.prepare("grep -q '^1 of 1 nodes ok' ~/cluster/log");
    },
  );
  await t.step("the node is Ready", async () => {
    await user.prepare(`${inCluster} hakube kubeconfig vagrant-cluster.json >~/kubeconfig`);
    await Deno.copyFile(`${user.home}/kubeconfig`, `${admin.directory}/kubeconfig`);
    await until(60, "a Ready node", () => admin.findNodeProblem(1));
  });
}

Deno.test("a new user follows the README, and installs a cluster", async (t) => {
  await using user = new NewUser();
  await t.step("npm install", async () => {
    await assertScreen("npm", await user.type(readmeCommands(/^npm install/)));
  });
  // `.ci/run` runs the whole command as this user. One file is enough to see its screen.
  await t.step("deno task test", async () => {
    const command = `${
      readmeCommands(/ task --quiet test$/)
    } scripts/test_run/test_options_test.ts`;
    await assertScreen("test", await user.type(command));
  });
  await followQuickStart(t, user, false);
});

Deno.test("a new user downloads the binary, and installs a cluster", async (t) => {
  const binary = await Deno.readFile(Deno.env.get("HAKUBE_BIN") ?? `${repositoryRoot}dist/hakube`);
  await using server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen: () => {} },
    () => new Response(binary),
  );
  await using user = new NewUser();
  await t.step("the download", async () => {
    const commands = `cd; rm -r hakube/*
      curl -fsS --noproxy 127.0.0.1 --create-dirs -o .local/bin/hakube http://127.0.0.1:${server.addr.port}
      chmod +x .local/bin/hakube; .local/bin/hakube version`;
    await assertScreen("binary", await user.type(commands));
  });
  await followQuickStart(t, user, true);
});
