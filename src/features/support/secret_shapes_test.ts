import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { assignedSecrets, hideShapes } from "./secret_shapes.ts";

Deno.test("hideShapes() hides secrets that hakube does not know", () => {
  const table = [
    ["via http://ann:p@ss@proxy:3128/ failed", "via http://[secret]@proxy:3128/ failed"],
    ["join --token abcdef.0123456789abcdef now", "join --token [secret] now"],
    ["using abcdef.0123456789abcdef", "using [secret]"],
    ["--certificate-key 0a1b2c3d", "--certificate-key [secret]"],
    ["curl --user ann:hunter2 x", "curl --user [secret] x"],
    ["Authorization: Basic YTpi", "Authorization: Basic [secret]"],
    ["sent eyJhbGciOiJub25lIn0.e30.abc twice", "sent [secret] twice"],
    ["+ DB_PASSWORD='two words' run", "+ DB_PASSWORD='[secret]' run"],
    ['{"password":"a\\"b","user":"ann"}', '{"password":"[secret]","user":"ann"}'],
    ['c="{\\"auth\\":\\"YTpi\\",\\"a\\":1}"', 'c="{\\"auth\\":\\"[secret]\\",\\"a\\":1}"'],
    ['secret: "not closed\nnext', 'secret: "[secret]"\nnext'],
    ["GET /a?X-Amz-Signature=0a1b", "GET /a?X-Amz-Signature=[secret]"],
    ["a\n-----BEGIN EC PRIVATE KEY-----\nab\n-----END EC PRIVATE KEY-----\nb", "a\n[secret]\nb"],
    ['{"name":"DB_PASS","value":"a b"}', '{"name":"DB_PASS","value":"[secret]"}'],
    ["- name: TOKEN\n  value: abc\n", "- name: TOKEN\n  value: [secret]\n"],
    ["AGE-SECRET-KEY-1ABC", "[secret]"],
  ] as const;
  for (const [text, expected] of table) assert.equal(hideShapes(text), expected);
});

Deno.test("hideShapes() hides random keys of the lengths that hakube creates", () => {
  for (let seed = 0; seed < 2000; seed++) {
    const bytes = createHash("sha512").update(`${seed}`).digest();
    const keys = [
      bytes.subarray(0, 24).toString("base64url"),
      bytes.subarray(0, 32).toString("base64"),
      bytes.subarray(0, 48).toString("base64"),
    ];
    for (const key of keys) assert.equal(hideShapes(`got ${key}.`), "got [secret].", key);
  }
});

Deno.test("hideShapes() keeps what people need to read a log", () => {
  const lines = [
    `RunPodSandbox for &PodSandboxMetadata{Name:coredns-7db6d8ff4d-x2x9k} returns "${
      "0a1b".repeat(16)
    }"`,
    "operationExecutor.VerifyControllerAttachedVolume started, NodeHasSufficientPID",
    "/var/lib/kubelet/pods/5f0c1e2a-3b4d-4c6e-8f70-123456789abc/volumes/kubernetes.io~projected",
    "### /var/log/hakube/20270104-225325-3fa9c1.log",
    "--authorization-mode=Node,RBAC secretFile: ./shop.yaml passed: true",
    "dial tcp 10.88.0.11:2380: connect: no route to host, https://10.88.0.10:6443/readyz?timeout=5s",
  ];
  for (const line of lines) assert.equal(hideShapes(line), line);
});

Deno.test("assignedSecrets() finds the passwords in a script", () => {
  const script = 'export API_TOKEN="one two"\nregion=north\ncurl https://ann:three@example.org';
  assert.deepEqual(assignedSecrets(script), ["one two", "three"]);
});
