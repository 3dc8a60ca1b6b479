// needs: node namespaces, sshd, ssh, script
import assert from "node:assert/strict";
import { runProgram } from "../../support/run_program.ts";
import { InstallSite, renderTestAssets } from "../../support/ssh/install_site.ts";
import { makeKey, sshTest } from "../../support/ssh/sshd.ts";

/** The question for a missing SSH key is a requirement of hakube. Never remove it, or these tests. */

const question = "of the SSH key to use (empty to give up):";
const install = ["install", "--accept-new-host-keys", "--dry-run"];

/** The nodes accept `~/.ssh/cloud.pem`, and refuse `~/.ssh/other`. */
async function siteWith(sshLoginKey?: string) {
  const site = await InstallSite.make({ masters: 1, workers: 2 });
  const { directory } = site;
  await Deno.mkdir(`${directory}/.ssh`, { mode: 0o700 });
  await Deno.rename(`${directory}/login`, `${directory}/.ssh/cloud.pem`);
  await makeKey(`${directory}/.ssh/other`, "-t", "ed25519", "-N", "");
  const path = `${directory}/cluster.json`;
  const definition = JSON.parse(await Deno.readTextFile(path));
  await Deno.writeTextFile(path, JSON.stringify({ ...definition, sshLoginKey }));
  await renderTestAssets(directory);
  return site;
}

for (const transport of ["ssh2", "openssh"]) {
  const words = [...install, "--ssh-transport", transport];
  const start = (site: InstallSite) =>
    site.atTerminal([...words, "--interactive"], { window: { columns: 500, rows: 50 } });

  const cases = {
    "does not exist": "~/.ssh/id_rsa",
    "is not named": undefined,
    "is refused": "~/.ssh/other",
  };
  for (const [problem, key] of Object.entries(cases)) {
    sshTest(`${transport}: install asks once for all nodes if the key ${problem}`, async () => {
      await using site = await siteWith(key);
      await using hakube = start(site);
      assert.match(
        await hakube.until(question),
        /\n {2}1\) ~\/.ssh\/cloud.pem\n {2}2\) ~\/.ssh\/other\nNumber/,
      );
      await hakube.type("1\r");
      const { code, output } = await hakube.end();
      assert.equal(code, 0, output);
      assert.match(
        output,
        /this SSH key, set it in cluster.json.*\n {2}"sshLoginKey": "~\/.ssh\/cloud.pem"\n$/,
      );
    });
  }

  sshTest(
    `${transport}: install asks again after a wrong key, until the user gives up`,
    async () => {
      await using site = await siteWith("~/.ssh/id_rsa");
      for (const [last, exitCode] of [[".ssh/cloud.pem", 0], ["", 5], ["\x03", 130]] as const) {
        await using hakube = start(site);
        for (
          const [problem, answer] of [["id_rsa does not", "~/typo"], ["typo does not", "9"], [
            "no key number 9",
            "other",
          ], [
            "cannot log in",
            last,
          ]] as const
        ) {
          await hakube.until(problem);
          await hakube.until(question);
          await hakube.type(`${answer}\r`);
        }
        const { code, output } = await hakube.end();
        assert.equal(code, exitCode, output);
        assert.equal(output.includes("To keep this SSH key"), code === 0, output);
      }
    },
  );

  sshTest(`${transport}: without a terminal, an option or a variable names the key`, async () => {
    await using site = await siteWith("~/.ssh/id_rsa");
    const missing = await site.fail(5, ...words);
    assert.match(missing.stderr, /--ssh-login-key FILE/);
    await site.succeed(...words, "--ssh-login-key", ".ssh/cloud.pem");

    const withVariable = (HAKUBE_SSH_LOGIN_KEY: string) =>
      runProgram([...site.command, ...words], {
        cwd: site.directory,
        env: { ...site.environment, HAKUBE_SSH_LOGIN_KEY },
        clearEnv: true,
      });
    assert.equal((await withVariable("~/.ssh/cloud.pem")).code, 0);
    const pasted = await withVariable(await Deno.readTextFile(`${site.directory}/.ssh/cloud.pem`));
    assert.equal(pasted.code, 2);
    assert.doesNotMatch(pasted.stderr, /BEGIN/);
  });
}
