import assert from "node:assert/strict";
import { runInProcess } from "../../../../tests/support/fakes/cli_context.ts";
import { runInit, textOf } from "../../../../tests/support/in_process/run_init.ts";
import type { Draft } from "../../../definition/edit/new_definition.ts";
import { hintsOf } from "../../../finding.ts";
import { importInventory } from "./ansible_inventory.ts";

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
warning: kube_proxy_mode "ipvs": to keep it, set mode in kubeadm.kubeProxyConfiguration
not used: 2 other variables: ansible_become, etcd_member_name
added the names of secret files to .gitignore
wrote cluster.json
Next: hakube render cluster.json
`,
  );
  const many = inventory(Object.fromEntries([..."abcdefghijklmnopqrs"].map((name) => [name, 1])));
  assert.match(
    (await init(many)).stderr,
    /^not used: 21 other variables \(to list them, add --verbose/m,
  );
  assert.match((await init(many, "--verbose")).stderr, /^not used: .*: a, ansible_become, b, /m);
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
    /^warning: kube_service_addresses not used: .* overlap/m,
  ],
  ["no network", inventory({ kube_network_plugin: null }), /no kube_network_plugin found/],
  [
    "nodes among the pods",
    inventory({ kube_pods_subnet: "10.3.0.0/16" }),
    /kube_pods_subnet not used: .* inside/,
  ],
  [
    "few pods",
    inventory({ kube_pods_subnet: "10.9.0.0/23" }),
    /kube_pods_subnet not used: .* only 2 of 5/,
  ],
  [
    "another network",
    inventory({ kube_network_plugin: "ovn" }),
    /"ovn": hakube installs flannel$/m,
  ],
  ["Docker", inventory({ container_manager: "docker" }), /"docker": hakube installs containerd$/m],
  ["IPv6", inventory({ enable_dual_stack_networks: true }), /no variable ip6: node1, /m],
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
      const { code, stderr } = await init(text);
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

/** Imports an inventory without the checks of a definition. */
function imported(
  changes: Variables,
  changedGroups: Variables = {},
): Draft & { readonly said: string } {
  const text = inventory(changes, changedGroups);
  const { draft, settings, warnings } = importInventory(text, "x.json", new Set());
  const said = warnings.flatMap((warning) => [warning.message, ...hintsOf(warning)]).join("\n");
  return { ...settings.reduce((current, { addTo }) => addTo(current), draft), said };
}

Deno.test("importInventory() reads old group names, and groups that contain each other", () => {
  const { masters, workers, said } = imported({}, {
    kube_control_plane: undefined,
    kube_node: undefined,
    etcd: undefined,
    "kube-master": { hosts: ["node1"] },
    "kube-node": { children: ["racks"] },
    racks: { hosts: ["node2"], children: ["kube-node"] },
    ungrouped: { hosts: ["10.3.0.77"] },
  });
  assert.deepEqual(masters?.map(({ nodeName }) => nodeName), ["node1"]);
  assert.deepEqual(workers?.map(({ nodeName }) => nodeName), ["node2"]);
  assert.match(said, /^these hosts are not used: node3, node4, Node_5, 10\.3\.0\.77$/m);
});

Deno.test("importInventory() says how to add the group k8s_cluster, and claims no pod network", () => {
  const { said } = imported({ kube_network_plugin: undefined }, { k8s_cluster: undefined });
  assert.match(said, /^the inventory has no group k8s_cluster, .*\n.*\[k8s_cluster:children\]/);
  assert.doesNotMatch(said, /calico/i);
  const partial = imported({}, { k8s_cluster: { children: ["kube_node"] } });
  assert.match(partial.said, /^node1, node2: not in the group k8s_cluster/);
  assert.doesNotMatch(imported({}).said, /k8s_cluster/);
});

const kubeVip = {
  kube_vip_enabled: "yes",
  kube_vip_controlplane_enabled: true,
  kube_vip_address: "10.3.0.9",
  loadbalancer_apiserver: { address: "{{ kube_vip_address }}", port: 6443 },
};
const apiName = { apiserver_loadbalancer_domain_name: "api.example.com" };
const ownBalancer = { loadbalancer_apiserver: common.loadbalancer_apiserver };

const readings:
  readonly (readonly [name: string, changes: Variables, keys: Variables, said?: RegExp])[] = [
    ["kube-vip", { ...kubeVip, ...apiName, kube_vip_interface: "eth1" }, {
      masterLoadBalancerAddress: "10.3.0.9",
      loadBalancer: { type: "keepalived", interface: "eth1" },
      masterFQDNs: ["api.example.com"],
    }],
    ["kube-vip turned off", { ...kubeVip, kube_vip_enabled: "no" }, {
      masterLoadBalancerAddress: "10.3.0.9:6443",
      loadBalancer: undefined,
    }],
    [
      "kube-vip for Services",
      { ...kubeVip, ...ownBalancer, kube_vip_controlplane_enabled: false },
      {
        masterLoadBalancerAddress: "10.3.0.100:8443",
        loadBalancer: undefined,
      },
      /^kube_vip_address not used: kube_vip_controlplane_enabled is not true$/m,
    ],
    ["kube-vip next to a load balancer", { ...kubeVip, ...ownBalancer }, {
      masterLoadBalancerAddress: "10.3.0.100:8443",
    }, /^kube_vip_address not used: loadbalancer_apiserver has another address$/m],
    ["a name and an address", {
      ...apiName,
      supplementary_addresses_in_ssl_keys: "a.example, b.example",
    }, {
      masterLoadBalancerAddress: "10.3.0.100:8443",
      masterFQDNs: ["api.example.com", "a.example", "b.example"],
    }],
    ["only a name", { ...apiName, loadbalancer_apiserver: { port: 8443 } }, {
      masterLoadBalancerAddress: "api.example.com:8443",
    }],
    ["only a port", { loadbalancer_apiserver: { port: 8443 } }, {
      masterLoadBalancerAddress: undefined,
    }, /^loadbalancer_apiserver not used: it has no key address$/m],
    ["an IPv6 address", { loadbalancer_apiserver: { address: "fd00::9", port: "8443" } }, {
      masterLoadBalancerAddress: "[fd00::9]:8443",
    }],
    ["exceptions from the proxy", { additional_no_proxy: "*.site.example, 10.8.0.0/16" }, {
      proxy: {
        http: common.http_proxy,
        https: undefined,
        noProxy: [".site.example", "10.8.0.0/16"],
      },
    }],
    ["a variable in a text", {
      keys: "~/keys",
      ansible_ssh_private_key_file: "{{keys}}/{{ ansible_user }}",
    }, {
      sshLoginKey: "~/keys/ops",
    }],
    [
      "a variable of Ansible",
      { ansible_ssh_private_key_file: "{{ inventory_dir }}/keys/lab" },
      {
        sshLoginKey: undefined,
      },
      /^ansible_ssh_private_key_file not used: it has a template that only Ansible can evaluate$/m,
    ],
    ["a filter", { kube_version: "{{ cluster_name | default('1.36.1') }}" }, {
      kubernetesVersion: undefined,
    }, /^kube_version not used: it has a template/m],
    ["a circle", { ansible_user: "{{ a }}", a: "{{ ansible_user }}{{ a }}" }, {
      sshLoginUser: undefined,
    }, /^ansible_user not used: it has a template/m],
    ["Vault", { ansible_user: { __ansible_vault: "$ANSIBLE_VAULT;1.1;AES256" } }, {
      sshLoginUser: undefined,
    }, /^ansible_user not used: it is encrypted with Ansible Vault$/m],
    ["a text that is no template", { ansible_user: { __ansible_unsafe: "admin" } }, {
      sshLoginUser: "admin",
    }],
    ["labels as text", { node_labels: "a=b" }, {}, /^node_labels not used: it is not a mapping/m],
    ["mirrors", { kube_image_repo: "registry.example" }, {}, /has mirrors: kube_image_repo$/m],
    [
      "OIDC",
      { kube_oidc_auth: true, kube_webhook_token_auth: false },
      {},
      /clusterConfiguration: kube_oidc_auth$/m,
    ],
    [
      "add-ons",
      { metallb_enabled: "true", argocd_enabled: false },
      {},
      /features: metallb_enabled$/m,
    ],
    [
      "other addresses",
      { upstream_dns_servers: ["10.3.0.53"] },
      {},
      /are not used: upstream_dns_servers$/m,
    ],
  ];

Deno.test("importInventory() uses a variable as Kubespray does, or names it", async (t) => {
  for (const [name, changes, keys, said] of readings) {
    await t.step(name, () => {
      const result = imported(changes);
      for (const [key, value] of Object.entries(keys)) assert.deepEqual(result[key], value, key);
      if (said !== undefined) assert.match(result.said, said);
    });
  }
});

/** One master, and one worker. */
function twoHosts(master: Variables, worker: Variables): string {
  return JSON.stringify({
    _meta: { hostvars: { m: { ip: "10.3.0.1", ...master }, w: { ip: "10.3.0.2", ...worker } } },
    k8s_cluster: { children: ["kube_control_plane", "kube_node"] },
    kube_control_plane: { hosts: ["m"] },
    kube_node: { hosts: ["w"] },
  });
}

Deno.test("init --inventory reads names, labels and taints in the forms that people write", async () => {
  const { files, stderr } = await init(twoHosts({}, {
    ip: " 10.3.0.2/24",
    kube_override_hostname: "{{ inventory_hostname }}.example",
    node_labels: { "example.com/gpu": null },
    node_taints: "gpu=:NoSchedule",
  }));
  const worker = '{ "nodeName": "w.example", "privateIP": "10.3.0.2", "sshHost": "w", ' +
    '"labels": { "example.com/gpu": "" }, "taints": [{ "key": "gpu", "effect": "NoSchedule" }] }';
  assert.ok((await textOf(files)).includes(worker), stderr + await textOf(files));
});

Deno.test("init --inventory names settings of the cluster that hosts disagree about", async () => {
  const text = twoHosts({ kube_version: "1.36.4" }, {
    kube_version: "1.35.1",
    http_proxy: "http://p",
  });
  const { stderr } = await init(text);
  assert.match(stderr, /^warning: kube_version comes from m, but differs on w$/m);
  assert.match(stderr, /^warning: not used, because the first master .*: http_proxy$/m);
});

Deno.test("init --inventory reads dual-stack and IPv6 clusters", async () => {
  const ranges = {
    ipv6_stack: true,
    kube_pods_subnet: "10.233.64.0/18",
    kube_pods_subnet_ipv6: "fd85::1:0/112",
    kube_service_addresses_ipv6: "fd85::1000/116",
  };
  const dual = await init(twoHosts({ ...ranges, ip6: "fd00::1" }, { ip6: "fd00::2" }));
  const text = await textOf(dual.files);
  assert.match(text, /"privateIP": "10\.3\.0\.2,fd00::2"/, dual.stderr);
  assert.match(text, /"podNetworkCIDR": "10\.233\.64\.0\/18,fd00:10:32::\/48"/);
  assert.match(text, /"serviceCIDR": "10\.96\.0\.0\/12,fd85::1000\/116"/);
  assert.match(dual.stderr, /^warning: kube_pods_subnet_ipv6 not used: .* prefix length/m);
  const only = await init(
    twoHosts({ ...ranges, ipv4_stack: false, ip6: "fd00::1" }, { ip6: "fd00::2" }),
  );
  assert.match(await textOf(only.files), /"privateIP": "fd00::2"/, only.stderr);
});

Deno.test("init --inventory says which variables an option replaces", async () => {
  const options = ["--load-balancer", "local", "--network", "calico", "--login-user", "root"];
  const { code, stderr, files } = await init(inventory(kubeVip), ...options);
  assert.equal(code, 0, stderr);
  assert.match(stderr, /^replaced by options: ansible_user, kube_vip_address$/m);
  assert.doesNotMatch(stderr, /installs flannel|^used from .*ansible_user/m);
  assert.match(await textOf(files), /"loadBalancer": \{ "type": "local" \}/);
  const moved = await init(inventory(kubeVip), "--address", "10.3.0.8");
  assert.match(await textOf(moved.files), /"10\.3\.0\.8"[^]*"type": "keepalived"/);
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
    [noAddress, /standard input has no IP address for "node1": Ansible connects to "node1"/],
    [
      inventory({ ip: "{{ ansible_eth1.ipv4.address }}" }),
      /"node1": ip is not usable, because it has a template/,
    ],
    [inventory({ ip: "10.3.0.256" }), /"node1": ip is "10\.3\.0\.256"/],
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

Deno.test("importInventory() names a jump host, a key and a port that it cannot take over", () => {
  const said = (bastion: Variables) => {
    const virtualIp = {
      kube_vip_enabled: true,
      kube_vip_controlplane_enabled: true,
      kube_vip_address: "10.3.0.100",
    };
    const parsed = JSON.parse(inventory(virtualIp));
    parsed._meta.hostvars.bastion = bastion;
    const { settings, warnings } = importInventory(JSON.stringify(parsed), "x.json", new Set());
    return [...settings.map(({ key }) => key), ...warnings.map(({ message }) => message)].join(
      "\n",
    );
  };
  const unknown = said({ ansible_host: "{{ lookup('env', 'B') }}" });
  assert.doesNotMatch(unknown, /sshJumpHost/);
  assert.match(unknown, /bastion not used: .*add --jump-host/);
  assert.match(unknown, /port 6443, not 8443/);
  assert.match(
    said({ ansible_private_key_file: "jump.pem" }),
    /sshJumpHost[^]*key of the bastion not used/,
  );
});
