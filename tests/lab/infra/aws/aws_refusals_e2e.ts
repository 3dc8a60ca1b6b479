import { doesNotMatch, equal, ok } from "node:assert/strict";
import { variablesOption } from "./aws_variables.ts";
import { makeTofuWorkspace, type TofuWorkspace } from "./tofu_workspace.ts";

type Refusal = readonly [variables: Record<string, unknown>, ...says: string[]];

/** Invalid values of a variable, and a part of the message. */
const invalid: readonly Refusal[] = [
  [{ cluster_name: "Production" }, "cluster_name must have 2 to 24 lower-case letters"],
  [{ cluster_name: "a-name-of-twenty-five-chars" }, "cluster_name must have 2 to 24"],
  [{ region: "Frankfurt" }, "region must be the name of an AWS region"],
  [{ kubernetes_version: "v1.36.4" }, 'three numbers and no "v"'],
  [{ network_provider: "flanel" }, "network_provider must be flannel, calico"],
  [{ vpc_cidr: "10.0.0.0/24" }, "vpc_cidr must be an IPv4 range of /16 to /22"],
  [{ masters: { count: 2 } }, "masters.count must be 1, 3, 5 or 7"],
  [{ masters: { private_ips: ["10.0.128.5"] } }, "a different address for each master"],
  [{ worker_groups: { Batch: { count: 1 } } }, "A worker group's name must have at most 31"],
  [{ worker_groups: { batch: { count: 1.5 } } }, "count must be a whole number"],
  [
    { worker_groups: { batch: { count: 1, taints: [{ key: "a", effect: "Never" }] } } },
    "A taint's effect must be NoSchedule",
  ],
  [{ ubuntu_release: "20.04" }, "ubuntu_release must be 22.04, 24.04 or 26.04"],
  [{ metadata_hop_limit: 64 }, "metadata_hop_limit must be 1 or 2"],
  [{ ssh_public_key: "-----BEGIN OPENSSH PRIVATE KEY-----" }, "ssh_public_key must be the text"],
  [{ ssh_allowed_cidrs: ["0.0.0.0/0"] }, "must not allow the whole internet"],
  [{ ssh_allowed_cidrs: [] }, "must contain at least one"],
  [{ api_allowed_cidrs: ["203.0.113.7"] }, "api_allowed_cidrs must be IPv4 ranges"],
];

/** Values that contradict each other, or that AWS does not support. */
const contradictions: readonly Refusal[] = [
  [
    {
      network_provider: "none",
      pod_network_cidr: "10.0.64.0/18",
      private_subnet_ids: ["subnet-0aaaaaaaaaaaaaaaa"],
      masters: { instance_type: "m4.large" },
      worker_groups: { batch: { count: 1, zones: ["eu-central-1d"] } },
    },
    "needs pod_network_ports",
    "must not overlap the VPC's ranges",
    "are for an existing VPC",
    "m4.large is older than Nitro",
    "zones must be among",
  ],
  [
    {
      service_cidr: "10.0.0.0/8",
      availability_zones: ["us-east-1a"],
      masters: { instance_type: "m7g.large" },
    },
    "must not overlap the VPC's ranges",
    "A new VPC needs availability_zones of eu-central-1",
    "m7g.large does not support amd64",
  ],
  [{ availability_zones: [] }, "A new VPC needs availability_zones"],
  [
    { masters: { private_ips: ["10.0.128.5", "10.0.144.5", "10.9.0.5"] } },
    "10.9.0.5 is not in 10.0.160.0/20, the subnet of master2",
  ],
  [
    { vpc_id: "vpc-0a1b2c3d4e5f60718", availability_zones: [] },
    "Private nodes in an existing VPC need private_subnet_ids",
  ],
  [{ vpc_id: "vpc-0without0names", availability_zones: [] }, "needs DNS support and DNS hostnames"],
];

Deno.test("infra-providers/aws rejects invalid and contradicting variables", async (t) => {
  await using workspace = await makeTofuWorkspace();
  for (const [variables, ...says] of [...together(invalid), ...contradictions]) {
    await t.step(JSON.stringify(variables), async () => {
      const message = await planError(workspace, variables);
      for (const text of says) ok(message.includes(text), `${text} is not in: ${message}`);
      doesNotMatch(message, /Invalid (index|function argument)/, "other errors hide the reason");
    });
  }
});

/** Combines refusals of different variables, because OpenTofu reports all invalid variables at once. */
function together(refusals: readonly Refusal[]): Refusal[] {
  const combined: [Record<string, unknown>, ...string[]][] = [];
  for (const [variables, ...says] of refusals) {
    const [name = ""] = Object.keys(variables);
    let place = combined.find(([others]) => !(name in others));
    if (place === undefined) combined.push(place = [{}]);
    Object.assign(place[0], variables);
    place.push(...says);
  }
  return combined;
}

/** @returns OpenTofu's error on one line, because it wraps lines anywhere */
async function planError(
  workspace: TofuWorkspace,
  variables: Record<string, unknown>,
): Promise<string> {
  const option = await variablesOption(workspace, variables);
  const { code, stderr } = await workspace.run("plan", "-no-color", "-input=false", option);
  equal(code, 1);
  return stderr.replaceAll(/\s+/g, " ");
}
