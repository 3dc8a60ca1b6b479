import assert from "node:assert/strict";
import { runInit, textOf } from "../../support/in_process/run_init.ts";
import { fc } from "../../support/property/fast_check.ts";
import { fuzz } from "../../support/property/fuzz.ts";
import { anyText, mutated } from "./mutations.ts";
import { assertPrintable, readSafely } from "./reading.ts";

/** Runs `init`, which must import the text or refuse it. @returns all that it says and writes, if it succeeds */
async function init(option: string, stdin: string): Promise<string | undefined> {
  const args = [option, "-", "--no-schema", "--allow-two-masters"];
  const result = await readSafely(() => runInit(args, {}, { stdin }));
  assert.ok(result !== undefined);
  const { code, stderr, added, files } = result;
  assert.ok([0, 2, 3].includes(code), stderr);
  assertPrintable(stderr);
  assert.deepEqual(added, code === 0 ? [".gitignore", "cluster.json"] : []);
  return code === 0 ? stderr + await textOf(files) : undefined;
}

const address = fc.tuple(
  fc.constantFrom("10.0.0.", "10.0.1.", "203.0.113."),
  fc.integer({ min: 1, max: 254 }),
)
  .map(([network, host]) => `${network}${host}`);
const anyValue = fc.oneof(
  address,
  fc.jsonValue({ maxDepth: 2 }),
  fc.constantFrom(
    "yes",
    true,
    "fd00::1",
    "10.9.0.0/16",
    "{{ ip }}",
    "{{ a.b }}x",
    "a=b:NoSchedule",
    "\x1b[2J",
  ),
  fc.dictionary(
    fc.constantFrom("address", "port", "toString", "__ansible_unsafe"),
    fc.oneof(address, fc.jsonValue({ maxDepth: 1 })),
  ),
);

function toOutputs(values: Readonly<Record<string, unknown>>): string {
  return JSON.stringify(
    Object.fromEntries(Object.entries(values).map(([name, value]) => [name, { value }])),
  );
}

function toInventory(master: object, worker: object, groups: object = {}): string {
  return JSON.stringify({
    _meta: { hostvars: { m: { ip: "10.3.0.1", ...master }, w: { ip: "10.3.0.2", ...worker } } },
    kube_control_plane: { hosts: ["m"] },
    kube_node: { hosts: ["w"] },
    ...groups,
  });
}

Deno.test("init imports or refuses any text", async () => {
  const outputs = toOutputs({
    masters: ["10.0.0.1"],
    workers: { w: { ip: "10.0.0.2" } },
    lb: "a.example",
  });
  const inventory = toInventory({ ansible_user: "{{ a }}", a: "ops" }, { node_labels: { a: "b" } });
  await fuzz(
    fc.property(fc.oneof(anyText, mutated([outputs, inventory])), async (text) => {
      await init("--terraform", text);
      await init("--inventory", text);
    }),
    0.5,
  );
});

const outputName = fc.array(
  fc.constantFrom(
    ..."master workers node lb vip ips private public gpu prod 1 2 name gateway".split(" "),
  ),
  { minLength: 1, maxLength: 3 },
).map((words) => words.join("_"));

/** A warning shows five addresses of an output, so each has at most four. */
const machines = [1, 2].reduce<fc.Arbitrary<unknown>>(
  (inner) =>
    fc.oneof(
      address,
      fc.array(inner, { maxLength: 2 }),
      fc.dictionary(outputName, inner, { maxKeys: 2 }),
    ),
  fc.oneof({ weight: 9, arbitrary: address }, {
    weight: 1,
    arbitrary: fc.constantFrom("", null, 1),
  }),
);

Deno.test("init --terraform uses or names each address", async () => {
  await fuzz(
    fc.property(fc.dictionary(outputName, machines, { maxKeys: 4 }), async (values) => {
      const text = toOutputs({ masters: "10.0.2.1", ...values });
      const said = await init("--terraform", text);
      if (said === undefined) return;
      const named = new Set(said.match(/\d+(?:\.\d+){3}/g));
      for (const found of text.match(/\d+(?:\.\d+){3}/g) ?? []) {
        assert.ok(named.has(found), `${found} is not in\n${said}`);
      }
    }),
  );
});

Deno.test("init --terraform imports or refuses any definition", async () => {
  const node = fc.oneof(
    anyValue,
    fc.dictionary(fc.constantFrom("nodeName", "privateIP", "publicIP"), anyValue),
  );
  const keys =
    "masters workers masterLoadBalancerAddress loadBalancer hooks podNetworkCIDR serviceCIDR clusterName";
  const changes = fc.dictionary(
    fc.constantFrom(...keys.split(" ")),
    fc.oneof(anyValue, fc.array(node, { maxLength: 2 })),
    { maxKeys: 2 },
  );
  await fuzz(fc.property(changes, async (changed) => {
    await init(
      "--terraform",
      toOutputs({ cluster_definition: { masters: ["10.0.0.1"], ...changed } }),
    );
  }));
});

const variableName = fc.constantFrom(
  ...`
  ip ip6 access_ip ansible_host ansible_user ansible_port node_labels node_taints cluster_name dns_domain kube_version
  kube_pods_subnet kube_service_addresses ipv6_stack ipv4_stack kube_vip_address kube_vip_enabled kube_vip_controlplane_enabled
  loadbalancer_apiserver apiserver_loadbalancer_domain_name supplementary_addresses_in_ssl_keys http_proxy no_proxy
  kube_network_plugin kube_override_hostname kube_network_node_prefix metallb_enabled a
`.trim().split(/\s+/),
);

Deno.test("init --inventory imports or refuses any variables and groups", async () => {
  const variables = fc.dictionary(variableName, anyValue, { maxKeys: 6 });
  const members = fc.oneof(anyValue, fc.subarray(["m", "w", "etcd", "bastion", "__proto__"]));
  const groups = fc.dictionary(
    fc.constantFrom("etcd", "bastion", "k8s_cluster"),
    fc.dictionary(fc.constantFrom("hosts", "children"), members),
  );
  await fuzz(
    fc.property(variables, variables, groups, async (master, worker, more) => {
      await init("--inventory", toInventory(master, worker, more));
    }),
  );
});
