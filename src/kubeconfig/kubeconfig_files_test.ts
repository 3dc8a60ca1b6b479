import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { parse } from "yaml";
import {
  addedKubeconfig,
  mergedBytes,
  mergedText,
  writtenKubeconfig,
} from "../../tests/support/samples/kubeconfigs.ts";
import { UsageError } from "../errors.ts";

const { clusters: [ownCluster], users: [ownUser], contexts } = addedKubeconfig;

Deno.test("mergeIntoFile() only adds lines, in the layout of the file", async () => {
  const expected = writtenKubeconfig
    .replace("work # for now", "admin@lab # for now")
    .replace(
      "On }\n",
      `$&  - name: lab
    cluster:
      server: https://10.0.0.9:6443
      certificate-authority-data: Y2E=
`,
    )
    .replace(
      "desk.\n",
      `$&  - name: admin@lab
    user:
      client-certificate-data: Y3J0
      client-key-data: a2V5
`,
    ) + "  - name: admin@lab\n    context:\n      cluster: lab\n      user: admin@lab\n";
  assert.equal(await mergedText(writtenKubeconfig), expected);
  assert.equal(await mergedText(expected), expected);
});

Deno.test("mergeIntoFile() keeps the encoding, the line ends and further documents", async () => {
  const merged = await mergedText(writtenKubeconfig);
  const forms: ((text: string) => Buffer)[] = [
    (text) => Buffer.from(`\ufeff${text}`),
    (text) => Buffer.from(text.replaceAll("\n", "\r")),
    (text) => Buffer.from(`\ufeff${text.replaceAll("\n", "\r\n")}`, "utf16le"),
    (text) => Buffer.from(`\ufeff${text}`, "utf16le").swap16(),
    (text) => Buffer.from(text.trimEnd()),
    (text) => Buffer.from(`---\n${text}---\n`),
    (text) => Buffer.from(`clusters: []\n${text}...\n---\nclusters: [ignored\n`),
  ];
  for (const form of forms) {
    assert.deepEqual(
      Buffer.from(await mergedBytes(form(writtenKubeconfig))),
      form(merged),
      `${form}`,
    );
  }
});

Deno.test("mergeIntoFile() leaves a JSON file JSON, with its indentation", async () => {
  const clusters = [{ name: "work", cluster: { server: "https://work.example.com" } }];
  const before = { kind: "Config", clusters, users: null };
  const after = { ...before, clusters: [...clusters, ownCluster], users: [ownUser], contexts };
  const expected = { ...after, "current-context": "admin@lab" };
  for (const indent of ["  ", "    ", "\t"]) {
    const text = await mergedText(JSON.stringify(before, null, indent));
    assert.equal(text, JSON.stringify(expected, null, indent));
  }
  assert.deepEqual(JSON.parse(await mergedText(JSON.stringify(before))), expected);
  assert.deepEqual(JSON.parse(await mergedText("{}")), addedKubeconfig);
});

Deno.test("mergeIntoFile() fills a file without content, and keys without a value", async () => {
  const keys = "apiVersion: v1\nkind: Config\nusers: # none\ncurrent-context:\n# end\nclusters:";
  for (
    const text of [
      "",
      "\n",
      "# none",
      "---",
      "---\n# none\n",
      "null\n",
      "---\n---\n",
      "\ufeff",
      keys,
    ]
  ) {
    const merged = await mergedText(text);
    assert.deepEqual(parse(merged.replace(/\n---\n$/, "")), addedKubeconfig, merged);
  }
});

Deno.test("mergeIntoFile() removes the keys of its entries that exclude its own", async () => {
  const { clusters, users } = parse(
    await mergedText(`clusters:
- name: lab
  cluster:
    server: https://10.0.0.9:6443
    certificate-authority: ca.crt
    insecure-skip-tls-verify: true
    disable-compression: yes
users:
- name: admin@lab
  user: { client-certificate: a.crt, client-key: a.key, token: t, exec: {}, as: 1:30 }
`),
  );
  assert.deepEqual(clusters[0].cluster, { ...ownCluster.cluster, "disable-compression": true });
  assert.deepEqual(users[0].user, { ...ownUser.user, as: "1:30" });
});

const bomb = Array.from({ length: 30 }, (_, n) => `a${n + 1}: &a${n + 1} [*a${n}, *a${n}]\n`);

const refused: readonly (readonly [text: string, cause: RegExp])[] = [
  ["users:\n\t- secret", /line 2 is indented with a tab/],
  ["kind: Config\nusers: 'secret", /line 2 is not valid YAML/],
  ["kind: Secret", /kind must be Config/],
  ["users: [{ name: secret }, { name: secret }]", /users has the same name twice/],
  [
    "clusters: [cluster: { insecure-skip-tls-verify: 'yes' }]",
    /clusters\[0\]\.cluster.* must be true or false/,
  ],
  ["users: *secret", /an alias/],
  ["a: &a [*a]", /an alias/],
  [`a0: &a0 x\n${bomb.join("")}`, /aliases repeat too much/],
  ["users:\n- name: admin@lab\n  user: &a {}\n- user: *a\n", /without changing other entries/],
  ["#".repeat(8 * 2 ** 20 + 1), /the limit is 8 MiB/],
  ["[".repeat(2 ** 20), /the limit is 64 levels/],
  ["- a\n".repeat(2 ** 17), /the limit is 300000 YAML tokens/],
];

Deno.test("mergeIntoFile() names the cause of a refusal, but no value", async () => {
  for (const [text, cause] of refused) {
    await assert.rejects(mergedText(text), (error) => {
      assert.ok(error instanceof UsageError);
      assert.match(error.message, cause);
      return !/secret/i.test(error.message);
    });
  }
});
