import assert from "node:assert/strict";
import { textProblems } from "../../tests/support/in_process/definition_problems.ts";

const masters = "masters: [10.20.0.10, 10.20.0.11, 10.20.0.12]\n";

function explain(text: string, file = "x.yaml"): string[] {
  return textProblems(text, undefined, file).filter(({ rule }) => rule !== "no-room-for-pods").map((
    { message, hint },
  ) => `${message} | ${hint}`);
}

/** A line of YAML, and a part of its only problem, as `message | hint`. */
const mistakes: readonly (readonly [line: string, expected: string])[] = [
  ["clusterName: l\u0430b", '| character 2 is the Cyrillic letter "\u0430" (U+0430)'],
  ["clusterName: my\u2013lab", '| character 3 is the special dash "\u2013" (U+2013)'],
  ["clusterName: lab\u200b", '| character 4 is the invisible character "\\u200b" (U+200B)'],
  ["clusterName: m\ufffdnchen", "| character 2 is not UTF-8"],
  ["\u0430udit: true", "| character 1 is the Cyrillic letter"],
  ['"audit ": true', "| remove the space at the end"],
  ['clusterName: " lab"', "| remove the space at the start"],
  ['workers: ["10.20.0.20\\t"]', "| remove the tab at the end"],
  ['packageManager: "apt "', "| remove the space at the end"],
  ["workers: [010.020.000.020]", "| remove the zeros at the start"],
  ["workers: [{ privateIP: 10.20.0.20, labels: { a: b c } }]", "| character 2, the space, is not"],
  [
    "workers: [{ privateIP: 10.20.0.20, labels: { a: } }]",
    'but it is empty | for an empty label, write ""',
  ],
  [
    "workers: [{ privateIP: 10.20.0.20, labels: { a: 1.10 } }]",
    'not 1.10 | put it in double quotes: "1.10"',
  ],
  ["masterLoadBalancerAddress: 10.20.0.9:6443/", '| remove the slash "/" at the end'],
  ["masterLoadBalancerAddress: api.example.com.", '| remove the dot "." at the end'],
  ["masterLoadBalancerAddress: k8s_api.example.com", '| names in certificates cannot contain "_"'],
  ["masterLoadBalancerAddress: fd00::9", 'brackets and quotes: "[fd00::9]"'],
  ["masterLoadBalancerAddress: [fd00::9]", '| put the address in quotes: "[fd00::9]"'],
  ["masterLoadBalancerAddress: [fd00::9]:6443", '| put the address in quotes: "[fd00::9]:6443"'],
  ["masterLoadBalancerAddress: fd00::", '| put the address in quotes: "fd00::"'],
  ["kubernetesVersion: 1.30", "must be a string, not 1.30 |"],
  ["kubernetesVersion: 1.37.2-1.1", '| write only the three numbers: "1.37.2"'],
  ["kubernetesVersion: stable", "| write its three numbers"],
  ["dnsDomain: a.b..c", '| character 4, the dot ".", is not allowed there'],
  ["masterFQDNs: [10.20.0.999]", "is not an IP address or a DNS name | undefined"],
  ["podNetworkCIDR: 10.32.0.0", "| add the prefix length"],
  ["audit: no", "| write false"],
  ["sshLoginUser:", "sshLoginUser must be a string, but it is empty |"],
  ["sshLoginKey: $HOME/.ssh/id_rsa", 'does not expand | write "~/.ssh/id_rsa"'],
  [
    "sshLoginKey: |\n  -----BEGIN RSA PRIVATE KEY-----\n  MIIE",
    '"PRIVATE KEY-----..." is not a file path | write the path',
  ],
  [
    "hooks:\n  postinstall: |\n    #!/bin/bash\n    true",
    "| write the path of a file, not its content",
  ],
  ["hooks: { postinstall: .\\hooks\\a.sh }", '| separate directories with "/"'],
  ["network: cilium", '| did you mean "podNetwork.provider" or "podNetworkCIDR"?'],
  ["addons: [metrics-server]", "its preset: hakube addons add x.yaml metrics-server"],
  ["addons: [metric-server]", "its preset: hakube addons add x.yaml metrics-server"],
  ["addons: [{ name: metrics-server }]", "its preset: hakube addons add x.yaml metrics-server"],
  ["addons: traefik, metallb", "addons add x.yaml traefik metallb --metallb-addresses FIRST-LAST"],
  ["addons: { flux: true, traefik: false, cert-manager: {} }", "add x.yaml flux cert-manager"],
  ["presets: [local-storage]", "| remove this key, and let hakube write its preset"],
  ["metrics_server_enabled: true", "hakube addons add x.yaml metrics-server"],
  ["addons: [ingress-nginx]", "and the presets metrics-server, local-storage,"],
  ["addons: [cilium]", "write podNetwork: { provider: cilium }"],
  ["addons: [./web.yaml]", "hakube addons add x.yaml NAME --manifest ./web.yaml"],
  ['addons: ["oci://r.example/web"]', "hakube addons add x.yaml NAME --chart SOURCE"],
  ["workers: 3", "| list the address of each machine"],
  ["worker_nodes: [10.20.0.20]", '| did you mean "workers"?'],
  ["podNetwork: cilium", "| write { provider: cilium }"],
  ["podNetwork: 10.244.0.0/16", '| did you mean "podNetworkCIDR"?'],
  ["networkProvider: cilium", '| move "networkProvider" into "hooks"'],
  ["labels: { a: b }", '| move "labels" into a node'],
  ["workers: [{ privateIP: 10.20.0.20, hostname: a }]", '| did you mean "nodeName"?'],
  ["defaults: { gpu: &gpu { sshPort: 22 } }", '| if it only holds anchors, name it "x-defaults"'],
  [
    "masterLoadBalancerAddress: 10.20.0.9\nloadBalancer: keepalived",
    "| write { type: keepalived }",
  ],
  [
    "hooks: { cloudProvider: aws }",
    "| write cloudProvider: external and cloudControllerManager: aws",
  ],
  [
    "kubeadm: { clusterConfiguration: { apiServer: { extraArgs: [{ name: v, value: 2.0 }] } } }",
    'not 2.0 | put it in double quotes: "2.0"',
  ],
];

Deno.test("checkDefinition() names the cause of a refusal, in the words of the YAML file", () => {
  const wrong = mistakes.flatMap(([line, expected]) => {
    const problems = explain(`${masters}${line}\n`);
    return problems.length === 1 && problems[0]?.includes(expected) ? [] : [[line, ...problems]];
  });
  assert.deepEqual(wrong, []);
  assert.match(explain("masters:\n- fd00::\n").join(), /put the address in quotes: "fd00::"/);
});

Deno.test("checkDefinition() knows a definition by other words for its masters", () => {
  for (const key of ["controlPlane", "control_plane", "controllers", "masterNodes"]) {
    assert.match(explain(`${key}: [10.20.0.10]\n`).join("\n"), /\| did you mean "masters"\?/, key);
  }
  assert.match(explain("version: 3\nvolumes: {}\n").join(), /not a cluster definition/);
});

Deno.test("checkDefinition() shows JSON in the hints for a JSON file", () => {
  const text = '{ "masters": ["10.20.0.10"], "loadBalancer": "local", "etcdVersion": 3.60 }';
  assert.match(explain(text, "x.json").join("\n"), /write \{ "type": "local" \}$[^]*not 3\.60 /m);
});

Deno.test("checkDefinition() reports JSON5 and YAML in a JSON file as one problem", () => {
  for (const text of ["{\n  clusterName: 'a',\n  masters: ['10.20.0.10'],\n}", `${masters}a: b`]) {
    assert.deepEqual(explain(text, "x.json"), [
      "this is valid YAML, but JSON needs double quotes around keys and strings | " +
      "give the file a name that ends with .yaml",
    ]);
  }
});

Deno.test("checkDefinition() accepts a definition with more warnings than it shows", () => {
  const workers = Array.from(
    { length: 120 },
    (_, index) => `- { privateIP: 10.20.1.${index + 1}, sshLoginKey: $HOME/key }\n`,
  );
  const severities = (more: string) => [
    ...new Set(
      textProblems(`${masters}workers:\n${workers.join("")}${more}`, undefined, "x.yaml")
        .map(({ severity }) => severity),
    ),
  ];
  assert.deepEqual(severities(""), ["warning"]);
  assert.deepEqual(severities("ignorePreflight: [nothing]"), ["error"]);
});

Deno.test("checkDefinition() names the marks of Markdown around a copied definition", () => {
  for (const file of ["x.json", "x.yaml"]) {
    assert.deepEqual(explain("```\n{}\n```\n", file), [
      "this line is Markdown | remove both lines with ```",
    ]);
  }
});

Deno.test("checkDefinition() explains a chart by name, and moves no key into another section", () => {
  const hints = (line: string) =>
    explain(`${masters}${line}\n`).filter((problem) => problem.startsWith("unknown key"));
  const byName = hints(
    'addons: [{ name: a, chart: { repo: "https://c.example", name: b, version: 1.2.3 } }]',
  );
  assert.match(
    `${byName}`,
    /chart: \{ repository: "https:\/\/c.example", name: b, version: "1.2.3" \}/,
  );
  const others = [
    "addons: [{ name: a, chart: ./a, version: 1.2.3 }]",
    "workers: [{ privateIP: 10.20.0.20, version: 1.36.8 }]",
    'mirrors: { etcdReleases: { url: "https://a", version: 3.6.1 } }',
  ];
  for (const line of others) assert.match(`${hints(line)}`, /^unknown key "version"(?!.*podNet)/);
});
