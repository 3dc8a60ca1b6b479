// needs: node namespaces, containerd, ctr, curl, openssl
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { packTree } from "../../../src/assets/archive/tar_archive.ts";
import { criLoginToml, hostsToml } from "../../../src/spec/containerd_config.ts";
import { nodePaths } from "../../../src/spec/node_paths.ts";
import { withImages } from "../../support/in_process/image_findings.ts";
import { PackSources } from "../../support/fakes/pack_sources.ts";
import { hubLogin } from "../../support/servers/hub.ts";
import { outputOf } from "../../support/run_program.ts";
import { labProgram } from "../../support/lab_program.ts";
import { LoopbackHub } from "./loopback_hub.ts";
import { ScriptedNode } from "../../support/node/scripted_node.ts";

const clients = fileURLToPath(new URL("containerd_clients.sh", import.meta.url));

/**
 * The real containerd shows that the lab's registry, and what hakube expects of a login, are right.
 * @param pulls commands that pull the private image
 * @param isOld whether to log in as with containerd 2.0. To use that version, set HAKUBE_OLD_CONTAINERD to its directory
 */
async function countPulls(pulls: string, isOld: boolean): Promise<LoopbackHub["pulls"]> {
  const old = isOld ? Deno.env.get("HAKUBE_OLD_CONTAINERD") : undefined;
  const tree = packTree([{ path: "file", bytes: Buffer.from("content"), mode: 0o644 }]);
  const sources = new PackSources({ layer: Buffer.concat(await Array.fromAsync(tree)) });
  sources.addImage("docker.io/library/shop:1", ["386", "amd64", "arm64", "s390x"]);
  await using hub = await LoopbackHub.start(sources);
  hub.privateRepositories.add("library/shop");
  const { images } = withImages({ "docker.io": { url: hub.url(), ca: hub.ca } }).mirrors;
  const mirror = images["docker.io"] ?? assert.fail();
  // A newer containerd would get its token with the header, and so hide a fault in the other file.
  const settings = hostsToml("docker.io", mirror, isOld && !old ? undefined : hubLogin);
  const cwd = await Deno.makeTempDir();
  try {
    const hosts = `${cwd}/hosts`;
    await Deno.mkdir(`${hosts}/docker.io`, { recursive: true });
    await Deno.writeTextFile(`${hosts}/docker.io/ca.crt`, hub.ca);
    await Deno.writeTextFile(
      `${hosts}/docker.io/hosts.toml`,
      settings.replaceAll(nodePaths.registryHosts, hosts),
    );
    if (isOld) {
      await Deno.mkdir(`${cwd}/conf.d`);
      await Deno.writeTextFile(`${cwd}/conf.d/a.toml`, criLoginToml(mirror, hubLogin));
      // The login for a second registry must not replace the first one.
      const other = criLoginToml({ ...mirror, url: "https://other.example" }, {
        user: "a",
        password: '"\\',
      });
      await Deno.writeTextFile(`${cwd}/conf.d/b.toml`, other);
    }
    const commands = `. "$1"; start_containerd ${isOld}; ${pulls}`;
    const PATH = [old ?? [], dirname(await labProgram("ctr")), "/usr/bin:/bin"].flat().join(":");
    await outputOf(
      ["unshare", "--pid", "--fork", "--mount-proc", "bash", "-ec", commands, "-", clients],
      { cwd, clearEnv: true, env: { PATH } },
    );
    assert.equal(hub.sawPassword.has("tokens"), !isOld);
    assert.ok(!(await Deno.readTextFile(`${cwd}/containerd.log`)).includes(hubLogin.password));
    return hub.pulls;
  } finally {
    await Deno.remove(cwd, { recursive: true });
  }
}

Deno.test("containerd logs in with hakube's settings, and needs one pull for an image", async () => {
  const pulls = `pull_each pull_image docker.io/library/shop:1
    pull_each pull_as_kubelet docker.io/shop:1 index.docker.io/shop:1`;
  assert.deepEqual(await countPulls(pulls, false), { anonymous: 0, member: 3 });
});

Deno.test("with the settings for containerd 2.0, the file in conf.d opens a private image", async () => {
  const pulls = `pull_each pull_as_kubelet docker.io/shop:1
    stop_containerd; rm conf.d/a.toml; start_containerd true
    if pull_as_kubelet docker.io/shop:1; then exit 1; fi
    grep --quiet insufficient_scope containerd.log`;
  assert.deepEqual(await countPulls(pulls, true), { anonymous: 0, member: 1 });
});

Deno.test("containerd 2.0 must restart for a new login, and a newer one loses that file", async () => {
  const path = "/etc/containerd/conf.d/hakube-login-ghcr.io.toml";
  const { mirrors } = withImages({ "ghcr.io": { url: "https://ghcr.io", credentialsFile: "a" } });
  for (const [containerdVersion, isOld] of [["2.0.0", true], ["2.1.0", false]] as const) {
    await using worker = await ScriptedNode.make(
      undefined,
      "worker",
      (definition) => ({ ...definition, mirrors, containerdVersion }),
    );
    await worker.write(path, "");
    await worker.node.shell("touch --date=2019-01-01 /etc/containerd/config.toml");
    await worker.addProgram("systemctl", 'echo "$*" >>/run/done; echo 2020-01-01');
    const { code, stderr } = await worker.call("containerd_has_loaded_settings");
    assert.deepEqual(
      [code, stderr.includes(`has not loaded ${path}`)],
      [Number(isOld), isOld],
      stderr,
    );
    await worker.call("remove_leftovers");
    const { stdout } = await worker.node.shell(`ls ${path}; grep restart /run/done`);
    assert.equal(stdout.trim(), isOld ? path : "restart containerd");
  }
});
