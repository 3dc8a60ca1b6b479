// needs: node namespaces, curl, gpg
import assert from "node:assert/strict";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { rules } from "../../../src/cluster/rules/rules.ts";
import { SigningKeyReader } from "../../../src/cluster/rules/signing_key_rules.ts";
import type { ClusterDefinition } from "../../../src/definition/cluster_definition.ts";
import { clusterSpec } from "../../../src/spec/cluster_spec.ts";
import { FixedClock } from "../../support/fakes/fixed_clock.ts";
import { resolvedDefinition } from "../../support/samples/resolved_definition.ts";
import { makeExpiringKey } from "./expiring_key.ts";
import { FileServer } from "./file_server.ts";
import { makeNodeNamespace, type NodeNamespace } from "../../support/node/node_namespace.ts";
import { processConnection } from "../../support/node/process_connection.ts";

/** What `status` says about signing keys, with the real script on a node. The key ends on 2024-12-01. */

const key = await makeExpiringKey();
const keyPath = (minor: number): string => `/core:/stable:/v1.${minor}/deb/Release.key`;

async function nodeWithKey(): Promise<NodeNamespace> {
  const node = await makeNodeNamespace();
  await Deno.mkdir(`${node.directory}/etc/hakube/apt`, { recursive: true });
  await Deno.writeTextFile(`${node.directory}/etc/hakube/apt/kubernetes.gpg`, key.expired);
  return node;
}

/** Without a system in `/etc/os-release`, the node has only the repository of Kubernetes. */
async function notes(
  node: NodeNamespace,
  url: string,
  day: string,
  changes: Partial<ClusterDefinition> = {},
): Promise<string[]> {
  const base = resolvedDefinition({ kubernetesVersion: "1.37.2", ...changes });
  const access = { sha256: {}, ca: undefined, credentialsFile: undefined };
  const kubernetesPackages = { url, keyFingerprint: key.fingerprint, ...access };
  const definition = { ...base, mirrors: { ...base.mirrors, kubernetesPackages } };
  const clock = new FixedClock(`${day}T00:00:00Z`);
  clock.monotonicSeconds = () => performance.now() / 1000;
  const reader = new SigningKeyReader({ definition, credentials: new Map() }, {
    files: denoFiles,
    clock,
  });
  for (const master of definition.masters) await reader.read(master, processConnection(node.enter));
  const rule = rules.find(({ id }) => id === "signing-key") ?? assert.fail();
  const background = {
    spec: clusterSpec(definition),
    now: clock.now(),
    endingKeys: reader.endingKeys,
  };
  return rule.find({ failures: new Map() } as never, background).map(({ isNote, message }) =>
    `${isNote ? "note" : "problem"} ${rule.id}: ${message}`
  );
}

Deno.test("status warns 60 days before the key ends, until there is a way", async () => {
  await using server = new FileServer();
  await using node = await nodeWithKey();
  let requests = 0;
  server.files.set(keyPath(37), () => (requests++, new Response(key.expired)));
  assert.deepEqual([await notes(node, server.url, "2024-10-02"), requests], [[], 0]);
  assert.deepEqual(await notes(node, server.url, "2024-10-03"), [
    "note signing-key: the signing key of the Kubernetes packages expires on 2024-12-01; " +
    "without an extended copy, no node can be added or upgraded after that; " +
    `to accept this key past its date, write into the definition: acceptExpiredKeys: ["${key.fingerprint}"]`,
  ]);
  assert.equal(requests, 1);
  const accepted = { acceptExpiredKeys: [key.fingerprint] };
  assert.deepEqual(await notes(node, server.url, "2025-01-01", accepted), []);
  server.files.set(keyPath(38), key.extended);
  assert.deepEqual(await notes(node, server.url, "2025-01-01"), []);
  server.files.set(keyPath(38), key.revoked);
  assert.match(`${await notes(node, server.url, "2025-01-01")}`, /^note .* has been revoked/);
});

Deno.test("status does not wait for a repository that does not answer", async () => {
  using silent = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  await using node = await nodeWithKey();
  const start = performance.now();
  const found = await notes(node, `http://127.0.0.1:${silent.addr.port}`, "2025-01-01");
  assert.match(`${found}`, /^note .* expired on 2024-12-01; .*hakube could not find out/);
  // One download of preflight may take 10 seconds.
  assert.ok(performance.now() - start < 9000);
});
