import assert from "node:assert/strict";
import { resolvedDefinition } from "../../tests/support/samples/resolved_definition.ts";
import { caSpecs, certificateSpecs, leafValidityHours } from "./certificate_specs.ts";

const definition = resolvedDefinition({
  etcdPKIDir: "secrets/etcd",
  etcdCACommonName: "my-etcd",
  etcdCACertExpiryHours: 1000,
});

Deno.test("caSpecs() uses the definition's values for etcd and kubeadm's for the others", () => {
  assert.deepEqual(
    caSpecs(definition).map((ca) => [
      ca.commonName,
      ca.validityHours,
      ca.certificatePath,
      ca.keyPath,
    ]),
    [
      ["my-etcd", 1000, "secrets/etcd/ca.pem", "secrets/etcd/ca-key.pem"],
      ["kubernetes", 87600, "pki/kubernetes/ca.crt", "pki/kubernetes/ca.key"],
      [
        "front-proxy-ca",
        87600,
        "pki/kubernetes/front-proxy-ca.crt",
        "pki/kubernetes/front-proxy-ca.key",
      ],
    ],
  );
});

Deno.test("certificateSpecs() plans three certificates per master and one for the front proxy", () => {
  const certificates = certificateSpecs(definition);
  assert.deepEqual(certificates.map((certificate) => certificate.certificatePath), [
    ...["m0", "m1", "m2"].flatMap((master) =>
      ["server", "peer", "client"].map((name) => `secrets/etcd/etcd-${master}-${name}.pem`)
    ),
    "pki/kubernetes/front-proxy-client.crt",
  ]);
  assert.ok(certificates.every((certificate) => certificate.validityHours === 8760));
});

Deno.test("certificateSpecs() lists all names and addresses of an etcd member", () => {
  for (const member of certificateSpecs(definition).slice(3, 5)) {
    assert.equal(member.ca, "etcd");
    assert.equal(member.commonName, "m1");
    assert.deepEqual(member.dnsNames, ["m1", "localhost"]);
    assert.deepEqual(member.ipAddresses, ["10.88.0.11", "127.0.0.1"]);
    assert.deepEqual(member.usages, ["serverAuth", "clientAuth"]);
  }
});

Deno.test("certificateSpecs() gives each API server a client certificate for etcd", () => {
  const client = certificateSpecs(definition)[5];
  assert.equal(client?.commonName, "etcd-client");
  assert.equal(client?.organization, "m1");
  assert.deepEqual(client?.usages, ["clientAuth"]);
  assert.equal(client?.keyPath, "secrets/etcd/etcd-m1-client-key.pem");
});

Deno.test("certificateSpecs() signs the front proxy's client certificate with its own CA", () => {
  const client = certificateSpecs(definition).at(-1);
  assert.equal(client?.ca, "front-proxy");
  assert.equal(client?.commonName, "front-proxy-client");
  assert.deepEqual(client?.usages, ["clientAuth"]);
});

Deno.test("leafValidityHours() reads kubeadm's certificateValidityPeriod as Go does", () => {
  const table: readonly (readonly [string | null, number])[] = [
    ["87600h0m0s", 87600],
    ["2160.5h", 2160.5],
    ["+.5h1.5h90m", 3.5],
    ["48h500ms", 48],
    ["86400000ms", 24],
    [null, 8760],
    ["0", 8760],
    ["-24h", 8760],
  ];
  for (const [certificateValidityPeriod, hours] of table) {
    const clusterConfiguration = { certificateValidityPeriod };
    const kubeadm = { ...resolvedDefinition().kubeadm, clusterConfiguration };
    const found = leafValidityHours({ kubeadm });
    assert.ok(Math.abs(found - hours) < 0.001, `${certificateValidityPeriod}: ${found}`);
  }
});
