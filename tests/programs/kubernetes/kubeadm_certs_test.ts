// needs: kubeadm
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { dirname, join, relative } from "node:path";
import { denoClock } from "../../../src/adapters/deno_clock.ts";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { clusterSpec } from "../../../src/spec/cluster_spec.ts";
import { nodePaths } from "../../../src/spec/node_paths.ts";
import { Rendering } from "../../support/in_process/rendering.ts";
import { resolvedDefinition } from "../../support/samples/resolved_definition.ts";
import type { ProgramResult } from "../../support/run_program.ts";
import { runLabProgram } from "../../support/lab_program.ts";
import { installedSecrets } from "../../support/kubernetes/master_secrets.ts";

/** The files in `/etc/kubernetes/pki` on the first master before kubeadm runs, by name. */
type Pki = Map<string, Uint8Array>;

/**
 * Runs `kubeadm init phase certs all` in a directory that replaces `/etc/kubernetes/pki`.
 * @param prepare can change the files before kubeadm runs
 * @param check gets kubeadm's result and the original files
 */
async function makeCertificates(
  prepare: (pki: Pki) => void,
  check: (result: ProgramResult, directory: string, given: Pki) => Promise<void>,
): Promise<void> {
  const directory = await Deno.makeTempDir({ prefix: "hakube-certs-" });
  try {
    const assets = join(directory, "assets");
    // kubeadm uses the real clock.
    await Object.assign(new Rendering(denoFiles, assets), { clock: denoClock }).render();
    const secrets = await installedSecrets(clusterSpec(resolvedDefinition()), "m0", assets);
    const { kubernetesPKI } = nodePaths;
    const kubernetesFiles = secrets.filter(({ path }) => path.startsWith(`${kubernetesPKI}/`));
    const given: Pki = new Map(
      kubernetesFiles.map(({ path, bytes }) => [relative(kubernetesPKI, path), bytes]),
    );
    prepare(given);
    const pki = join(directory, "pki");
    for (const [name, bytes] of given) {
      await Deno.mkdir(dirname(join(pki, name)), { recursive: true });
      await Deno.writeFile(join(pki, name), bytes);
    }
    await check(await certsAll(directory, pki), pki, given);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

/** @param certificatesDir replaces the path in a master's configuration, which is otherwise unchanged */
async function certsAll(directory: string, certificatesDir: string): Promise<ProgramResult> {
  const { kubeadm } = resolvedDefinition();
  const spec = clusterSpec(
    resolvedDefinition({ kubeadm: { ...kubeadm, clusterConfiguration: { certificatesDir } } }),
  );
  const wanted = spec.nodes[0]?.files.find(({ path }) => path === nodePaths.kubeadmInit);
  assert.ok(wanted);
  const config = join(directory, "kubeadm-init.yaml");
  const document = wanted.content.replaceAll(nodePaths.kubernetesPKI, certificatesDir);
  await Deno.writeTextFile(config, document);
  return await runLabProgram("kubeadm", ["init", "phase", "certs", "all", "--config", config]);
}

/** Reads all files below a directory, by relative path. */
async function filesBelow(directory: string, below = ""): Promise<Pki> {
  const found: Pki = new Map();
  for await (const { name, isDirectory } of Deno.readDir(join(directory, below))) {
    const path = join(below, name);
    if (!isDirectory) found.set(path, await Deno.readFile(join(directory, path)));
    else for (const [inner, bytes] of await filesBelow(directory, path)) found.set(inner, bytes);
  }
  return found;
}

/** Checks a certificate that kubeadm made, and returns it. */
function checkCertificate(created: Pki, name: string): X509Certificate {
  const certificate = new X509Certificate(created.get(`${name}.crt`) ?? new Uint8Array());
  const ca = new X509Certificate(created.get("ca.crt") ?? new Uint8Array());
  assert.ok(certificate.verify(ca.publicKey), `${name} is not signed by our CA`);
  const { asymmetricKeyDetails } = certificate.publicKey;
  assert.equal(asymmetricKeyDetails?.namedCurve, "prime256v1", `${name} has the wrong type of key`);
  return certificate;
}

Deno.test("kubeadm adds the missing certificates to those in a master's bundle", async () => {
  await makeCertificates(() => {}, async ({ code, stderr }, directory, given) => {
    // These keys must stay on the admin machine.
    for (const name of ["front-proxy-ca.key", "etcd/ca.key"]) assert.ok(!given.has(name), name);
    assert.equal(code, 0, stderr);
    const created = await filesBelow(directory);
    for (const [name, bytes] of given) {
      assert.deepEqual(created.get(name), bytes, `kubeadm changed ${name}`);
    }
    assert.deepEqual([...created.keys()].filter((name) => !given.has(name)).sort(), [
      ...["apiserver-kubelet-client.crt", "apiserver-kubelet-client.key"],
      ...["apiserver.crt", "apiserver.key"],
    ]);
    const apiServer = checkCertificate(created, "apiserver");
    for (const name of ["kube.example.com", "m0", "kubernetes.default.svc.cluster.local"]) {
      assert.ok(apiServer.checkHost(name), `the API server's certificate lacks ${name}`);
    }
    for (const address of ["10.88.0.9", "10.88.0.10", "10.88.0.11", "10.88.0.12", "10.96.0.1"]) {
      assert.ok(apiServer.checkIP(address), `the API server's certificate lacks ${address}`);
    }
    assert.match(checkCertificate(created, "apiserver-kubelet-client").subject, /kubelet-client/);
  });
});

// This shows that kubeadm really checks the files, so the test above is meaningful.
Deno.test("kubeadm rejects a front proxy CA without its key and without a client certificate", async () => {
  const prepare = (pki: Pki) => {
    pki.delete("front-proxy-client.crt");
    pki.delete("front-proxy-client.key");
  };
  await makeCertificates(prepare, ({ code, stderr }) => {
    assert.notEqual(code, 0);
    assert.match(stderr, /front-proxy/);
    return Promise.resolve();
  });
});
