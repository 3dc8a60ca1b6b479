import { deepEqual } from "node:assert/strict";
import { parseDefinition } from "./parse_definition.ts";

const masters = "masters: [10.20.0.10]\n";

Deno.test("parseDefinition() gives the same value for each way to write a definition", () => {
  const texts = [
    `${masters}---\n`,
    `---\n# one\n---\n${masters}...\n---\n# two\n`,
    `# comment\r${masters.replace("\n", "\r")}`,
    `${masters}workers:\n  # - 10.20.0.20\nhooks:\nproxy: ~\ntrustedCAs: null\n`,
    `${masters}x-note: [anything]\n`,
    "masters:\n  - |\n    10.20.0.10\n",
  ];
  for (const text of texts) {
    const { value, problems } = parseDefinition(text, "x.yaml");
    deepEqual([value, problems], [{ masters: ["10.20.0.10"] }, []], text);
  }
  deepEqual(parseDefinition('{ "workers": null }', "x.json").value, {});
});

Deno.test("tidyDefinition() ends block text without a line break, except in kubeadm", () => {
  const text = "masters:\n- labels:\n  sshHostKey: >\n    ssh-ed25519\n    AAAA\n" +
    "kubeadm:\n  clusterConfiguration:\n    a: |\n      b\n    c:\n";
  deepEqual(parseDefinition(text, "x.yaml").value, {
    masters: [{ sshHostKey: "ssh-ed25519 AAAA" }],
    kubeadm: { clusterConfiguration: { a: "b\n", c: null } },
  });
});

Deno.test("tidyDefinition() keeps empty keys that may be a mistake, or that have a meaning", () => {
  const text =
    "masters:\nsshPort:\nmirrors: { etcdReleases: }\nhooks: { networkProvider: }\nother:";
  deepEqual(parseDefinition(text, "x.yaml").value, {
    ...{ masters: null, sshPort: null, other: null },
    ...{ mirrors: { etcdReleases: null }, hooks: { networkProvider: null } },
  });
});
