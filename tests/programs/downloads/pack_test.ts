// needs: node namespaces, apt-get, containerd, ctr, curl, gpg, ip, nginx
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { parse } from "yaml";
import { hakubeCommand } from "../../../scripts/hakube_command.ts";
import { packTree } from "../../../src/assets/archive/tar_archive.ts";
import { hostsToml } from "../../../src/spec/containerd_config.ts";
import { PackSources, sourceImages } from "../../support/fakes/pack_sources.ts";
import { smallPack } from "../../support/fakes/packing.ts";
import { outputOf, runProgram } from "../../support/run_program.ts";
import { labProgram } from "../../support/lab_program.ts";
import { makeSigner } from "./pack_signer.ts";

const clients = fileURLToPath(new URL("pack_clients.sh", import.meta.url));

/** Writes `site.tar`. Only requests through the proxy get the files. */
async function pack(sources: PackSources, cwd: string): Promise<void> {
  const options = { hostname: "127.0.0.1", port: 0, onListen: () => {} };
  await using proxy = Deno.serve(options, (request) => sources.respond(request));
  await using mirror = Deno.serve(options, () => new Response(null, { status: 403 }));
  const url = `http://127.0.0.1:${mirror.addr.port}`;
  const definition = sources.definition(url) as { mirrors: { images: Record<string, string> } };
  definition.mirrors.images["docker.io"] = url;
  const manifest = [{ apiVersion: "v1", kind: "Namespace", metadata: { name: "a" } }];
  const addons = [{ name: "a", manifest, images: ["docker.io/traefik:v3"] }];
  await Deno.writeTextFile(`${cwd}/cluster.json`, JSON.stringify({ ...definition, addons }));
  const mirrors = `--distribution-mirror=${url}/debian,${url}/security`;
  await outputOf([...hakubeCommand(), "pack", "-o", "site.tar", ...smallPack, mirrors], {
    cwd,
    env: { HTTP_PROXY: `http://127.0.0.1:${proxy.addr.port}`, NO_PROXY: "", no_proxy: "" },
  });
}

/** Writes the settings that nodes get for the pack's `mirrors.yaml`. */
async function writeNodeSettings(cwd: string): Promise<void> {
  const text = await outputOf(["tar", "-xOf", "site.tar", "mirrors.yaml"], { cwd });
  const { mirrors } = parse(text.replaceAll("PACK_URL", "http://127.0.0.1:8080"));
  const write = async (path: string, content: string): Promise<void> => {
    await Deno.mkdir(dirname(`${cwd}/${path}`), { recursive: true });
    await Deno.writeTextFile(`${cwd}/${path}`, content);
  };
  for (const [registry, url] of Object.entries<string>(mirrors.images)) {
    const plain = {
      keyFingerprint: undefined,
      sha256: {},
      ca: undefined,
      credentialsFile: undefined,
    };
    await write(`hosts/${registry}/hosts.toml`, hostsToml(registry, { url, ...plain }));
  }
  const deb = `deb [signed-by=${cwd}/packed-key.asc]`;
  await write(
    "apt/sources/cluster.list",
    `${deb} ${mirrors.kubernetesPackages.url}/core:/stable:/v1.36/deb/ /\n` +
      `${deb} ${mirrors.containerdPackages.url}/debian bookworm stable\n`,
  );
}

Deno.test("apt and containerd install from a pack that nginx serves", async () => {
  const cwd = await Deno.makeTempDir();
  const home = `${cwd}/gnupg`;
  try {
    // The workers of nginx are not root.
    await Deno.chmod(cwd, 0o755);
    await Deno.mkdir(home, { mode: 0o700 });
    const signer = makeSigner(home);
    await Deno.writeTextFile(`${cwd}/key.asc`, String(signer.key));
    const tree = packTree([{ path: "file", bytes: Buffer.from("content"), mode: 0o644 }]);
    const sources = new PackSources({ signer, layer: Buffer.concat(await Array.fromAsync(tree)) });
    const [single = "", pinned = "", tagged = "", , pause = ""] = sourceImages;
    sources.addImage(single, ["amd64"]);
    const digest = sources.addImage(pinned, ["386", "s390x", "amd64"]);
    sources.addImage("docker.io/library/traefik:v3", ["386", "amd64", "arm64"]);
    await pack(sources, cwd);
    await writeNodeSettings(cwd);

    const output = await outputOf([
      ...["unshare", "--net", "--pid", "--fork", "--mount-proc", "bash", clients],
      ...[dirname(await labProgram("ctr")), pause, single, `${pinned}@${digest}`, tagged],
    ], { cwd, clearEnv: true, env: { PATH: Deno.env.get("PATH") ?? "" } });

    const [packages = "", ...others] = output.trimEnd().split("\n");
    assert.deepEqual(packages.replaceAll(/\.\/|_amd64.deb/g, "").split(" "), [
      "containerd.io_2.3.6-10",
      "cri-tools_1.36.0-1.1",
      "kubelet_1.36.8-1.1",
      "libc6_2.36-9+deb12u1",
      "mawk_1.3.4-1",
      "socat_1.0-1",
    ]);
    assert.deepEqual(others, [
      "BADSIG",
      "pull_as_kubelet 4",
      "pull_as_kubelet 4",
      "pull_image 3",
      "pull_with_metadata 1",
      "pull_image 3",
    ]);
  } finally {
    await runProgram(["gpgconf", "--homedir", home, "--kill", "gpg-agent"]);
    await Deno.remove(cwd, { recursive: true });
  }
});
