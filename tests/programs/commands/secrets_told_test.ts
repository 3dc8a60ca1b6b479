// needs: node namespaces, sshd, ssh, openssl, script, strace, sudo
import assert from "node:assert/strict";
import { hakubeCommand, hakubeFromSource } from "../../../scripts/hakube_command.ts";
import { documentsIn } from "../../support/json_documents.ts";
import { type HakubeOutput, SecretSite, userSecrets } from "./secret_site.ts";
import { sshTest } from "../../support/ssh/sshd.ts";

/**
 * Checks that no secret appears in hakube's output, logs and files, or in the arguments and environment of a program
 * that it starts, here or on a node. This must also be true after errors and crashes.
 */

/** Prints all secrets of a run in the forms that a program might use: in lines, in one line, and in base64. */
const printSecrets = `
set -x
find $bundle/secrets -type f -exec cat {} + >&2
find $bundle/secrets -type f -exec base64 {} ';'
find $bundle/secrets -type f -exec base64 --wrap=0 {} ';' -exec echo ';'
for name in mirror:${userSecrets.mirror} registry:${userSecrets.registry}; do
  echo "Authorization: Basic $(printf %s $name | base64)"
done
set +x
key=$(sed -n 2p $bundle/secrets/etc/kubernetes/pki/sa.key)
for i in {1..9000}; do printf 'xxxxxxxx%s' "$key"; done
echo
`;

/** Makes hakube crash while it handles a password, with the password in the error. */
const crash = `
const encode = TextEncoder.prototype.encode;
TextEncoder.prototype.encode = function (text) {
  if (!text?.includes("horse-battery")) return encode.call(this, text);
  throw Object.assign(new TypeError("out of order", { cause: new Error(text) }), { text });
};
`;

const passwords = [
  "--ssh-password-file",
  "login.password",
  "--sudo-password-file",
  "sudo.password",
];
const login = ["cluster.json", ...passwords];

/** Fails if a text contains a secret. */
async function assertNoSecrets(site: SecretSite, name: string, text: string): Promise<void> {
  const found = (await site.pieces()).filter((piece) => text.includes(piece));
  assert.deepEqual(found, [], `the output of ${name} contains a secret: ${text.slice(0, 3000)}`);
}

/** Runs hakube and checks its output for secrets. @param code the expected exit code */
async function runAndCheck(
  site: SecretSite,
  code: number,
  ...args: string[]
): Promise<HakubeOutput> {
  const result = await site.run(args);
  await assertNoSecrets(site, args.join(" "), result.text);
  assert.equal(result.code, code, `${args.join(" ")}: ${result.text}`);
  return result;
}

/** Checks all written files and all program starts for secrets. */
async function assertNoLeaks(site: SecretSite): Promise<void> {
  const pieces = await site.pieces();
  assert.ok(pieces.length > 40, "there are secrets to look for");
  let files = 0;
  for await (const [path, text] of site.writtenFiles()) {
    files++;
    assert.deepEqual(pieces.filter((piece) => text.includes(piece)), [], path);
  }
  assert.ok(files > 5 && await site.programCount() > 10, "there are files and programs to check");
}

sshTest("hakube prints no secret when everything works, even with --verbose", async () => {
  await using site = await SecretSite.make();
  await Deno.writeTextFile(`${site.node.directory}/run/behavior`, printSecrets);
  await runAndCheck(site, 0, "validate", "cluster.json", "--json", "--verbose");
  await runAndCheck(site, 0, "install", ...login, "--dry-run", "--verbose");
  const installed = await runAndCheck(site, 0, "install", ...login, "--yes", "--verbose");
  assert.match(installed.text, /Basic [A-Za-z0-9+/]*\[secret\]/);
  const events = await runAndCheck(site, 0, "install", ...login, "--yes", "--json");
  assert.equal(documentsIn(events.text).at(-1)?.kind, "RunSummary");
  await runAndCheck(site, 0, "logs", "cluster.json", "m0", ...passwords);
  await runAndCheck(site, 0, "logs", "cluster.json", "m0", "--json", "--follow", ...passwords);
  await runAndCheck(site, 0, "ssh", "cluster.json", "m0", ...passwords, "--", "id");
  await runAndCheck(site, 0, "kubeconfig", "cluster.json", "--output", "kubeconfig");
  await assertNoLeaks(site);
});

sshTest("hakube leaks no secret through the installed ssh", async () => {
  await using site = await SecretSite.make("login", "publickey");
  await Deno.writeTextFile(`${site.node.directory}/run/behavior`, printSecrets);
  const openssh = ["--ssh-transport", "openssh", "--accept-new-host-keys", ...passwords.slice(2)];
  await runAndCheck(site, 0, "install", "cluster.json", ...openssh, "--yes", "--verbose");
  // From now on hakube logs in with the cluster's SSH keys.
  await runAndCheck(site, 0, "ssh", "cluster.json", "m0", ...openssh, "--", "id");
  await runAndCheck(site, 0, "logs", "cluster.json", "m0", ...openssh);
  await assertNoLeaks(site);
});

sshTest("hakube prints no secret when something fails", async () => {
  await using site = await SecretSite.make();
  const { directory, node } = site;
  await site.define("broken.json", { hooks: { cloudProvider: userSecrets.cloud.toUpperCase() } });
  await site.define("strict.json", { ignorePreflight: [] });
  await runAndCheck(site, 2, "install", "cluster.json", "--ssh-password-file", "assets/pki/none");
  await runAndCheck(site, 3, "render", "broken.json", "--json");
  await runAndCheck(site, 7, "preflight", "strict.json", ...passwords, "--verbose");
  await runAndCheck(site, 7, "preflight", "strict.json", ...passwords, "--json");
  const wrong = ["--ssh-password-file", "wrong.password"];
  await runAndCheck(site, 5, "install", "cluster.json", "--yes", ...wrong);
  const sudo = [...passwords.slice(0, 2), "--sudo-password-file", "wrong.password"];
  await runAndCheck(site, 5, "install", "cluster.json", "--yes", ...sudo, "--verbose");

  await Deno.writeTextFile(`${node.directory}/run/behavior`, `${printSecrets}\nexit 3\n`);
  await runAndCheck(site, 6, "install", ...login, "--yes");
  const failed = await runAndCheck(site, 6, "install", ...login, "--yes", "--json");
  assert.equal(documentsIn(failed.text).at(-1)?.kind, "RunSummary");

  const echoInput = 'read -r typed; echo "you typed $typed, $*" >&2; exit 1\n';
  const fake = `#!/bin/bash\nif [ "$1" = -S ]; then printf %s "$3" >&2; ${echoInput} fi; exit 1\n`;
  await Deno.writeTextFile(`${node.directory}/usr/local/bin/sudo`, fake, { mode: 0o755 });
  const echoed = await runAndCheck(site, 5, "install", ...login, "--yes");
  assert.match(echoed.text, /you typed \[secret\]/);
  await Deno.remove(`${node.directory}/usr/local/bin/sudo`);

  const script = await Deno.readTextFile(`${directory}/assets/scripts/m0.sh`);
  await Deno.writeTextFile(`${directory}/assets/scripts/m0.sh`, "# mine\n", { append: true });
  await runAndCheck(site, 4, "install", ...login, "--yes");
  await Deno.writeTextFile(`${directory}/assets/scripts/m0.sh`, script);
  const other = await Deno.readTextFile(`${directory}/login.pub`);
  const host = (await Deno.readTextFile(site.knownHosts)).split(" ")[0];
  await Deno.writeTextFile(site.knownHosts, `${host} ${other}`);
  await runAndCheck(site, 5, "install", ...login, "--yes");
  await assertNoLeaks(site);
});

sshTest("hakube prints no secret when it crashes", async () => {
  await using site = await SecretSite.make();
  const install = ["install", ...login, "--yes"];
  // Only the source can preload code, so this part never uses the binary.
  await Deno.writeTextFile(`${site.directory}/tmp/broken.js`, crash);
  const preload = `--preload=${site.directory}/tmp/broken.js`;
  const command = hakubeFromSource().toSpliced(2, 0, preload) as [string, ...string[]];
  for (const json of [[], ["--json"]]) {
    const { code, text } = await site.run([...install, ...json], command);
    await assertNoSecrets(site, "a crash", text);
    assert.deepEqual([code, text.includes("out of order")], [1, true], text);
  }
  const codes = new Set<number>();
  // The binary needs fewer open files than the source.
  for (const files of [14, 15, 16, 18, 20, 24, 28, 32, 36, 40, 48]) {
    const { code, text } = await site.run(install, [
      "prlimit",
      `--nofile=${files}`,
      "--",
      ...hakubeCommand(),
    ]);
    await assertNoSecrets(site, `hakube with ${files} files`, text);
    codes.add(code);
  }
  assert.ok([...codes].some((code) => code !== 0), "at least one limit makes hakube fail");
  await assertNoLeaks(site);
});

sshTest("hakube does not display secrets that you type", async () => {
  await using site = await SecretSite.make("locked");
  const args = ["install", "--dry-run", "cluster.json", "--verbose"];
  await using hakube = site.atTerminal(args);
  for (
    const [question, answer] of [
      ["Passphrase", userSecrets.passphrase],
      ["SSH password for ann:", userSecrets.login],
      ["sudo password for ann:", userSecrets.sudo],
    ] as const
  ) {
    await hakube.until(question);
    await hakube.type(`${answer}\r`);
  }
  const { code } = await hakube.end();
  await assertNoSecrets(site, args.join(" "), hakube.raw);
  assert.equal(code, 0, hakube.raw);
  await assertNoLeaks(site);
});

sshTest("assertNoLeaks() finds secrets in a program's arguments and environment", async () => {
  await using site = await SecretSite.make();
  for (const leak of [["true", userSecrets.sudo], ["env", `X=${userSecrets.login}`, "true"]]) {
    await site.run(["version"], ["env", ...leak, ...hakubeCommand()]);
    await assert.rejects(assertNoLeaks(site), /horse-battery/);
  }
});
