// needs: node namespaces, curl
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import type { ClusterDefinition, Mirror } from "../../../src/definition/cluster_definition.ts";
import { clusterSpec } from "../../../src/spec/cluster_spec.ts";
import { withLocalLibrary } from "../../support/node/local_scripts.ts";
import { resolvedDefinition, resolvedNode } from "../../support/samples/resolved_definition.ts";
import { sampleScripts } from "../../support/rendered_samples.ts";
import type { ProgramResult } from "../../support/run_program.ts";
import { makeNodeNamespace, type NodeNamespace } from "../../support/node/node_namespace.ts";

/** Simulates kubectl: records its arguments, and prints the resource that a kustomization names. */
const kubectl = `#!/bin/bash
printf '%s\\n' "$*" >>/run/kubectl
case $1 in
  kustomize) cat "$2/$(sed -n 's/^  - //p' "$2/kustomization.yaml")" ;;
  *) [[ $* != *' get '* ]] || [ -e /run/applied ] ;;
esac
`;

/** Simulates Helm: prints its arguments as a part of the manifest. */
const helm = `#!/bin/bash
printf '# %s\\nipam: kubernetes\\n' "$*"
`;

const chart = "a chart";

/** A mirror for cilium's chart and for Helm. */
class MirrorServer implements AsyncDisposable {
  readonly #server: Deno.HttpServer<Deno.NetAddr>;
  archive: Uint8Array<ArrayBuffer> = new Uint8Array();
  readonly paths: string[] = [];

  constructor() {
    const options = { hostname: "127.0.0.1", port: 0, onListen: () => {} };
    this.#server = Deno.serve(options, (request) => {
      const { pathname } = new URL(request.url);
      this.paths.push(pathname);
      return new Response(pathname.endsWith(".tar.gz") ? this.archive : chart);
    });
  }

  async pack(): Promise<void> {
    const directory = await Deno.makeTempDir();
    try {
      await Deno.mkdir(`${directory}/linux-any`);
      await Deno.writeTextFile(`${directory}/linux-any/helm`, helm, { mode: 0o755 });
      const args = ["--create", "--gzip", `--directory=${directory}`, "linux-any"];
      this.archive = new Uint8Array((await new Deno.Command("tar", { args }).output()).stdout);
    } finally {
      await Deno.remove(directory, { recursive: true });
    }
  }

  definition(chartSum = sha256(chart), helmSum = sha256(this.archive)): ClusterDefinition {
    const { hooks, mirrors } = resolvedDefinition();
    const at = (path: string, any: string): Mirror => ({
      url: `http://127.0.0.1:${this.#server.addr.port}${path}`,
      keyFingerprint: undefined,
      sha256: { any },
      ca: undefined,
      credentialsFile: undefined,
    });
    return resolvedDefinition({
      masters: [resolvedNode("master", "m0", "10.88.0.10")],
      workers: [],
      hooks: {
        ...hooks,
        networkProvider: { reference: "cilium", source: "bundled", text: "" },
      },
      mirrors: {
        ...mirrors,
        manifests: { cilium: at("/cilium.tgz", chartSum) },
        helmReleases: at("/helm", helmSum),
      },
    });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#server.shutdown();
  }
}

function sha256(data: string | Uint8Array): string {
  return createHash("sha256").update(data).digest("hex");
}

async function writeScript(node: NodeNamespace, definition: ClusterDefinition): Promise<void> {
  const script = (await sampleScripts(clusterSpec(definition))).get("m0") ?? "";
  await Deno.writeTextFile(`${node.directory}/run/boot.sh`, withLocalLibrary(script));
}

async function apply(node: NodeNamespace, definition: ClusterDefinition): Promise<ProgramResult> {
  await writeScript(node, definition);
  const program = `${node.directory}/usr/local/bin/kubectl`;
  await Deno.writeTextFile(program, kubectl, { mode: 0o755 });
  return await node.shell("/bin/bash /run/boot.sh apply_network_if_missing");
}

Deno.test("the network step creates cilium's manifest from its chart, and applies it once", async () => {
  await using node = await makeNodeNamespace();
  await using mirror = new MirrorServer();
  await mirror.pack();
  const { code, stderr } = await apply(node, mirror.definition());
  assert.equal(code, 0, stderr);
  assert.match(mirror.paths.join(" "), /^\/cilium\.tgz \/helm\/helm-v\d[\d.]+-linux-\w+\.tar\.gz$/);
  const applied = await Deno.readTextFile(`${node.directory}/etc/hakube/network/applied.yaml`);
  assert.match(applied, /^# template cilium \/etc\/hakube\/network\/cilium\.tgz --namespace=kube/);
  assert.match(applied, /--kube-version=1\.37\.2 --values=\/etc\/hakube\/network\/values\.yaml/);
  const calls = await Deno.readTextFile(`${node.directory}/run/kubectl`);
  assert.match(calls, / apply --filename=\/etc\/hakube\/network\/applied\.yaml\n$/);

  await Deno.writeTextFile(`${node.directory}/run/applied`, "");
  await Deno.remove(`${node.directory}/run/kubectl`);
  assert.equal((await apply(node, mirror.definition())).code, 0);
  assert.doesNotMatch(await Deno.readTextFile(`${node.directory}/run/kubectl`), / apply /);
});

Deno.test("the network step gives a running flannel its policy, and nothing else", async () => {
  await using node = await makeNodeNamespace();
  await writeScript(node, resolvedDefinition());
  const withoutPolicy = `#!/bin/bash
printf '%s\\n' "$*" >>/run/kubectl
[[ $* != *' validatingadmissionpolicy/'* ]]
`;
  await Deno.writeTextFile(`${node.directory}/usr/local/bin/kubectl`, withoutPolicy, {
    mode: 0o755,
  });
  const { code, stderr } = await node.shell("/bin/bash /run/boot.sh apply_network_if_missing");
  assert.equal(code, 0, stderr);
  const calls = await Deno.readTextFile(`${node.directory}/run/kubectl`);
  assert.deepEqual(calls.match(/ apply .*/g), [
    " apply --filename=/etc/hakube/network/node-policy.yaml",
  ]);
});

Deno.test("the network step runs no downloaded file that has the wrong checksum", async () => {
  await using node = await makeNodeNamespace();
  await using mirror = new MirrorServer();
  await mirror.pack();
  const other = "0".repeat(64);
  const wrong = [
    { definition: mirror.definition(other), message: /cilium's chart does not have/ },
    { definition: mirror.definition(sha256(chart), other), message: /helm-v.* does not have/ },
  ];
  for (const { definition, message } of wrong) {
    const { code, stderr } = await apply(node, definition);
    assert.notEqual(code, 0);
    assert.match(stderr, message);
    const calls = await Deno.readTextFile(`${node.directory}/run/kubectl`);
    assert.doesNotMatch(calls, /kustomize| apply /);
  }
});

Deno.test("a master unpacks etcd only if its checksum is right", async () => {
  await using node = await makeNodeNamespace();
  await using mirror = new MirrorServer();
  await mirror.pack();
  await node.shell("mkdir /run/etcd");
  const fetch = async (sum: string) => {
    const { mirrors } = mirror.definition();
    const etcdReleases = { ...mirrors.helmReleases, sha256: { amd64: sum, arm64: sum } } as Mirror;
    const definition = { ...mirror.definition(), mirrors: { ...mirrors, etcdReleases } };
    await writeScript(node, definition);
    return await node.shell("/bin/bash /run/boot.sh fetch_etcd /run/etcd; ls /run/etcd");
  };
  const refused = await fetch("0".repeat(64));
  assert.match(refused.stderr, /etcd-v.*\.tar\.gz does not have the expected checksum/);
  assert.match(refused.stdout, /FAILED\netcd\.tar\.gz\n$/);
  assert.equal((await fetch(sha256(mirror.archive))).stdout, "etcd.tar.gz\nhelm\n");
});
