import assert from "node:assert/strict";
import { parseTerraformOutput } from "./terraform_output.ts";

function outputs(values: Readonly<Record<string, unknown>>): string {
  const entries = Object.entries(values)
    .map(([name, value]) => [name, { sensitive: false, type: "any", value }]);
  return JSON.stringify(Object.fromEntries(entries));
}

Deno.test("parseTerraformOutput() accepts a complete definition, as printed by infra-providers/aws", () => {
  const definition = { clusterName: "small", masters: [{ nodeName: "a", privateIP: "10.0.0.1" }] };
  for (const value of [definition, JSON.stringify(definition)]) {
    const text = outputs({ cluster_definition: value, masters: ["10.0.0.9"] });
    assert.deepEqual(parseTerraformOutput(text, "outputs.json"), definition);
  }
});

Deno.test("parseTerraformOutput() finds nodes in lists and objects", () => {
  const text = outputs({
    vpc_id: "vpc-1",
    master_private_ips: ["10.0.0.1", "10.0.0.2"],
    workers: { w1: { private_ip: "10.0.0.5", public_ip: "203.0.113.5" }, w2: "10.0.0.6" },
    load_balancer_dns: "api.example.com",
  });
  assert.deepEqual(parseTerraformOutput(text, "outputs.json"), {
    masterLoadBalancerAddress: "api.example.com",
    masters: [
      { nodeName: "master0", privateIP: "10.0.0.1" },
      { nodeName: "master1", privateIP: "10.0.0.2" },
    ],
    workers: [
      { nodeName: "w1", privateIP: "10.0.0.5", publicIP: "203.0.113.5" },
      { nodeName: "w2", privateIP: "10.0.0.6" },
    ],
  });
});

Deno.test("parseTerraformOutput() reads the outputs of other projects", () => {
  const three = ["10.0.0.5", "10.0.0.6", "10.0.0.7"];
  const masters = three.map((privateIP, index) => ({ nodeName: `master${index}`, privateIP }));
  const parsed = (values: Readonly<Record<string, unknown>>) =>
    parseTerraformOutput(outputs(values), "outputs.json");
  // Kubespray for AWS
  const kubespray = {
    bastion_ip: "203.0.113.5",
    masters: three.join("\n"),
    workers: "10.0.0.9",
    etcd: "",
    aws_elb_api_fqdn: "kubernetes-elb.example.com:6443",
    default_tags: { a: "b" },
  };
  assert.deepEqual(parsed(kubespray), {
    masterLoadBalancerAddress: "kubernetes-elb.example.com:6443",
    masters,
    workers: [{ nodeName: "worker0", privateIP: "10.0.0.9" }],
  });
  // Proxmox: with the prefix length, and all interfaces of each machine
  const withPrefix = { vm_ipv4_address_k8s_control_plane: three.map((ip) => `${ip}/24`) };
  assert.deepEqual(parsed(withPrefix), { masters });
  const interfaces = { control_plane_ips: three.map((ip) => [["127.0.0.1"], [ip]]) };
  assert.deepEqual(parsed(interfaces), { masters });
  // An aws_instance, which also has DNS names
  const instance = {
    private_dns: "ip-10-0-0-5.ec2.internal",
    private_ip: "10.0.0.5",
    public_dns: "ec2-203-0-113-5.compute.amazonaws.com",
    public_ip: "203.0.113.5",
  };
  assert.deepEqual(parsed({ masters: [instance] }), {
    masters: [{ nodeName: "master0", privateIP: "10.0.0.5", publicIP: "203.0.113.5" }],
  });
  const described = { description: "first", ip: "10.0.0.5" };
  assert.deepEqual(parsed({ masters: [described] }), { masters: masters.slice(0, 1) });
  // One machine, and names that Kubernetes does not accept
  assert.deepEqual(parsed({ master_ip: "10.0.0.5", workers_ips: null }), {
    masters: masters.slice(0, 1),
  });
  const machines = { K8s_Master_0: { ip_pub: "203.0.113.5", ip_priv: "10.0.0.5", id: "vm-1" } };
  assert.deepEqual(parsed({ master_ids: ["vm-1"], control_plane_vms: machines }), {
    masters: [{ nodeName: "k8s-master-0", privateIP: "10.0.0.5", publicIP: "203.0.113.5" }],
  });
});

Deno.test("parseTerraformOutput() never leaves out a node", () => {
  const text = outputs({ masters: ["10.0.0.5", null, "10.0.0.7"] });
  assert.throws(
    () => parseTerraformOutput(text, "x.json"),
    /master1 .* "masters" .* has no address/,
  );
  const none = outputs({ masters: [{ id: 1 }] });
  assert.throws(() => parseTerraformOutput(none, "x.json"), /"masters" .* contains no addresses/);
});

Deno.test("parseTerraformOutput() reports invalid and incomplete outputs", () => {
  for (const text of ["", "[]", "no JSON", '{"masters": ["10.0.0.1"]}']) {
    assert.throws(() => parseTerraformOutput(text, "x.json"), {
      name: "UsageError",
      message: /x\.json is not the output of terraform/,
    });
  }
  const without = outputs({ vpc_id: "vpc-1" });
  assert.throws(() => parseTerraformOutput(without, "x.json"), {
    name: "UsageError",
    message: /x\.json contains no masters/,
  });
  const wrong = outputs({ cluster_definition: "[" });
  assert.throws(() => parseTerraformOutput(wrong, "x.json"), {
    name: "UsageError",
    message: /is not a cluster definition/,
  });
});

Deno.test("parseTerraformOutput() rejects truncated JSON", () => {
  const text = outputs({ masters: ["10.0.0.1", "10.0.0.2", "10.0.0.3"], load_balancer: "api" });
  for (const end of [text.indexOf('"10.0.0.2"'), -1]) {
    const cut = text.slice(0, end);
    assert.throws(() => parseTerraformOutput(cut, "x.json"), {
      name: "UsageError",
      message: /x\.json is not the output of terraform/,
    });
  }
  const definition = JSON.stringify({ clusterName: "small", masters: [] }).slice(0, -1);
  assert.throws(() => parseTerraformOutput(outputs({ cluster_definition: definition }), "x.json"), {
    name: "UsageError",
    message: /is not a cluster definition/,
  });
});
