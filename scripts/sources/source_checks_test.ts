import assert from "node:assert/strict";
import { releases } from "../../src/catalog/kubernetes.ts";
import { preflightChecks } from "../../src/preflight/preflight_checks.ts";
import { systems } from "../../src/spec/sources/systems.ts";
import { catalogPins, pinsIn } from "../catalog/read_catalog.ts";
import { defaultDefinitions } from "./default_definitions.ts";
import { sourceChecks } from "./source_checks.ts";
import { uncheckedPins } from "./unchecked_pins.ts";

const architectures = ["amd64", "arm64"] as const;
const checks = sourceChecks(await defaultDefinitions(), { architectures, systems });

Deno.test("sourceChecks() of defaultDefinitions() contain every pin of the catalog", async () => {
  const pins = await catalogPins();
  assert.deepEqual(uncheckedPins(pins, checks), []);
  for (const part of ["/traefik-", "kube-network-policies:", "cloud-controller", "pkgs.k8s.io"]) {
    assert.ok(pins.some((pin) => pin.includes(part)), part);
  }
});

Deno.test("uncheckedPins() finds a new entry that no definition uses", () => {
  const entry = { url: "https://get.helm.sh/new", sha256: "a".repeat(64), version: "3.5.2" };
  const pins = pinsIn({ tools: [{ ...entry, name: "new" }] });
  assert.deepEqual(uncheckedPins(pins, checks), Object.values(entry));
});

Deno.test("sourceChecks() cover each release, system and architecture", () => {
  const text = JSON.stringify(checks);
  const pins = [
    ...releases.flatMap(({ minor, newestPatch, containerd }) => [
      `/v${minor}/deb/Release.key`,
      `/v${minor}/rpm/repodata/repomd.xml.key`,
      `kube-apiserver:v${newestPatch}`,
      `"kubeadm","version":"${newestPatch}-*"`,
      `"containerd.io","version":"${containerd}-*"`,
    ]),
    "/linux/rhel/9/aarch64/stable",
    "-linux-arm64.tar.gz",
  ];
  assert.deepEqual(pins.filter((pin) => !text.includes(pin)), []);
  const suites = checks.flatMap((one) =>
    one.kind === "apt" ? `${one.url} ${one.suite} ${one.architecture}` : []
  );
  assert.ok(suites.some((one) => one.endsWith("/linux/ubuntu noble arm64")));
});

Deno.test("systems has every release of Debian and Ubuntu that preflight accepts", () => {
  const versions = systems.filter(({ packageManager }) => packageManager === "apt")
    .map(({ name }) => name.split("-")[1]);
  assert.deepEqual(versions, preflightChecks.os.needed.match(/\d\d(\.\d+)?/g));
});
