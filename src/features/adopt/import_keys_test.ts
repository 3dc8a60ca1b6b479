import assert from "node:assert/strict";
import { FixedClock } from "../../../tests/support/fakes/fixed_clock.ts";
import { MemoryFiles } from "../../../tests/support/fakes/memory_files.ts";
import { resolvedDefinition } from "../../../tests/support/samples/resolved_definition.ts";
import { SeededRandom } from "../../../tests/support/fakes/seeded_random.ts";
import { AssetsError } from "../../errors.ts";
import { clusterSpec } from "../../spec/cluster_spec.ts";
import { assetPaths } from "../../spec/spec.ts";
import { importClusterKeys } from "./import_keys.ts";
import { privateKeyToPem } from "../../assets/pki/key_pair.ts";
import { createCA } from "../../assets/pki/x509_certificates.ts";

Deno.test("importClusterKeys() writes the keys of a cluster, or nothing if one is missing", async () => {
  const files = new MemoryFiles();
  const ports = { clock: new FixedClock(), random: new SeededRandom() };
  const { certificate, keys } = await createCA({ commonName: "ca", validityHours: 99 }, ports);
  const ca = {
    certificate: certificate.toString("pem"),
    key: await privateKeyToPem(keys.privateKey),
  };
  const spec = clusterSpec(resolvedDefinition());
  const importKeys = (etcd: typeof ca) =>
    importClusterKeys(
      {
        cas: { kubernetes: ca, "front-proxy": ca, etcd },
        serviceAccountKey: ca.key,
      },
      spec,
      "assets",
      { files },
      "m0",
    );
  await assert.rejects(
    importKeys({ ...ca, key: "" }),
    (error) => error instanceof AssetsError && /^m0 does not have the key of/.test(error.message),
  );
  assert.equal(await files.read(`assets/${assetPaths.serviceAccountKey}`), undefined);
  await importKeys(ca);
  const written = await files.read(`assets/${assetPaths.serviceAccountKey}`);
  assert.equal(new TextDecoder().decode(written), ca.key);
});
