import assert from "node:assert/strict";
import { hakubeCommand } from "../../../scripts/hakube_command.ts";
import { runProgram } from "../../support/run_program.ts";

/** Changes charts and manifests on a real disk, and reads what `diff` shows. */

async function withSite(
  addon: string,
  test: (shell: (script: string) => Promise<string>) => Promise<void>,
) {
  const cwd = await Deno.makeTempDir({ prefix: "hakube-chart-" });
  const shell = async (script: string): Promise<string> => {
    const { code, stdout, stderr } = await runProgram([
      "bash",
      "-ec",
      script,
      "bash",
      ...hakubeCommand(),
    ], { cwd });
    assert.equal(code, 0, stderr);
    return stdout;
  };
  try {
    await Deno.writeTextFile(
      `${cwd}/cluster.yaml`,
      `masters: [10.20.0.10]\naddons: [{ name: web, ${addon} }]\n`,
    );
    await shell("mkdir web; echo '{ name: web, version: 1.0.0 }' >web/Chart.yaml");
    await test(shell);
  } finally {
    await Deno.remove(cwd, { recursive: true });
  }
}

Deno.test("diff and render follow a file of a chart that becomes a directory, and back", () =>
  withSite("chart: ./web", async (shell) => {
    const copy = "assets/scripts/cluster/addons/web/chart/files";
    const render = '"$@" diff; "$@" render -q';
    await shell('echo one >web/files; "$@" render -q');
    assert.match(
      await shell(`rm web/files; mkdir web/files; echo two >web/files/a; ${render}; cat ${copy}/a`),
      /^\+two$[^]*^two$/m,
    );
    assert.match(
      await shell(`rm -r web/files; echo three >web/files; ${render}; cat ${copy}`),
      /^\+three$[^]*^three$/m,
    );
  }));

Deno.test("diff shows the lines that change inside an archive, and no base64", () =>
  withSite("chart: ./web.tgz", async (shell) => {
    await shell('seq 5000 >web/values.yaml; tar czf web.tgz web; "$@" render -q');
    const shown = await shell(
      'sed -i s/^70$/other/ web/values.yaml; tar czf web.tgz web; "$@" diff',
    );
    assert.match(shown, /^-web\/values.yaml: 70\n\+web\/values.yaml: other$/m);
    assert.ok(shown.length < 3000, shown);
  }));

Deno.test("diff shows the characters that end a line of YAML, or turn it around", () =>
  withSite("manifest: ./web.yaml", async (shell) => {
    await shell(
      'printf "apiVersion: v1\\nkind: Pod\\nmetadata: { name: a }\\n" >web.yaml; "$@" render -q',
    );
    const shown = await shell(
      String.raw`printf '# a:\rb: 1\n# c:\xc2\x85d: \xe2\x80\xae1\r\n' >>web.yaml; "$@" diff`,
    );
    assert.match(shown, /^\+# a:\\u000db: 1\n\+# c:\\u0085d: \\u202e1$/m);
  }));
