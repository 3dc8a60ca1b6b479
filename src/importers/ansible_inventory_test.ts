import assert from "node:assert/strict";
import { runInProcess } from "../../tests/fakes/cli_context.ts";
import { runInit, textOf } from "../../tests/fakes/run_init.ts";
import { parseInventory } from "./ansible_inventory.ts";

/** The variables of all hosts, as they come from group_vars. */
const common = {
  ansible_become: true,
  ansible_ssh_private_key_file: "~/.ssh/kubespray",
  ansible_user: "ops",
  cluster_name: "prod.example",
  dns_domain: "{{ cluster_name }}",
  http_proxy: "http://proxy.example.com:3128",
  kube_network_plugin: "calico",
  kube_pods_subnet: "10.233.64.0/18",
  kube_proxy_mode: "ipvs",
  kube_service_addresses: "10.233.0.0/18",
  kube_version: "v1.36.4",
  loadbalancer_apiserver: { address: "10.3.0.100", port: 8443 },
  node_labels: { "example.com/site": "north", "example.com/ssd": true },
};

type Variables = Readonly<Record<string, unknown>>;

const hosts: Readonly<Record<string, Variables>> = {
  node1: { ansible_host: "203.0.113.11", ip: "10.3.0.1", etcd_member_name: "etcd1" },
  node2: { ansible_host: "203.0.113.12", ip: "10.3.0.2", etcd_member_name: "etcd2" },
  node3: { ansible_host: "203.0.113.13", ip: "10.3.0.3", etcd_member_name: "etcd3" },
  node4: { ansible_host: "10.3.0.4", ansible_port: 2222, node_taints: ["a/batch=yes:NoSchedule"] },
  Node_5: { ansible_host: "node5.example.com", ip: "10.3.0.5", node_taints: ["a/slow:NoExecute"] },
};

const groups = {
  all: { children: ["ungrouped", "etcd", "bastion", "k8s_cluster"] },
  bastion: { hosts: ["bastion"] },
  etcd: { children: ["kube_control_plane"] },
  k8s_cluster: { children: ["kube_control_plane", "kube_node"] },
  kube_control_plane: { hosts: ["node1", "node2", "node3"] },
  kube_node: { hosts: ["node3", "node4", "Node_5"] },
};

/** The output of `ansible-inventory --list`, in the layout of ansible-core 2.19. */
function inventory(changes: Variables = {}, changedGroups: Variables = {}): string {
  const variables = Object.entries(hosts).map(([name, own]) => [
    name,
    { ...common, ...own, ...changes },
  ]);
  const bastion = { ansible_host: "203.0.113.1", ansible_user: "jump", ansible_port: 22 };
  const hostvars = { ...Object.fromEntries(variables), bastion };
  return JSON.stringify({
    _meta: { hostvars, profile: "inventory_legacy" },
    ...groups,
    ...changedGroups,
  });
}

async function init(text: string, ...args: string[]) {
  const options = ["--inventory", "-", "--no-schema", ...args];
  return await runInit(options, {}, { stdin: text });
}

const expectedLines = [
  '"clusterName": "prod.example"',
  '"masterLoadBalancerAddress": "10.3.0.100:8443"',
  '"kubernetesVersion": "1.36.4"',
  '"sshLoginUser": "ops"',
  '"sshLoginKey": "~/.ssh/kubespray"',
  '"sshJumpHost": "jump@203.0.113.1:22"',
  '"podNetworkCIDR": "10.233.64.0/18"',
  '"serviceCIDR": "10.233.0.0/18"',
  '"dnsDomain": "prod.example"',
  '"proxy": { "http": "http://proxy.example.com:3128" }',
];

Deno.test("init --inventory takes nodes, logins and settings of Kubespray", async () => {
  const { code, files, stderr } = await init(inventory());
  assert.equal(code, 0, stderr);
  const { stdout } = await runInProcess(["show", "cluster.json", "--json"], { files });
  const definition = JSON.parse(stdout);
  const text = await textOf(files);
  for (const line of expectedLines) assert.ok(text.includes(line), `${line} is not in\n${text}`);
  const labels = { "example.com/site": "north", "example.com/ssd": "true" };
  assert.deepEqual(definition.masters[2], {
    nodeName: "node3",
    privateIP: "10.3.0.3",
    publicIP: "203.0.113.13",
    schedulable: true,
    labels,
    taints: [],
  });
  assert.deepEqual(definition.masters.map(({ schedulable }: Variables) => schedulable), [
    false,
    false,
    true,
  ]);
  assert.deepEqual(definition.workers, [
    {
      nodeName: "node4",
      privateIP: "10.3.0.4",
      publicIP: "10.3.0.4",
      sshPort: 2222,
      labels,
      taints: [{ key: "a/batch", value: "yes", effect: "NoSchedule" }],
    },
    {
      nodeName: "node-5",
      privateIP: "10.3.0.5",
      publicIP: "10.3.0.5",
      sshHost: "node5.example.com",
      labels,
      taints: [{ key: "a/slow", value: "", effect: "NoExecute" }],
    },
  ]);
});

Deno.test("init --inventory says what it used and what it did not", async () => {
  const { stderr } = await init(inventory());
  assert.equal(
    stderr,
    `used from standard input: 3 masters, 2 workers, ansible_user, ansible_port, ` +
      `ansible_ssh_private_key_file, node_labels, node_taints, cluster_name, dns_domain, ` +
      `kube_version, kube_pods_subnet, kube_service_addresses, loadbalancer_apiserver, ` +
      `http_proxy, bastion
warning: kube_network_plugin "calico": hakube installs flannel; to install calico instead, add --network calico
not used: 3 other variables (to list them, add --verbose)
wrote cluster.json
Next: hakube render cluster.json
`,
  );
  const all = await init(inventory(), "--verbose");
  assert.match(all.stderr, /^not used: .*: ansible_become, etcd_member_name, kube_proxy_mode$/m);
  const json = await init(inventory(), "--json");
  assert.match(json.stderr, /^warning: kube_network_plugin/m);
  assert.equal((await init(inventory(), "--quiet")).stderr, "");
});

const differences: readonly (readonly [name: string, text: string, warning: RegExp])[] = [
  [
    "an old release",
    inventory({ kube_version: "1.28.3" }),
    /^warning: kube_version not used: .*1\.28/m,
  ],
  [
    "overlapping networks",
    inventory({ kube_pods_subnet: "10.233.0.0/16" }),
    /^warning: kube_pods_subnet and kube_service_addresses not used: /m,
  ],
  ["Calico by default", inventory({ kube_network_plugin: null }), /kube_network_plugin "calico"/],
  [
    "another network",
    inventory({ kube_network_plugin: "ovn" }),
    /"ovn": hakube installs flannel$/m,
  ],
  ["Docker", inventory({ container_manager: "docker" }), /"docker": hakube installs containerd$/m],
  ["IPv6", inventory({ enable_dual_stack_networks: true }), /: add the IPv6 address of each node/m],
  ["SSH options", inventory({ ansible_ssh_common_args: "-C" }), /into ~\/\.ssh\/config/],
  [
    "etcd elsewhere",
    inventory({}, { etcd: { hosts: ["db1"] } }),
    /runs etcd on the masters.*: db1$/m,
  ],
  ["other addresses", inventory({ access_ip: "10.9.9.9" }), /not at access_ip: node1, node2/],
];

Deno.test("init --inventory warns about everything that hakube does differently", async (t) => {
  for (const [name, text, warning] of differences) {
    await t.step(name, async () => {
      const { code, stderr } = await init(text, "--kubernetes-version", "1.37.2");
      assert.equal(code, 0, stderr);
      assert.match(stderr, warning);
    });
  }
});

Deno.test("init --inventory never prints or copies passwords", async () => {
  for (const name of ["ansible_password", "ansible_become_pass", "ansible_ssh_pass"]) {
    const { stderr, files } = await init(inventory({ [name]: "geheim" }), "--verbose");
    assert.match(stderr, /^warning: passwords are not copied/m);
    assert.doesNotMatch(stderr + await textOf(files), /geheim/);
  }
});

Deno.test("parseInventory() reads old group names and a virtual IP of kube-vip", () => {
  const old = {
    kube_control_plane: undefined,
    kube_node: undefined,
    etcd: undefined,
    "kube-master": { hosts: ["node1"] },
    "kube-node": { children: ["racks"] },
    racks: { hosts: ["node2"], children: ["kube-node"] },
  };
  const virtualIp = {
    kube_vip_enabled: true,
    kube_vip_address: "10.3.0.9",
    loadbalancer_apiserver: { address: "{{ kube_vip_address }}", port: 6443 },
  };
  const { draft, settings } = parseInventory(inventory(virtualIp, old), "x.json");
  assert.deepEqual(draft.masters?.map(({ nodeName }) => nodeName), ["node1"]);
  assert.deepEqual(draft.workers?.map(({ nodeName }) => nodeName), ["node2"]);
  const complete = settings.reduce((current, { addTo }) => addTo(current), draft);
  assert.equal(complete.masterLoadBalancerAddress, "10.3.0.9");
  assert.deepEqual(complete.loadBalancer, { type: "keepalived" });
  const disabled = parseInventory(inventory({ ...virtualIp, kube_vip_enabled: false }), "x.json");
  const other = disabled.settings.reduce((current, { addTo }) => addTo(current), disabled.draft);
  assert.equal(other.masterLoadBalancerAddress, "10.3.0.9:6443");
});

Deno.test("parseInventory() reads a load balancer that has only a name, or only a port", () => {
  const address = (variables: Variables) => {
    const changes = { loadbalancer_apiserver: { port: 8443 }, ...variables };
    const { draft, settings } = parseInventory(inventory(changes), "x.json");
    return settings.reduce((current, { addTo }) => addTo(current), draft).masterLoadBalancerAddress;
  };
  const name = "lb.example.com";
  assert.equal(address({ apiserver_loadbalancer_domain_name: name }), `${name}:8443`);
  assert.equal(address({}), undefined);
});

Deno.test("init --inventory rejects other files, and writes nothing", async (t) => {
  const noAddress = JSON.stringify({
    _meta: { hostvars: { node1: {} } },
    kube_control_plane: { hosts: ["node1"] },
  });
  const invalid: readonly (readonly [text: string, error: RegExp])[] = [
    ["", /standard input is not the output of ansible-inventory --list/],
    ["[1]", /standard input is not the output of ansible-inventory --list/],
    [inventory().slice(0, -9), /standard input is not the output of ansible-inventory --list/],
    [inventory({}, { all: { vars: {} } }), /is not the output of ansible-inventory --list/],
    [inventory({}, { kube_control_plane: {} }), /has no hosts in the group kube_control_plane/],
    [noAddress, /standard input has no IP address for "node1"\n {2}hint: add the variable ip/],
    [inventory({ ip: "10.3.0.1" }), /does not contain a valid definition: .*10\.3\.0\.1/],
  ];
  for (const [text, error] of invalid) {
    await t.step(String(error), async () => {
      const { code, stderr, added } = await init(text);
      assert.deepEqual([code, added], [2, []], stderr);
      assert.match(stderr, error);
    });
  }
  const both = await runInit(["--inventory", "a.json", "--terraform", "b.json"]);
  assert.deepEqual([both.code, both.added], [2, []]);
  assert.match(both.stderr, /--inventory <file>' cannot be used with option '--terraform <file>'/);
});
