// needs: age, script
import { deepEqual, equal, match } from "node:assert/strict";
import { hakubeCommand } from "../../../scripts/hakube_command.ts";
import { inSite, runHakube } from "../../support/program_process.ts";
import { outputOf } from "../../support/run_program.ts";
import { TerminalProcess } from "../../support/terminal_process.ts";

/**
 * Calls `work` in a directory with rendered assets and an age identity.
 * @param work gets the directory and the identity's recipient
 */
async function withAssets(
  work: (cwd: string, recipient: string) => Promise<void>,
): Promise<void> {
  await inSite(async (cwd) => {
    const { code, stderr } = await runHakube(["render", "cluster.json"], { cwd });
    equal(code, 0, stderr);
    await outputOf(["age-keygen", "-o", "key.txt"], { cwd });
    await work(cwd, (await outputOf(["age-keygen", "-y", "key.txt"], { cwd })).trim());
  });
}

/** The mode, path and SHA-256 of every file and directory below a directory. */
async function describeTree(directory: string): Promise<string[]> {
  // These stay on one computer.
  const shared = ["./.lock", "./.local*", "./pki/*/.gitignore"].flatMap((
    path,
  ) => ["-not", "-path", path]);
  const modes = await outputOf(
    ["find", ".", ...shared, "-printf", "%m %p\n"],
    { cwd: directory },
  );
  const sums = await outputOf(
    ["find", ".", "-type", "f", ...shared, "-exec", "sha256sum", "{}", "+"],
    { cwd: directory },
  );
  return [...modes.split("\n"), ...sums.split("\n")].sort();
}

Deno.test("age and tar can read an export for a recipient", () =>
  withAssets(async (cwd, recipient) => {
    const to = ["--recipient", recipient];
    const { code, stderr } = await runHakube(["assets", "export", "x.age", ...to], { cwd });
    equal(code, 0, stderr);
    equal(((await Deno.stat(`${cwd}/x.age`)).mode ?? 0) & 0o777, 0o600);
    const unpack = "mkdir out && age -d -i key.txt x.age | tar -x -C out";
    await outputOf(["bash", "-c", `set -o pipefail; ${unpack}`], { cwd });
    deepEqual(await describeTree(`${cwd}/out/assets`), await describeTree(`${cwd}/assets`));
  }));

Deno.test("assets import reads archives that were made with tar and age, also armored ones", () =>
  withAssets(async (cwd, recipient) => {
    for (const armor of ["", "-a "]) {
      const packed = `set -o pipefail; tar -c assets | age ${armor}-r ${recipient} >y.age`;
      await outputOf(["bash", "-c", packed], { cwd });
      const open = ["--identity-file", "key.txt", "--assets-dir", `out${armor.trim()}`];
      const { code, stderr } = await runHakube(["assets", "import", "y.age", ...open], { cwd });
      equal(code, 0, stderr);
      deepEqual(
        await describeTree(`${cwd}/out${armor.trim()}`),
        await describeTree(`${cwd}/assets`),
      );
    }
  }));

const passphrase = "correct horse battery staple";

Deno.test("age and hakube can open each other's archives with a passphrase", () =>
  withAssets(async (cwd) => {
    const env = { ...Deno.env.toObject(), TERM: "xterm" };
    {
      const command = [...hakubeCommand(), "assets", "export", "p.age"];
      await using hakube = TerminalProcess.start(command, { cwd, env });
      await hakube.until("New passphrase (several random words):");
      await hakube.type(`${passphrase}\r`);
      await hakube.until("Repeat the passphrase:");
      await hakube.type(`${passphrase}\r`);
      const { code, output } = await hakube.end();
      equal(code, 0, output);
      equal(hakube.raw.includes(passphrase), false, "the passphrase was displayed");
    }
    {
      await using age = TerminalProcess.start(["age", "-d", "-o", "p.tar", "p.age"], { cwd, env });
      await age.until("Enter passphrase");
      await age.type(`${passphrase}\r`);
      equal((await age.end()).code, 0);
    }
    match(await outputOf(["tar", "-tf", "p.tar"], { cwd }), /^assets\/manifest\.json$/m);
    {
      await using age = TerminalProcess.start(["age", "-p", "-o", "q.age", "p.tar"], { cwd, env });
      await age.until("Enter passphrase");
      await age.type(`${passphrase}\r`);
      await age.until("Confirm passphrase");
      await age.type(`${passphrase}\r`);
      equal((await age.end()).code, 0);
    }
    await Deno.writeTextFile(`${cwd}/phrase`, `${passphrase}\n`, { mode: 0o600 });
    const open = ["--passphrase-file", "phrase", "--assets-dir", "out"];
    const { code, stderr } = await runHakube(["assets", "import", "q.age", ...open], { cwd });
    equal(code, 0, stderr);
    deepEqual(await describeTree(`${cwd}/out`), await describeTree(`${cwd}/assets`));
  }));
