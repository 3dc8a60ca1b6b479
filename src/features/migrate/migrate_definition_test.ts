import { deepEqual, equal, match, ok, throws } from "node:assert/strict";
import { parse, stripComments } from "jsonc-parser";
import { definitionDeps } from "../../../tests/support/samples/definition_deps.ts";
import { textProblems } from "../../../tests/support/in_process/definition_problems.ts";
import { oldDefinitions } from "../../../tests/support/samples/old_definitions.ts";
import { validDefinition } from "../../../tests/support/fakes/valid_definition.ts";
import { fc } from "../../../tests/support/property/fast_check.ts";
import { DefinitionError } from "../../errors.ts";
import { migrateDefinition, type Migration } from "./migrate_definition.ts";

const deps = definitionDeps();
const bundledHooks = { ...deps.bundledHooks, networkProvider: ["calico", "flannel", "weave"] };

function migrate(text: string): Migration {
  return migrateDefinition(text, "old.json", { ...deps, bundledHooks });
}

/** Returns the description of the change to a setting, or undefined if there is none. */
function changeAt(definition: unknown, subject: string): string | undefined {
  const { changes } = migrate(JSON.stringify(definition));
  return changes.find((change) => change.subject === subject)?.what;
}

Deno.test("migrateDefinition() converts the example of the old README, including comments", () => {
  const { text, changes } = migrate(oldDefinitions.readme);
  deepEqual(changes.map(({ kind, subject }) => `${kind} ${subject}`), [
    "note the cluster",
    "changed kubernetesVersion",
    "changed hooks.cloudProvider",
    "changed hooks.networkProvider",
    "changed etcdVersion",
    "changed hooks.preinstall",
    "changed dockerVersion",
    "changed etcdCACertExpiry",
    "changed comments",
  ]);
  const old = oldDefinitions.readme;
  const expected = old.replace("# Name", "// Name").replace("# Names", "// Names")
    .replace(/ *# \(Optional\) Which docker\.\n.*\n/, "")
    .replace("# (Optional)", "// (Optional)").replace('"1.11.2"', '"1.37.2"')
    .replace(/ *"etcdVersion".*\n/, "").replace(/ *# Twenty years\.\n.*\n/, "")
    .replace("# As EC2", "// As EC2")
    .replace("aws.sh.j2", "aws").replace("# aws,", "// aws,")
    .replace('"weave"', '"flannel"')
    .replace(
      '"cloudProvider": "aws",',
      '"cloudProvider": "external",\n        "cloudControllerManager": "aws",',
    );
  equal(text, expected);
});

Deno.test("migrateDefinition() keeps placeholders, which the checks then report", () => {
  const { text } = migrate(oldDefinitions.aws);
  deepEqual(textProblems(text).map(({ rule, path }) => `${rule} ${path}`), [
    "placeholder /masterFQDNs/0",
    "placeholder /masterLoadBalancerAddress",
    ...[0, 1, 2].map((index) => `placeholder /masters/${index}/publicIP`),
    "placeholder /workers/0/publicIP",
  ]);
});

Deno.test("migrateDefinition() does not change an up-to-date definition", () => {
  for (const [name, text] of Object.entries(oldDefinitions)) {
    const once = migrate(text).text;
    equal(migrate(once).text, once, name);
    ok(migrate(once).changes.every(({ kind }) => kind === "note"), name);
    if (name.startsWith("vagrant")) equal(once, text, name);
  }
  const current = validDefinition({ dockerVersion: undefined });
  const text = `\ufeff${JSON.stringify(current, null, 3)}\r\n`;
  // hakube-installer had no hook of the kind that "aws.sh" has here.
  deepEqual(migrate(text), { text, changes: [] });
});

Deno.test("migrateDefinition() reports the new default network if none is set", () => {
  const { changes } = migrate(oldDefinitions.vagrant);
  deepEqual(changes.map(({ kind, what }) => [kind, what]), [
    ["note", 'not changed, but the default networkProvider is "flannel" now'],
  ]);
  deepEqual(migrate(oldDefinitions["vagrant-calico"]).changes, []);
});

const versions: readonly (readonly [object, string, string | undefined])[] = [
  [{ kubernetesVersion: "1.9.2" }, "kubernetesVersion", 'changed from "1.9.2" to "1.37.2"'],
  [{ kubernetesVersion: "v1.12.1" }, "kubernetesVersion", 'changed from "v1.12.1" to "1.37.2"'],
  [{ kubernetesVersion: "1.34.1" }, "kubernetesVersion", undefined],
  [{ kubernetesVersion: "1.99.0" }, "kubernetesVersion", undefined],
  [{ kubernetesVersion: 1.12 }, "kubernetesVersion", undefined],
  [{ etcdVersion: "3.1.11" }, "etcdVersion", "removed"],
  [{ etcdVersion: "3.5.33" }, "etcdVersion", undefined],
  [{ etcdCACertExpiry: "175201h" }, "etcdCACertExpiry", undefined],
];

const hooks: readonly (readonly [object, string, string | undefined])[] = [
  [{ preinstall: "aws.sh.j2" }, "hooks.preinstall", 'changed from "aws.sh.j2" to "aws"'],
  [{ preinstall: "aws" }, "hooks.preinstall", undefined],
  [{ preinstall: "site.sh.j2" }, "hooks.preinstall", 'changed from "site.sh.j2" to "./site.sh"'],
  [{ preinstall: "./site.sh" }, "hooks.preinstall", undefined],
  [
    { networkProvider: "calico.sh.j2" },
    "hooks.networkProvider",
    'changed from "calico.sh.j2" to "calico"',
  ],
  [{ networkProvider: "flanel" }, "hooks.networkProvider", undefined],
  [
    { networkProvider: "weave" },
    "hooks.networkProvider",
    'changed from "weave" to "flannel"',
  ],
  [
    { networkProvider: "weave.sh.j2" },
    "hooks.networkProvider",
    'changed from "weave.sh.j2" to "flannel"',
  ],
  [{ cloudProvider: "azure" }, "hooks.cloudProvider", 'changed from "azure" to "external"'],
  [{ cloudProvider: "mycloud" }, "hooks.cloudProvider", undefined],
  [
    { cloudProvider: "aws", cloudControllerManager: "./mine.sh" },
    "hooks.cloudProvider",
    'changed from "aws" to "external"',
  ],
  [
    { cloudProviderConfig: "azure.json" },
    "hooks.cloudProviderConfig",
    'changed from "azure.json" to "./azure.json"',
  ],
];

Deno.test("migrateDefinition() changes only outdated settings", () => {
  for (const [definition, subject, what] of versions) {
    equal(changeAt(definition, subject), what, JSON.stringify(definition));
  }
  for (const [given, subject, what] of hooks) {
    equal(changeAt({ hooks: given }, subject), what, JSON.stringify(given));
  }
});

Deno.test("migrateDefinition() sets a cloud-controller-manager that is null", () => {
  const { text } = migrate('{"hooks": {"cloudProvider": "aws", "cloudControllerManager": null}}');
  equal(
    text,
    '{"kubernetesVersion": "1.37.2", "hooks": {"cloudProvider": "external", "cloudControllerManager": "aws"}}',
  );
});

Deno.test("migrateDefinition() removes nulls, also neighboring ones at the end", () => {
  const text = '{\n  "masters": [{ "nodeName": "a", "publicIP": null, "sshLoginKey": null }],\n' +
    '  "sshLoginKey": null,\n  "workers": null\n}';
  const { text: migrated, changes } = migrate(text);
  deepEqual(parse(stripComments(migrated)), {
    kubernetesVersion: "1.37.2",
    masters: [{ nodeName: "a" }],
  });
  ok(changes.some(({ subject }) => subject === "masters[0].publicIP"));
});

Deno.test("migrateDefinition() rejects invalid JSON with line numbers", () => {
  throws(() => migrate('{\n  # a\n  "masters" []\n}'), (error) => {
    ok(error instanceof DefinitionError);
    match(error.problems[0]?.message ?? "", /expected ":", found "\["/);
    equal(error.problems[0]?.line, 3);
    return true;
  });
  throws(() => migrate('{"a": 1, "a": 2}'), DefinitionError);
  equal(migrate("[]").text, "[]");
});

const oldTexts = fc.constantFrom(
  "1.9.2",
  "3.1.1",
  "175200h",
  "aws",
  "aws.sh.j2",
  "x.sh.j2",
  "weave",
  "c.conf",
);
const otherValues = fc.oneof(fc.boolean(), fc.nat(), fc.string(), fc.array(fc.constant(null)));
const oldValues = fc.oneof(oldTexts, fc.constant(null), otherValues);
const clusterKeys = ["masterFQDN", "masterFQDNs", "kubernetesVersion", "etcdVersion", "workers"]
  .concat(["dockerVersion", "etcdCACertExpiry", "sshLoginKey", "masters", "other"]);
const hookKeys = ["preinstall", "cloudProvider", "cloudControllerManager", "cloudProviderConfig"]
  .concat("networkProvider", "other");

function objectOf(keys: readonly string[]): fc.Arbitrary<Record<string, unknown>> {
  return fc.dictionary(fc.constantFrom(...keys), oldValues, { noNullPrototype: true });
}

const definitions = fc.record({
  cluster: objectOf(clusterKeys),
  hooks: objectOf(hookKeys),
  indent: fc.constantFrom(undefined, 1, "\t"),
});

Deno.test("migrateDefinition() is idempotent and returns JSON", async () => {
  await fc.assert(
    fc.property(definitions, ({ cluster, hooks, indent }) => {
      const { text } = migrate(JSON.stringify({ ...cluster, hooks }, null, indent));
      equal(migrate(text).text, text);
      ok(migrate(text).changes.every(({ kind }) => kind === "note"), text);
    }),
    { numRuns: 500 },
  );
});
