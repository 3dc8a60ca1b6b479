// needs: go, kubeadm
import assert from "node:assert/strict";
import { join } from "node:path";
import { stringify } from "yaml";
import { isSameSetting } from "../../../src/assets/compare_setting.ts";
import { kubeadmDocuments } from "../../../src/definition/checks/check_kubeadm.ts";
import { fieldTypes } from "../../../src/definition/checks/kubeadm_fields.ts";
import { isObject } from "../../../src/json.ts";
import { brokenRules } from "../../support/in_process/definition_problems.ts";
import { outputOf } from "../../support/run_program.ts";
import { runLabProgram } from "../../support/lab_program.ts";

/** Compares hakube's list of kubeadm's fields with the Kubernetes of the lab. */

/** The Go files with the types of the documents, by module. */
const sources: readonly (readonly [module: string, path: string])[] = [
  ["k8s.io/kubernetes", "cmd/kubeadm/app/apis/kubeadm/v1beta4/types.go"],
  ["k8s.io/kubelet", "config/v1beta1/types.go"],
  ["k8s.io/kube-proxy", "config/v1alpha1/types.go"],
  ["k8s.io/component-base", "config/v1alpha1/types.go"],
  ["k8s.io/component-base", "logs/api/v1/types.go"],
  ["k8s.io/component-base", "tracing/api/v1/types.go"],
];

/** Types that have their own JSON format, or come from other files. */
const scalarTypes: Readonly<Record<string, string>> = {
  int32: "int",
  int64: "int",
  uint32: "int",
  float32: "number",
  float64: "number",
  Duration: "duration",
  EnvVarSource: "any",
  HostPathType: "string",
  PullPolicy: "string",
  QuantityValue: "quantity",
  ResourceList: "{}quantity",
  TimeOrMetaDuration: "any",
};

/** The fields of each struct, and what each other type stands for, as written in Go. */
interface GoTypes {
  readonly structs: Map<string, Map<string, string>>;
  readonly aliases: Map<string, string>;
}

async function readGoTypes(): Promise<GoTypes> {
  const { stdout } = await runLabProgram("kubeadm", ["version", "--output=short"]);
  const version = stdout.trim();
  const types: GoTypes = { structs: new Map(), aliases: new Map() };
  for (const [module, path] of sources) {
    const moduleVersion = module === "k8s.io/kubernetes" ? version : version.replace(/^v1/, "v0");
    const found = JSON.parse(
      await outputOf(["go", "mod", "download", "-json", `${module}@${moduleVersion}`]),
    );
    readGoFile(await Deno.readTextFile(join(found.Dir, path)), types);
  }
  return types;
}

function readGoFile(text: string, { structs, aliases }: GoTypes): void {
  for (
    const [, name = "", type = "", body] of text.matchAll(/^type (\w+) (.+?)(?: \{\n(.*?)^\})?$/gms)
  ) {
    if (type !== "struct") {
      aliases.set(name, type);
      continue;
    }
    const lines = [...(body ?? "").matchAll(/^\t(\S+)(?: +(\S+))? +`json:"([^",]*)/gm)];
    // An embedded type has no name.
    structs.set(
      name,
      new Map(lines.map(([, field = "", type = field, key = ""]) => [key || `...${field}`, type])),
    );
  }
}

/** Converts a Go type to the words of `kubeadm_fields.ts`. */
function convert(type: string, types: GoTypes): string {
  const plain = type.replace(/^\*/, "");
  if (plain.startsWith("[]")) return `[]${convert(plain.slice(2), types)}`;
  if (plain.startsWith("map[string]")) return `{}${convert(plain.slice(11), types)}`;
  const name = plain.split(".").at(-1) ?? "";
  const alias = types.aliases.get(name);
  return scalarTypes[name] ?? (alias === undefined ? name : convert(alias, types));
}

/** All fields of a struct, including those of embedded types. */
function fieldsOf(struct: string, types: GoTypes): [field: string, type: string][] {
  return [...types.structs.get(struct) ?? []].flatMap(([field, type]) => {
    if (!field.startsWith("...")) return [[field, convert(type, types)]];
    if (type === "corev1.EnvVar") return [["name", "string"], ["value", "string"]];
    return fieldsOf(type.split(".").at(-1) ?? "", types);
  });
}

/** The document without the structs that hakube controls as a whole. */
const controlled = /\b(?:Etcd|Discovery|JoinControlPlane|APIEndpoint|BootstrapToken)$/;

Deno.test("hakube knows all fields of kubeadm's documents, and their types", async () => {
  const types = await readGoTypes();
  const pending = kubeadmDocuments.map((name) => name.charAt(0).toUpperCase() + name.slice(1));
  const checked = new Set<string>();
  const differences: string[] = [];
  for (let name; (name = pending.pop()) !== undefined;) {
    if (checked.has(name)) continue;
    checked.add(name);
    for (const [field, type] of fieldsOf(name, types)) {
      if (controlled.test(type) || field === "certificateKey" || field === "-") continue;
      const known = fieldTypes(name)?.get(field);
      if (known !== type) differences.push(`${name}.${field}: ${type}, not ${known}`);
      const inner = type.replace(/^(?:\[\]|\{\})+/, "");
      if (types.structs.has(inner)) pending.push(inner);
    }
  }
  assert.deepEqual(differences, []);
  assert.ok(checked.size > 25, [...checked].join());
});

/** Each field that is not a struct, and whether Go can tell its zero from no value. */
function leavesOf(
  name: string,
  struct: string,
  types: GoTypes,
): [name: string, keepsZero: boolean][] {
  return [...types.structs.get(struct) ?? []].flatMap(([field, type]): [string, boolean][] => {
    const inner = convert(type, types);
    const path = field.startsWith("...") ? name : `${name}.${field}`;
    if (types.structs.has(inner)) return leavesOf(path, inner, types);
    return [[path, type.startsWith("*") || inner.startsWith("{}")]];
  });
}

Deno.test("hakube knows in which fields a zero differs from no value", async () => {
  const types = await readGoTypes();
  const leaves = [
    ...leavesOf("kubelet", "KubeletConfiguration", types),
    ...leavesOf("kubeProxy", "KubeProxyConfiguration", types),
  ];
  assert.deepEqual(
    leaves.filter(([name, keepsZero]) => isSameSetting(name, 0, null) === keepsZero),
    [],
  );
  assert.ok(leaves.length > 150, `${leaves.length}`);
});

const kubelet = (kubeletConfiguration: unknown) => ({ kubeletConfiguration });
const cluster = (clusterConfiguration: unknown) => ({ clusterConfiguration });

/** Settings that people have written, and whether kubeadm accepts them. */
const written:
  readonly (readonly [isValid: boolean, kubeadm: Readonly<Record<string, unknown>>])[] = [
    [false, kubelet({ nodeStatusUpdateFrequency: "10" })],
    [false, kubelet({ maxPods: "200" })],
    [false, kubelet({ evictionHards: { "memory.available": "5%" } })],
    [false, kubelet({ evictionHard: { "memory.available": 5 } })],
    [false, kubelet({ reservedMemory: [{ numaNode: 0, limits: { memory: "1 GB" } }] })],
    [false, cluster({ controllerManger: { extraArgs: [] } })],
    [false, cluster({ apiServer: { timeoutForControlPlane: "8m0s" } })],
    [false, cluster({ dns: { type: "CoreDNS" } })],
    [false, cluster({ apiServer: { extraArgs: { profiling: "false" } } })],
    [true, kubelet({ syncFrequency: "1h30.5m", logging: { flushFrequency: 5000000000 } })],
    [true, kubelet({ evictionHard: { "memory.available": "5%" }, maxPods: null })],
    [true, kubelet({ reservedMemory: [{ numaNode: 0, limits: { memory: "1.5Gi", cpu: 1 } }] })],
    [true, cluster({ imageRepository: "registry.example.com/google_containers" })],
    [true, cluster({ proxy: { disabled: true } })],
    [
      true,
      cluster({
        apiServer: {
          extraArgs: [
            { name: "oidc-issuer-url", value: "https://id.example/realms/x" },
            { name: "oidc-client-id", value: "kubernetes" },
            { name: "service-account-issuer", value: "https://a" },
            { name: "service-account-issuer", value: "https://b" },
          ],
        },
      }),
    ],
    [true, { initConfiguration: { patches: { directory: "/etc/kubernetes/patches" } } }],
    [true, { initConfiguration: { skipPhases: ["addon/kube-proxy"] } }],
  ];

const apiVersions: Readonly<Record<string, string>> = {
  kubeletConfiguration: "kubelet.config.k8s.io/v1beta1",
  kubeProxyConfiguration: "kubeproxy.config.k8s.io/v1alpha1",
};

Deno.test("hakube accepts the same settings as kubeadm config validate", async (t) => {
  const file = await Deno.makeTempFile({ suffix: ".yaml" });
  for (const [isValid, kubeadm] of written) {
    await t.step(JSON.stringify(kubeadm), async () => {
      const documents = Object.entries({ clusterConfiguration: {}, ...kubeadm }).map((
        [name, document],
      ) => ({
        apiVersion: apiVersions[name] ?? "kubeadm.k8s.io/v1beta4",
        kind: name.charAt(0).toUpperCase() + name.slice(1),
        ...(isObject(document) ? document : {}),
      }));
      await Deno.writeTextFile(
        file,
        documents.map((document) => stringify(document)).join("---\n"),
      );
      const { code, stderr } = await runLabProgram("kubeadm", [
        "config",
        "validate",
        "--config",
        file,
      ]);
      assert.equal(code === 0, isValid, stderr);
      // hakube's pod networks need kube-proxy.
      const network = { hooks: { networkProvider: "none" }, podNetworkMTU: undefined };
      const errors = brokenRules({ kubeadm, ...network })
        .filter((rule) => !/^warning:(harmful|unchecked)-setting/.test(rule));
      assert.equal(errors.length === 0, isValid, errors.join());
    });
  }
  await Deno.remove(file);
});
