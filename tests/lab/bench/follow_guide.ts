import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { parse } from "yaml";
import {
  commandLines,
  findCodeBlocks,
  hasCommands,
} from "../../../scripts/command_lines/code_blocks.ts";
import { hakubeCommand } from "../../../scripts/hakube_command.ts";
import { quoteForShell } from "../../../src/quote_for_shell.ts";
import { Administrator, expectSuccess } from "../cluster/administrator.ts";
import { cache, gateway, inNetwork, labProgram, run } from "../cluster/lab.ts";
import { until } from "../../support/until.ts";
import { print } from "../runner/print.ts";
import { PresetMirror, presetsDirectory } from "./preset_mirror.ts";

/**
 * Follows docs/https.md or docs/flux.md on two empty machines in the lab: it writes the files of the page, and types
 * its commands. It puts in the lab's addresses and mirrors, and answers the questions of `hakube install`.
 * preset_mirror.ts says what it needs.
 *
 * Usage: deno run -P=tests tests/lab/bench/follow_guide.ts https|flux [--keep]
 * With `--keep`, the cluster stays until standard input ends.
 */

const network = gateway.replace(/\d+$/, "");
const git = { url: `http://${gateway}:8200`, login: "flux:YOUR-TOKEN" };

/** The strictest default shows whether the presets have the labels that they need. */
const admission = {
  apiVersion: "apiserver.config.k8s.io/v1",
  kind: "AdmissionConfiguration",
  plugins: [{
    name: "PodSecurity",
    configuration: {
      apiVersion: "pod-security.admission.config.k8s.io/v1",
      kind: "PodSecurityConfiguration",
      defaults: { enforce: "restricted" },
      exemptions: { namespaces: ["kube-system"] },
    },
  }],
};

/** Runs a line in a shell, and requires it to succeed. @returns its standard output */
async function type({ directory }: Administrator, line: string): Promise<string> {
  await print(`$ ${line}`);
  const command = line.replace(/^hakube (install|apply)$/, "$& --accept-new-host-keys")
    .replace(/^hakube (install|apply)\b/, "$& --yes")
    .replace(/^hakube/, () => hakubeCommand().map(quoteForShell).join(" "));
  const stdout = await expectSuccess(inNetwork([
    "env",
    `PATH=${cache}/bin:${Deno.env.get("PATH")}`,
    `KUBECONFIG=${directory}/kubeconfig`,
    `GIT_CONFIG_GLOBAL=${directory}/gitconfig`,
    "no_proxy=*",
    ...["bash", "-o", "pipefail", "-c", command],
  ], { cwd: directory, seconds: 1200 }));
  if (stdout !== "") await print(stdout.trimEnd());
  return stdout;
}

async function addLabSettings(admin: Administrator, mirror: PresetMirror): Promise<void> {
  const written = parse(await Deno.readTextFile(admin.definitionFile));
  await Deno.writeTextFile(`${admin.directory}/admission.json`, JSON.stringify(admission));
  await admin.define({
    ...written,
    sshLoginKey: admin.key,
    kubeadm: (admin.definition as { kubeadm: object }).kubeadm,
    mirrors: await mirror.mirrorsFor(written.addons, 4),
    // A reader has no mirror, and gets this version by default.
    helmVersion: 4,
    apiServerFiles: { "admission-control-config-file": "./admission.json" },
  });
}

async function follow(page: string, admin: Administrator, mirror: PresetMirror): Promise<void> {
  const text = (await Deno.readTextFile(new URL(`../../../docs/${page}.md`, import.meta.url)))
    .replaceAll("10.20.0.", network).replaceAll("https://git.example.com", git.url);
  const printed: string[] = [];
  for (const block of findCodeBlocks(text)) {
    const file = /^file: (\S+)$/.exec(block.note)?.[1];
    if (file) await Deno.writeTextFile(`${admin.directory}/${file}`, `${block.lines.join("\n")}\n`);
    for (const { text } of hasCommands(block) ? commandLines(block) : []) {
      if (text === "hakube render") await addLabSettings(admin, mirror);
      printed.push((await type(admin, text)).trim());
    }
  }
  assert.ok(printed.includes("hello"), "no command has printed hello");
  await type(admin, "hakube status");
}

/** Serves an empty repository, and gives the administrator a name and a login for it. */
async function serveGit(admin: Administrator): Promise<Deno.ChildProcess> {
  const root = `${admin.directory}/git-server`;
  await expectSuccess(run("git", ["init", "--bare", "--initial-branch=main", `${root}/apps.git`]));
  const settings = {
    "user.name": "Administrator",
    "user.email": "admin@example.com",
    "http.extraHeader": `Authorization: Basic ${btoa(git.login)}`,
  };
  for (const setting of Object.entries(settings)) {
    await expectSuccess(run("git", ["config", `--file=${admin.directory}/gitconfig`, ...setting]));
  }
  const program = fileURLToPath(new URL("serve_git.ts", import.meta.url));
  const args = ["net", Deno.execPath(), "run", "-P=tests", program, root, git.url, git.login];
  const server = new Deno.Command(labProgram, { args, stdin: "null" }).spawn();
  await untilPrinted("401", "--write-out", "%{http_code}", git.url);
  return server;
}

async function untilPrinted(expected: string, ...curl: readonly string[]): Promise<void> {
  await until(60, `${expected} from curl ${curl.join(" ")}`, async () => {
    const { stdout, stderr } = await inNetwork([
      "curl",
      "-sS",
      "-m",
      "5",
      "--noproxy",
      "*",
      ...curl,
    ]);
    return stdout.trim() === expected ? undefined : stdout + stderr;
  });
}

/** Checks the redirect, and that Traefik starts and serves HTTP without a certificate. */
async function checkHttp(admin: Administrator): Promise<void> {
  const request = ["--connect-to", `::${network}200:`, "http://web.example.com"];
  await untilPrinted("hello", "--location", "--cacert", `${admin.directory}/ca.crt`, ...request);
  const bothListeners = [{ op: "remove", path: "/spec/parentRefs/0/sectionName" }];
  await type(admin, "kubectl delete -n traefik certificate/traefik-tls secret/traefik-tls");
  await type(admin, "kubectl delete httproute/web-redirect");
  await type(
    admin,
    `kubectl patch httproute/web --type=json -p '${JSON.stringify(bothListeners)}'`,
  );
  await type(admin, "kubectl delete -n traefik pods --all");
  await type(admin, "kubectl rollout status -n traefik deployment/traefik --timeout=2m");
  await untilPrinted("hello", ...request);
}

async function main(page: string | undefined, keep: boolean): Promise<void> {
  assert.ok(page === "https" || page === "flux", "name a guide: https or flux");
  const directory = presetsDirectory();
  await using admin = await Administrator.withFreshMachines(["m0", "w0"]);
  await using mirror = await PresetMirror.serve(directory, admin.directory);
  await using _git = page === "flux" ? await serveGit(admin) : undefined;
  try {
    await follow(page, admin, mirror);
    if (page === "https") await checkHttp(admin);
    await print(`docs/${page}.md works`);
  } catch (error) {
    // The error must be visible while the cluster still exists.
    await print(Deno.inspect(error));
    Deno.exitCode = 1;
  }
  if (!keep) return;
  await print(`the files are in ${admin.directory}; press Ctrl-D to delete the cluster`);
  await Deno.stdin.readable.pipeTo(new WritableStream());
}

await main(Deno.args[0], Deno.args.includes("--keep"));
