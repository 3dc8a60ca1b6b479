import assert from "node:assert/strict";
import { repositoryFiles } from "../repository_files.ts";
import { strayPins } from "./stray_pins.ts";

const sum = "0123456789abcdef".repeat(4);

const kinds = (path: string, text: string): string =>
  strayPins([{ path, text }]).map(({ message }) => message.split(" ")[2]).join();

Deno.test("the program has no pin outside the catalog", async () => {
  const found = strayPins(await repositoryFiles());
  assert.deepEqual(found.map(({ path, line, message }) => `${path}:${line}: ${message}`), []);
});

Deno.test("strayPins() finds each kind of pin in a module", () => {
  const expressions = {
    [`"${sum}"`]: "checksum",
    [`"${sum.slice(0, 40).toUpperCase()}"`]: "checksum",
    '"https://get.helm.sh"': "URL",
    "`https://github.com/a/b/releases/download/v${version}/b.tgz`": "URL",
    '"run curl https://get.helm.sh/install"': "URL",
    '"oci://charts.acme.org/web"': "URL",
    '"quay.io/metallb/speaker"': "image",
    "`registry.k8s.io/${name}:v${tag}`": "image",
    '"images.acme.org:5000/team/web:latest"': "image",
    '"busybox:1.37"': "image",
    '{ version: "3.22.0" }': "version",
    '"tool-v1.2.3.tgz"': "version",
  };
  for (const [expression, kind] of Object.entries(expressions)) {
    const text = `const value = ${expression};`;
    assert.equal(kinds("src/spec/new.ts", text), kind, text);
    assert.equal(kinds("src/spec/new_test.ts", text) + kinds("src/catalog/helm.ts", text), "");
  }
});

Deno.test("strayPins() finds each kind of pin in a script", () => {
  const lines = {
    [`sha256sum --check <<<"${sum}  file" # Never changes.`]: "checksum",
    'download "https://dl.k8s.io/release/$version/kubectl" kubectl': "URL",
    "ctr images pull docker.io/library/alpine": "image",
    "kubectl run test --image=busybox": "image",
    "  - image: nginx": "image",
    "readonly crictl=1.34.0": "version",
  };
  for (const [line, kind] of Object.entries(lines)) {
    assert.equal(kinds("templates/lib/steps/new.sh", line), kind, line);
    assert.equal(kinds("templates/lib/steps/new.sh", `# ${line}`), "", line);
  }
});

Deno.test("strayPins() accepts comments, examples, limits, labels and addresses", () => {
  const text = `// See https://github.com/a/b/issues/1, fixed in 1.2.3.
    const minKernel = "4.19.0";
    const isNew = compareVersions(version, "1.35.0") > 0 || writer === "0.2.0";
    const key = { example: "${sum}", hint: "write a version such as 1.2.3" };
    const others = ["https://mirror.example/a", "10.32.0.0/12", "kubernetes.io/role:NoSchedule"];
    const server = \`https://\${host}:6443\`;`;
  assert.equal(kinds("src/spec/new.ts", text), "");
});
