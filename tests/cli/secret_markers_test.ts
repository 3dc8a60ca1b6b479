import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { fileReferences, pathsOfKind } from "../../src/definition/file_references.ts";
import { secretFile } from "../support/in_process/provocation.ts";
import { SimulatedCluster } from "../support/fakes/simulated_cluster.ts";

/**
 * Each secret file has a marker, and the nodes print every secret that they get. `secrets_told_test.ts` does the same
 * for passwords and process lists with a real SSH server, and `addon_charts_test.ts` with a failed Helm upgrade.
 */

const marker = (name: string) => `${name}<&"MARKER\\1>`;

const secrets = {
  "./mirror.login": `user:${marker("mirror")}\n`,
  "./s3.login": `key:${marker("s3")}\n`,
  "./cloud.conf": `[Global]\npassword = ${marker("cloud")}\n`,
  "./values.yaml": `auth:\n  password: '${marker("values")}'\n`,
  "./objects.yaml": `{ apiVersion: v1, kind: Secret, metadata: { name: a }, stringData: { a: '${
    marker("objects")
  }' } }\n`,
  "./host.key": `${marker("host")}\n`,
  "./login": `${marker("login-key")}\n`,
};

const keys = {
  sshLoginKey: "./login",
  mirrors: {
    kubernetesPackages: { url: "https://mirror.example/k8s", credentialsFile: "./mirror.login" },
  },
  snapshots: {
    recipient: "age1090zxhmgct6vny3d433sltn77qq2e25ksph54dwatk5tlpu9epsqwhkf2g",
    s3: { url: "https://s3.example/backups", credentialsFile: "./s3.login" },
  },
  hooks: { cloudProvider: "external", cloudProviderConfig: "./cloud.conf" },
  autoscaling: undefined,
  host: { files: { "/etc/app/key": { secretFile: "./host.key" } } },
  addons: [
    {
      name: "shop",
      chart: { url: "https://charts.example/shop.tgz", sha256: "a".repeat(64) },
      secretFile: "./values.yaml",
    },
    {
      name: "web",
      manifest: [{ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" } }],
      secretFile: "./objects.yaml",
    },
  ],
};

/** A text as programs print it: plain, in base64, and in the JSON of JavaScript and of Go. */
function forms(text: string): string[] {
  const json = JSON.stringify(text).slice(1, -1);
  const ofGo = json.replaceAll(/[<&>]/g, (sign) => `\\u00${sign.charCodeAt(0).toString(16)}`);
  return [text, Buffer.from(text).toString("base64"), json, ofGo];
}

Deno.test("no output, log, report or file in Git has a secret, in any form", async () => {
  const cluster = await SimulatedCluster.install(undefined, {
    hooks: { cloudProvider: "external" },
  });
  for (const [path, text] of Object.entries(secrets)) {
    secretFile(cluster.files, path.replace(".", "/site"), text);
  }
  await cluster.edit(keys);
  const markers = Object.values(secrets).flatMap((text) => text.match(/[\w-]+<.*?>/) ?? []);
  // A program on a node can quote the value that it was given, without the rest of the file.
  cluster.output = (bundle) => {
    const sent = [...bundle].filter(([path]) => path.startsWith("secrets/")).map(([, text]) =>
      text
    );
    const values = markers.filter((one) => sent.join().includes(one));
    return [...sent, ...values.flatMap(forms)].map((text) => `${text}\n`).join("");
  };
  const seen: string[] = [];
  const lines = [
    "validate",
    "render",
    "show",
    "diff --verbose",
    "inspect --html /site/page.html",
    "inspect --json",
    "images",
  ];
  for (const line of [...lines, "apply --yes --verbose", "install --yes --json", "status --json"]) {
    cluster.failing = line.startsWith("install") ? "m0 addons" : undefined;
    const { stdout, stderr } = await cluster.hakube(...line.split(" "));
    seen.push(stdout + stderr);
    if (line.startsWith("apply")) assert.ok(cluster.runs.includes("m0 addons"), stderr);
  }
  const listed = pathsOfKind(fileReferences(keys), "secret", "login-key");
  assert.deepEqual(listed.sort(), Object.keys(secrets).sort());

  const isSecret = (path: string) =>
    /^\/site\/(assets\/(pki|backup)|snapshots)\//.test(path) || `.${path.slice(5)}` in secrets;
  const texts = [...cluster.files.files].map(([path, { bytes }]) =>
    [path, Buffer.from(bytes).toString()] as const
  );
  const keyLines = texts.filter(([path, text]) => isSecret(path) && text.includes("PRIVATE KEY"))
    .map(([, text]) => text.split("\n").at(-4) ?? "").filter((line) => line.length > 60);
  assert.ok(keyLines.length > 5);
  assert.match(texts.find(([path]) => path.endsWith("logs/m0.log"))?.[1] ?? "", /\[secret\]/);
  const places = [...seen.entries(), ...texts.filter(([path]) => !isSecret(path))];
  for (const [place, text] of places) {
    const found = ["MARKER", ...[...markers, ...keyLines].flatMap(forms)].find((one) =>
      text.includes(one)
    );
    assert.equal(
      found,
      undefined,
      `${place}: ${text.split("\n").find((line) => line.includes(`${found}`))}`,
    );
  }
});
