import assert from "node:assert/strict";
import {
  resolvedDefinition,
  resolvedNode,
} from "../../tests/support/samples/resolved_definition.ts";
import { caSpecs } from "./certificate_specs.ts";
import { secretSpecs } from "./secret_specs.ts";
import { sshKeyPath } from "./spec.ts";

const definition = resolvedDefinition();
const master = resolvedNode("master", "m1", "10.88.0.11");
const worker = resolvedNode("worker", "w0", "10.88.0.20");

Deno.test("secretSpecs() installs a master's files where kubeadm and etcd expect them", () => {
  const installed = secretSpecs(definition, master)
    .flatMap(({ installAs }) => installAs === undefined ? [] : [installAs])
    .map(({ path, mode, owner }) => `${path} ${mode} ${owner}`);
  assert.deepEqual(installed.sort(), [
    "/etc/etcd/pki/ca.crt 0644 etcd",
    "/etc/etcd/pki/peer.crt 0644 etcd",
    "/etc/etcd/pki/peer.key 0600 etcd",
    "/etc/etcd/pki/server.crt 0644 etcd",
    "/etc/etcd/pki/server.key 0600 etcd",
    "/etc/kubernetes/encryption/config.yaml 0600 root",
    "/etc/kubernetes/pki/apiserver-etcd-client.crt 0644 root",
    "/etc/kubernetes/pki/apiserver-etcd-client.key 0600 root",
    "/etc/kubernetes/pki/ca.crt 0644 root",
    "/etc/kubernetes/pki/ca.key 0600 root",
    "/etc/kubernetes/pki/etcd/ca.crt 0644 root",
    "/etc/kubernetes/pki/front-proxy-ca.crt 0644 root",
    "/etc/kubernetes/pki/front-proxy-client.crt 0644 root",
    "/etc/kubernetes/pki/front-proxy-client.key 0600 root",
    "/etc/kubernetes/pki/sa.key 0600 root",
    "/etc/kubernetes/pki/sa.pub 0644 root",
    "/etc/kubernetes/pki/signing-ca.crt 0644 root",
  ]);
});

Deno.test("secretSpecs() gives a master only its own certificates", () => {
  const assets = assetPathsFor(master);
  assert.ok(assets.includes("pki/etcd/etcd-m1-server-key.pem"));
  assert.ok(!assets.some((path) => /etcd-m[02]-/.test(path)));
});

Deno.test("secretSpecs() never sends the CA keys of etcd and of the front proxy", () => {
  const [etcd, kubernetes, frontProxy] = caSpecs(definition).map(({ keyPath }) => keyPath);
  const assets = assetPathsFor(master);
  assert.ok(assets.includes(kubernetes ?? ""));
  assert.ok(!assets.includes(etcd ?? ""));
  assert.ok(!assets.includes(frontProxy ?? ""));
});

Deno.test("secretSpecs() never sends a private SSH key", () => {
  const assets = assetPathsFor(master);
  assert.ok(!assets.includes(sshKeyPath(definition, "m1")));
});

Deno.test("secretSpecs() gives a worker only its own certificates", () => {
  assert.deepEqual(secretSpecs(definition, worker), [
    {
      source: { kind: "discovery", nodeName: "w0" },
      bundlePath: "discovery.conf",
      installAs: undefined,
    },
    {
      source: { kind: "node-certificate", node: worker },
      bundlePath: "node-certificate.pem",
      installAs: undefined,
    },
  ]);
});

Deno.test("secretSpecs() omits the encryption key when encryption at rest is off", () => {
  const kinds = secretSpecs(resolvedDefinition({ encryptionAtRest: false }), master)
    .map(({ source }) => source.kind);
  assert.ok(!kinds.includes("encryption-config"));
  assert.ok(kinds.includes("discovery"));
});

function assetPathsFor(node: typeof master): string[] {
  return secretSpecs(definition, node)
    .flatMap(({ source }) => source.kind === "asset" ? [source.path] : []);
}

Deno.test("secretSpecs() gives masters the cloud configuration, readable only by root", () => {
  const { hooks } = definition;
  const cloud = resolvedDefinition({ hooks: { ...hooks, cloudProviderConfig: "./cloud.conf" } });
  const found = secretSpecs(cloud, master).filter(({ source }) => source.kind === "cloud-config");
  assert.deepEqual(found.map(({ installAs }) => installAs), [
    { step: "pki", path: "/etc/kubernetes/cloud-config", mode: "0600", owner: "root" },
  ]);
  assert.ok(!secretSpecs(cloud, worker).some(({ source }) => source.kind === "cloud-config"));
});
