import assert from "node:assert/strict";
import { resolvedDefinition } from "../../tests/support/samples/resolved_definition.ts";
import { listOf } from "./steps/node_steps.ts";
import { bucketLists, s3Configuration, snapshotTurns } from "./scheduled_snapshots.ts";

const snapshots = {
  everySeconds: 3600,
  keep: 3,
  recipient: "age1",
  s3: {
    url: "https://s3.example.com/backups",
    region: "eu-central-1",
    ca: undefined,
    credentialsFile: "./s3.login",
  },
};
const login = { user: "key", password: 'a"b\\c' };

Deno.test("snapshotTurns() starts after the master that has taken the last snapshot", () => {
  const definition = resolvedDefinition();
  const turns = definition.masters.map(({ nodeName }) =>
    Object.fromEntries(snapshotTurns(definition, nodeName))
  );
  assert.deepEqual(turns, [
    { none: 0, m0: 60, m1: 30, m2: 0 },
    { none: 30, m0: 0, m1: 60, m2: 30 },
    { none: 60, m0: 30, m1: 0, m2: 60 },
  ]);
});

Deno.test("s3Configuration() quotes the keys, and uses the CA and the proxy of the definition", () => {
  assert.equal(
    s3Configuration(resolvedDefinition({ snapshots }), login),
    'user = "key:a\\"b\\\\c"\naws-sigv4 = "aws:amz:eu-central-1:s3"\n',
  );
  const proxy = { http: undefined, https: "http://proxy.example:3128", noProxy: [] };
  const s3 = { ...snapshots.s3, ca: "-----BEGIN CERTIFICATE-----" };
  const definition = resolvedDefinition({ proxy, snapshots: { ...snapshots, s3 } });
  assert.match(
    s3Configuration(definition, login),
    /^cacert = "\/etc\/hakube\/s3-ca.crt"\nproxy = "http:\/\/proxy.example:3128"\nnoproxy = "localhost,/m,
  );
});

Deno.test("bucketLists() allows for a bucket in the path and in the host name", () => {
  const lists = (url: string) => {
    const s3 = { url, region: "eu", ca: undefined, credentialsFile: "./login" };
    return bucketLists({ snapshots: { everySeconds: 3600, keep: 1, recipient: "", s3 } });
  };
  assert.deepEqual(lists("https://b.example.com"), [{ url: "https://b.example.com", folder: "" }]);
  assert.deepEqual(lists("https://example.com:9000/a/b"), [
    { url: "https://example.com:9000/a", folder: "b/" },
    { url: "https://example.com:9000", folder: "a/b/" },
  ]);
});

Deno.test("a master gets the time between snapshots in whole seconds, because bash has no fractions", () => {
  const definition = resolvedDefinition({
    snapshots: { ...snapshots, everySeconds: 62 * (1 / 60) * 3600 },
  });
  const values = definition.masters.flatMap((
    node,
  ) => [...listOf("sharedValues", definition, node), ...listOf("values", definition, node)]);
  assert.match(JSON.stringify(values), /"snapshot_seconds":"3720"/);
});
