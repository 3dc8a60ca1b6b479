import { denoClock } from "../../../src/adapters/deno_clock.ts";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { denoRandom } from "../../../src/adapters/deno_random.ts";
import { checkAssets } from "../../../src/assets/check_assets.ts";
import { RunnableScripts } from "../../../src/assets/scripts/runnable_scripts.ts";
import { readTemplates } from "../../../src/assets/templates.ts";
import { bundleSecrets, packBundle } from "../../../src/runs/bundle.ts";
import type { InstallSite } from "../../support/ssh/install_site.ts";
import { assetsIn } from "../../support/kubernetes/master_secrets.ts";

/** The tools that `hakube install` is compared with, and the files that they need. */

/** Writes the bundle of each node, exactly as hakube sends it. */
async function writeBundles(site: InstallSite): Promise<void> {
  const assets = `${site.directory}/assets`;
  const ports = { clock: denoClock, random: denoRandom };
  const checked = await checkAssets(site.spec, assets, { files: denoFiles }, {
    allowEdited: false,
  });
  const scripts = new RunnableScripts(site.spec, checked, await readTemplates(denoFiles), "assets");
  for (const { node, secrets: wanted } of site.spec.nodes) {
    const { nodeName } = node;
    const decision = {
      runId: "bench",
      node: nodeName,
      phase: "node",
      etcd: "existing",
      quorumSeen: "yes",
      loginUser: "root",
      startedBy: "bench",
    } as const;
    const { script, companions } = await scripts.boot(nodeName);
    const secrets = await bundleSecrets(site.spec, wanted, {
      assets: assetsIn(assets),
      ports,
      credentials: new Map(),
    });
    const { bytes } = await packBundle(script, decision, secrets, companions);
    await Deno.writeFile(`${site.directory}/${nodeName}.tar`, bytes);
  }
}

/**
 * Runs ssh for all nodes with `xargs -P`.
 * @param remote the command for the node's shell
 * @param input the file to send to the node; `$0` is the node's name
 */
function xargs(site: InstallSite, remote: string, input: string): string[] {
  const options = ["BatchMode=yes", "LogLevel=ERROR", "StrictHostKeyChecking=accept-new"]
    .concat(`UserKnownHostsFile=${site.directory}/xargs_known_hosts`)
    .map((option) => `-o ${option}`).join(" ");
  const ssh = `exec ssh -F none -T ${options} -i login -p ${site.port} "root@$1" '${remote}' `;
  return ["xargs", "-a", "nodes", "-P", "50", "-L", "1", "sh", "-c", `${ssh} <${input}`];
}

/** Returns two commands that use ssh: one runs the scripts that hakube sends, the other only runs `true`. */
export async function sshCommands(
  site: InstallSite,
): Promise<["ssh" | "ssh (login only)", string[]][]> {
  await writeBundles(site);
  const { directory, nodes } = site;
  const lines = nodes.map(({ name, address }) => `${name} ${address}\n`);
  await Deno.writeTextFile(`${directory}/nodes`, lines.join(""));
  await Deno.writeTextFile(`${directory}/nothing.sh`, "true\n");
  const bundle = "/run/hakube/bundle";
  const unpack = `mkdir -p ${bundle} && tar -xC ${bundle} && exec bash ${bundle}/script.sh run`;
  return [
    ["ssh", xargs(site, unpack, "$0.tar")],
    ["ssh (login only)", xargs(site, "exec bash -s", "nothing.sh")],
  ];
}

/** Returns a command that runs `true` on all nodes with Ansible's module `script`. */
export async function ansibleCommand(site: InstallSite): Promise<string[]> {
  const { directory, nodes, port } = site;
  const hosts = nodes.map(({ name, address }) => `${name} ansible_host=${address}\n`);
  await Deno.writeTextFile(`${directory}/inventory`, hosts.join(""));
  const settings = [
    "[defaults]",
    "host_key_checking = False",
    `remote_user = root`,
    `remote_port = ${port}`,
    `private_key_file = ${directory}/login`,
    `local_tmp = ${directory}/ansible`,
    "[ssh_connection]",
    // The fastest settings: one session instead of three, and no sftp.
    "pipelining = True",
    "transfer_method = piped",
  ];
  await Deno.writeTextFile(`${directory}/ansible.cfg`, `${settings.join("\n")}\n`);
  return [
    ...["ansible", "all", "-i", "inventory", "--forks", "50"],
    ...["-m", "script", "-a", "nothing.sh"],
  ];
}
