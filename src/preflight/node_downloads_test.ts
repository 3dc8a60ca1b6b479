import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { resolvedDefinition } from "../../tests/support/samples/resolved_definition.ts";
import { siteCA } from "../../tests/support/samples/site_ca.ts";
import { fetchRequest } from "./node_downloads.ts";

const decode = (word = "") => Buffer.from(word, "base64").toString();
const mirror = { keyFingerprint: undefined, sha256: {}, ca: siteCA, credentialsFile: "./login" };
const credentials = new Map([["./login", { user: "ann", password: "secret" }]]);
const source = { name: "etcd", url: "https://m/etcd", mirror: undefined } as const;

Deno.test("fetchRequest() uses no proxy, CAs or logins by default", () => {
  const [count, additionalCAs, configuration] = fetchRequest(
    [source, { ...source, url: "http://m/x" }],
    { definition: resolvedDefinition(), credentials: new Map() },
  );
  assert.equal(count, "2");
  assert.equal(additionalCAs, "-");
  assert.equal(decode(configuration).match(/^next$/gm)?.length, 1);
  assert.doesNotMatch(decode(configuration), /proxy|user/);
});

Deno.test("fetchRequest() uses proxy and CAs, and sends logins only over HTTPS", () => {
  const proxy = { http: "http://p:1", https: "http://p:2", noProxy: [] };
  const [, additionalCAs, configuration] = fetchRequest(
    [{ ...source, mirror: { ...mirror, url: "https://m" } }, {
      ...source,
      url: "http://m/etcd",
      mirror: { ...mirror, url: "http://m" },
    }],
    { definition: resolvedDefinition({ proxy }), credentials },
  );
  assert.equal(decode(additionalCAs), siteCA);
  const [secure = "", plain = ""] = decode(configuration).split("\nnext\n");
  assert.match(secure, /^proxy = "http:\/\/p:2"$/m);
  assert.match(secure, /^user = "ann:secret"$/m);
  assert.match(plain, /^proxy = "http:\/\/p:1"$/m);
  assert.doesNotMatch(plain, /secret/);
});
