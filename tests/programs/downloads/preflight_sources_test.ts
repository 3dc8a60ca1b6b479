// needs: node namespaces, curl, gpg
import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import { denoClock } from "../../../src/adapters/deno_clock.ts";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { builtInPrograms } from "../../../src/assets/scripts/library.ts";
import type {
  ClusterDefinition,
  PackageManager,
} from "../../../src/definition/cluster_definition.ts";
import type { Clock } from "../../../src/ports.ts";
import { checkRepositories } from "../../../src/preflight/check_repositories.ts";
import { measureRepositories } from "../../../src/preflight/measure_repositories.ts";
import { NodeFindings } from "../../../src/preflight/preflight_checks.ts";
import { openPreflight } from "../../../src/preflight/preflight_protocol.ts";
import { listRepositories } from "../../../src/preflight/repositories.ts";
import { FixedClock } from "../../support/fakes/fixed_clock.ts";
import { machineProfile } from "../../support/samples/machine_profile.ts";
import { resolvedDefinition } from "../../support/samples/resolved_definition.ts";
import { makeExpiringKey } from "./expiring_key.ts";
import { FileServer } from "./file_server.ts";
import { processConnection } from "../../support/node/process_connection.ts";

/** Runs the real preflight script against servers that have the layout and the gaps of the public ones. */

const program = await builtInPrograms(denoFiles).program("preflight");
const key = await makeExpiringKey();
const kubernetes = "/k/core:/stable:/v1.37";
const dockerList = "/d/debian/dists/trixie/stable/binary-amd64/Packages";
const dockerVersions = ["2.3.5-1", "2.3.6-1", "2.4.1-1", "2.4.2-1", "2.4.2-4"];

const deb = (name: string, version: string, architecture = "amd64") =>
  `Package: ${name}\nArchitecture: ${architecture}\nVersion: ${version}\nDescription: x\n Version: 9.9.9\n\n`;
const rpm = (name: string, version: string, architecture = "x86_64") =>
  `<package type="rpm"><name>${name}</name><arch>${architecture}</arch>` +
  `<version epoch="0" ver="${version}" rel="1"/><rpm:entry name="x" ver="9.9.9"/></package>`;
const gzip = (text: string) => new Uint8Array(gzipSync(text));
const programs = ["kubelet", "kubeadm", "kubectl"];

function publicServer(): FileServer {
  const server = new FileServer();
  const index = '<location href="repodata/1f-primary.xml.gz"/>';
  server.files
    .set(`${kubernetes}/deb/Release.key`, () => Response.redirect(`${server.url}/cdn/key`))
    .set("/cdn/key", key.extended)
    .set(
      `${kubernetes}/deb/Packages`,
      programs.map((name) => deb(name, "1.37.2-1.1") + deb(name, "1.37.3-1.1", "arm64")).join("") +
        deb("kubelet", "1.37.4-1.1"),
    )
    .set("/d/debian/gpg", key.extended)
    .set(
      `${dockerList}.gz`,
      gzip(dockerVersions.map((one) => deb("containerd.io", `${one}~debian.13~trixie`)).join("")),
    )
    .set(`${kubernetes}/rpm/repodata/repomd.xml.key`, key.extended)
    .set(`${kubernetes}/rpm/repodata/repomd.xml`, index)
    .set(
      `${kubernetes}/rpm/repodata/1f-primary.xml.gz`,
      gzip(programs.map((name) => rpm(name, "1.37.2")).join("\n")),
    )
    .set("/d/rhel/gpg", key.extended)
    .set("/d/rhel/9/x86_64/stable/repodata/repomd.xml", index)
    .set(
      "/d/rhel/9/x86_64/stable/repodata/1f-primary.xml.gz",
      gzip(rpm("containerd.io", "2.3.6") + rpm("containerd.io", "2.3.7", "src")),
    );
  return server;
}

const open = () => openPreflight(processConnection([]), program, "m0");

/** @returns the findings, as `severity id: measured (hint)` */
async function check(
  server: FileServer,
  changes: Partial<ClusterDefinition> = {},
  { packageManager = "apt", packages = [], clock = denoClock }: {
    clock?: Clock;
    packageManager?: PackageManager;
    packages?: string[];
  } = {},
): Promise<string[]> {
  const base = resolvedDefinition({
    kubernetesVersion: "1.37.2",
    containerdVersion: "2.3.6",
    ...changes,
  });
  const mirror = (path: string) => ({
    url: server.url + path,
    keyFingerprint: key.fingerprint,
    sha256: {},
    ca: undefined,
    credentialsFile: undefined,
  });
  const mirrors = {
    ...base.mirrors,
    kubernetesPackages: mirror("/k"),
    containerdPackages: mirror("/d"),
  };
  const definition = { ...base, mirrors };
  const [master] = definition.masters;
  assert.ok(master);
  const node = { ...master, packageManager };
  const system = packageManager === "dnf"
    ? { osId: "rocky", osVersion: "9.6", osCodename: "" }
    : {};
  const profile = machineProfile(node, { ...system, packages });
  await using session = await open();
  const options = { definition, credentials: new Map(), clock, looksAhead: true };
  const repositories = listRepositories(definition, node, profile);
  const findings = new NodeFindings("m0");
  checkRepositories(
    await measureRepositories(session, repositories, profile, options),
    definition,
    findings,
  );
  return findings.found.map(({ severity, id, message, hint }) =>
    `${severity} ${id}: ${message} (${hint})`.replaceAll(server.url, "")
  );
}

Deno.test("preflight accepts repositories that have the versions and valid keys", async () => {
  await using server = publicServer();
  assert.deepEqual(await check(server), []);
  assert.deepEqual(await check(server, {}, { packageManager: "dnf" }), []);
});

Deno.test("preflight lists the versions that exist, and names the key to set", async () => {
  await using server = publicServer();
  const hint =
    '(set containerdVersion in the definition to "2.3.6", or add the packages to the mirror)';
  assert.deepEqual(await check(server, { containerdVersion: "2.3.7" }), [
    "error package-versions: /d/debian/dists/trixie/stable/binary-amd64 has no containerd.io 2.3.7; " +
    `it has 2.3.5, 2.3.6, 2.4.1, 2.4.2 ${hint}`,
  ]);
  assert.deepEqual(await check(server, { containerdVersion: "2.3.7" }, { packageManager: "dnf" }), [
    `error package-versions: /d/rhel/9/x86_64/stable has no containerd.io 2.3.7; it has 2.3.6 ${hint}`,
  ]);
});

Deno.test("a version counts only for the node's architecture, and with all three packages", async () => {
  await using server = publicServer();
  assert.match(
    `${await check(server, { kubernetesVersion: "1.37.3" })}`,
    /^error .* has no kubelet, kubeadm, kubectl 1\.37\.3; it has 1\.37\.2 \(set kubernetesVersion .* "1\.37\.2"/,
  );
  assert.match(
    `${await check(server, { kubernetesVersion: "1.37.4" })}`,
    /^error .* has no kubeadm, kubectl 1\.37\.4; it has 1\.37\.2 /,
  );
});

Deno.test("a node that has a package does not need it in the repository", async () => {
  await using server = publicServer();
  const packages = ["containerd.io 2.3.7-1~site"];
  assert.deepEqual(await check(server, { containerdVersion: "2.3.7" }, { packages }), []);
});

Deno.test("preflight reports a list that is missing, and does not trust one that it cannot read", async () => {
  await using server = publicServer();
  server.files.delete(`${dockerList}.gz`);
  assert.match(
    `${await check(server)}`,
    /^error package-versions: cannot download .*Packages\.gz: HTTP status 404/,
  );
  server.files.set(dockerList, "<html>Please log in</html>");
  assert.match(`${await check(server)}`, /^info package-versions: not measured: /);
});

Deno.test("an expired key is an error, unless a newer repository has a valid copy", async () => {
  await using server = publicServer();
  server.files.set("/cdn/key", key.expired).set(
    "/k/core:/stable:/v1.38/deb/Release.key",
    key.other,
  );
  const message =
    `signing-keys: the signing key at ${kubernetes}/deb/Release.key expired on 2024-12-01`;
  assert.deepEqual(await check(server), [
    `error ${message} (no newer repository has an extended copy; put the extended key at /k/core:/stable:/v1.38/deb/Release.key, ` +
    "or sign the mirror with a new key and set mirrors.kubernetesPackages.keyFingerprint; " +
    `to accept this key past its date, write into the definition: acceptExpiredKeys: ["${key.fingerprint}"])`,
  ]);
  assert.deepEqual(await check(server, { acceptExpiredKeys: [key.fingerprint] }), [
    `info ${message} (nothing to do: acceptExpiredKeys has this key)`,
  ]);
  server.files.set("/k/core:/stable:/v1.39/deb/Release.key", key.extended);
  assert.deepEqual(await check(server), [
    `info ${message} (nothing to do: hakube takes the same key from /k/core:/stable:/v1.39/deb/Release.key)`,
  ]);
});

Deno.test("preflight warns 60 days before a key ends, also on a node that has its packages", async () => {
  await using server = publicServer();
  server.files.set("/cdn/key", key.expired);
  const on = (day: string, packages: string[] = []): Promise<string[]> =>
    check(server, {}, { packages, clock: new FixedClock(`${day}T00:00:00Z`) });
  const all = [...programs.map((name) => `${name} 1.37.2-1.1`), "containerd.io 2.3.6-1"];
  assert.deepEqual(await on("2024-10-02"), []);
  const warning =
    /^warning signing-keys: \S+ \S+ key at \S+ expires on 2024-12-01; .*acceptExpiredKeys: /;
  assert.match(`${await on("2024-10-03")}`, warning);
  assert.match(`${await on("2024-10-03", all)}`, warning);
  assert.match(`${await on("2025-01-01", all)}`, /^warning signing-keys: .* expired on /);
  server.files.set("/k/core:/stable:/v1.38/deb/Release.key", key.extended);
  assert.deepEqual(await on("2024-10-03"), []);
});

Deno.test("preflight refuses another key, and a second one next to the right one", async () => {
  await using server = publicServer();
  for (const text of [key.other, key.extended + key.other, "<html>"]) {
    server.files.set("/d/debian/gpg", text);
    assert.match(
      `${await check(server)}`,
      /^error signing-keys: \/d\/debian\/gpg does not contain exactly the key /,
    );
  }
});

Deno.test("preflight refuses a revoked key, also as the newer copy", async () => {
  await using server = publicServer();
  server.files.set("/cdn/key", key.revoked);
  assert.match(`${await check(server)}`, /^error signing-keys: .* has been revoked /);
  server.files.set("/cdn/key", key.expired).set(
    "/k/core:/stable:/v1.38/deb/Release.key",
    key.revoked,
  );
  for (const acceptExpiredKeys of [[], [key.fingerprint]]) {
    assert.match(
      `${await check(server, { acceptExpiredKeys })}`,
      /^error signing-keys: the signing key at \S+v1\.38\S+ has been revoked/,
    );
  }
});

Deno.test("preflight refuses a repository that has only another architecture", async () => {
  await using server = publicServer();
  server.files.set(`${kubernetes}/deb/Packages`, deb("kubelet", "1.37.2-1.1", "arm64"));
  assert.match(`${await check(server)}`, /^error package-versions: .* has no kubelet, /);
});
