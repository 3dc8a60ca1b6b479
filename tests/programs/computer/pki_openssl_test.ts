// needs: openssl, ssh
import assert from "node:assert/strict";
import { join } from "node:path";
import { findCodeBlocks } from "../../../scripts/command_lines/code_blocks.ts";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { denoClock } from "../../../src/adapters/deno_clock.ts";
import { clusterSpec } from "../../../src/spec/cluster_spec.ts";
import type { CASpec, CertificateSpec } from "../../../src/spec/spec.ts";
import { Rendering } from "../../support/in_process/rendering.ts";
import { resolvedDefinition } from "../../support/samples/resolved_definition.ts";

const spec = clusterSpec(resolvedDefinition());

async function run(program: string, ...args: string[]): Promise<string> {
  const { success, stdout, stderr } = await new Deno.Command(program, { args }).output();
  const output = new TextDecoder().decode(stdout) + new TextDecoder().decode(stderr);
  assert.ok(success, `${program} ${args.join(" ")}\n${output}`);
  return output;
}

function issuerOf(leaf: CertificateSpec): CASpec {
  const ca = spec.cas.find(({ name }) => name === leaf.ca);
  assert.ok(ca);
  return ca;
}

Deno.test("renderAssets() writes certificates and keys that openssl and ssh-keygen accept", async (t) => {
  const directory = await Deno.makeTempDir();
  const at = (path: string) => join(directory, path);
  try {
    // openssl uses the real clock.
    await Object.assign(new Rendering(denoFiles, directory), { clock: denoClock }).render();

    for (const ca of spec.cas) {
      await t.step(`CA ${ca.name}`, async () => {
        const certificate = at(ca.certificatePath);
        await run("openssl", "verify", "-x509_strict", "-CAfile", certificate, certificate);
        const text = await run("openssl", "x509", "-in", certificate, "-noout", "-text");
        assert.match(text, /Basic Constraints: critical\n\s+CA:TRUE/);
        assert.match(text, /Key Usage: critical\n\s+Digital Signature, Certificate Sign, CRL Sign/);
        assert.match(text, /ASN1 OID: prime256v1/);
        await assertKeyMatches(at(ca.keyPath), certificate);
      });
    }

    for (const leaf of spec.certificates) {
      await t.step(leaf.certificatePath, async () => {
        const certificate = at(leaf.certificatePath);
        const issuer = at(issuerOf(leaf).certificatePath);
        for (const usage of leaf.usages) {
          const purpose = usage === "serverAuth" ? "sslserver" : "sslclient";
          const args = ["-purpose", purpose, "-CAfile", issuer, certificate];
          await run("openssl", "verify", "-x509_strict", ...args);
        }
        for (
          const [option, names] of [["-checkhost", leaf.dnsNames], ["-checkip", leaf.ipAddresses]]
        ) {
          for (const name of names ?? []) {
            const output = await run(
              "openssl",
              "x509",
              "-in",
              certificate,
              "-noout",
              `${option}`,
              name,
            );
            assert.match(output, /does match certificate/);
          }
        }
        const text = await run("openssl", "x509", "-in", certificate, "-noout", "-text");
        assert.match(text, /Basic Constraints: critical\n\s+CA:FALSE/);
        assert.match(text, /Subject Key Identifier/);
        assert.match(text, /Authority Key Identifier/);
        assert.equal(text.includes("TLS Web Server"), leaf.usages.includes("serverAuth"));
        await assertKeyMatches(at(leaf.keyPath), certificate);
      });
    }

    await t.step("service account key", async () => {
      const derived = await run("openssl", "pkey", "-in", at("pki/kubernetes/sa.key"), "-pubout");
      assert.equal(derived, await Deno.readTextFile(at("pki/kubernetes/sa.pub")));
    });

    for (const { node: { nodeName } } of spec.nodes) {
      await t.step(`SSH key of ${nodeName}`, async () => {
        const key = at(`pki/ssh/${nodeName}_ed25519`);
        const line = await run("ssh-keygen", "-y", "-f", key);
        assert.equal(line, await Deno.readTextFile(`${key}.pub`));
        assert.match(line, new RegExp(`^ssh-ed25519 \\S+ hakube lab ${nodeName}\n$`));
      });
    }
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});

async function assertKeyMatches(key: string, certificate: string): Promise<void> {
  assert.match(await Deno.readTextFile(key), /^-----BEGIN PRIVATE KEY-----\n/);
  const publicKey = await run("openssl", "pkey", "-in", key, "-pubout");
  assert.equal(publicKey, await run("openssl", "x509", "-in", certificate, "-noout", "-pubkey"));
}

Deno.test("renderAssets() keeps the CA that the docs create with openssl", async () => {
  const page = await Deno.readTextFile(
    new URL("../../../docs/customize.md", import.meta.url),
  );
  const block = findCodeBlocks(page).find(({ lines }) =>
    lines.some((line) => /openssl/.test(line))
  );
  assert.ok(block);
  const site = await Deno.makeTempDir();
  try {
    const script = ['cd -- "$1"', "set -euo pipefail", ...block.lines].join("\n");
    await run("bash", "-c", script, "bash", site);
    const made = await Deno.readTextFile(join(site, "assets/pki/etcd/ca.pem"));
    const rendering = new Rendering(denoFiles, join(site, "assets"));
    const { warnings } = await Object.assign(rendering, { clock: denoClock }).render();
    assert.match(warnings.join(), /keeps its common name "our-etcd-ca"/);
    assert.equal(await Deno.readTextFile(join(site, "assets/pki/etcd/ca.pem")), made);
    const leaf = join(site, "assets/pki/etcd/etcd-m0-server.pem");
    await run("openssl", "verify", "-CAfile", join(site, "assets/pki/etcd/ca.pem"), leaf);
  } finally {
    await Deno.remove(site, { recursive: true });
  }
});
