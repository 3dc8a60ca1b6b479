import assert from "node:assert/strict";
import { parse } from "smol-toml";
import {
  resolvedDefinition,
  resolvedNode,
} from "../../../tests/support/samples/resolved_definition.ts";
import { clusterSpec, newWorkerSpec } from "../cluster_spec.ts";
import { packHostsToml } from "../containerd_config.ts";
import { mirrorUrls } from "./pack_mirror.ts";

const { mirrors: none } = resolvedDefinition();
const mirror = {
  url: "https://mirror.example",
  keyFingerprint: "A".repeat(40),
  sha256: {},
  ca: "certificate\n",
  credentialsFile: "./mirror.login",
};
const mirrors = { ...none, kubernetesPackages: mirror, images: { "ghcr.io": mirror } };
const definition = resolvedDefinition({
  masters: [0, 1, 2].map((index) => resolvedNode("master", `m${index}`, `10.0.0.1${index}`)),
  workers: [0, 1, 2].map((index) => resolvedNode("worker", `w${index}`, `10.0.0.2${index}`)),
  mirrors,
  pack: { file: "./site.tar", sha256: "0".repeat(64), packedFrom: mirrors },
});

Deno.test("mirrorUrls() starts a master with itself, and spreads the workers", () => {
  const orders = [...definition.masters, ...definition.workers]
    .map((node) => mirrorUrls(definition, node).map((url) => url.at(-6)).join(""));
  assert.deepEqual(orders, ["012", "120", "201", "201", "012", "120"]);
});

Deno.test("clusterSpec() keeps the pins of mirrors with a pack, but not their servers and logins", () => {
  const spec = clusterSpec(definition);
  const { url, keyFingerprint, credentialsFile } = spec.definition.mirrors.kubernetesPackages ?? {};
  assert.deepEqual(
    [url, keyFingerprint, credentialsFile],
    ["https://pkgs.k8s.io", mirror.keyFingerprint, undefined],
  );
  for (const { files, secrets } of [...spec.nodes, newWorkerSpec(spec.definition)]) {
    const paths = [...files, ...secrets.flatMap(({ installAs }) => installAs ?? [])]
      .map(({ path }) => path).filter((path) => /hosts.toml|auth.conf|\/mirrors\//.test(path));
    assert.deepEqual(
      paths,
      ["ghcr.io", "registry.k8s.io"].map((name) => `/etc/containerd/certs.d/${name}/hosts.toml`),
    );
  }
});

Deno.test("packHostsToml() asks the masters first, and gives each server only its own login", () => {
  const next = { mirror, login: { user: "site", password: "other" } };
  const masters = ["https://10.0.0.11:8008", "https://10.0.0.10:8008"];
  const text = packHostsToml("ghcr.io", masters, { user: "hakube", password: "own" }, next);
  const { server, header, host: { [mirror.url]: site, ...host } } = JSON.parse(
    JSON.stringify(parse(text)),
  );
  assert.deepEqual([server, header, site.header], [mirror.url, undefined, {
    Authorization: `Basic ${btoa("site:other")}`,
  }]);
  assert.deepEqual(Object.keys(host), masters.map((url) => `${url}/v2/ghcr.io`));
  for (const one of Object.values<{ header: object }>(host)) {
    assert.deepEqual(one.header, { Authorization: `Basic ${btoa("hakube:own")}` });
  }
});
