import { join } from "node:path";
import type { TofuWorkspace } from "./tofu_workspace.ts";

/** A valid public key for EC2. */
export const sshPublicKey =
  "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ3m1pIhmsZ9yOXzJwlQHxJW6dcCT3yKVcTnMr0MIDwR me@example";

/** The variables of a cluster in a new VPC. */
const validVariables: Readonly<Record<string, unknown>> = {
  cluster_name: "small",
  region: "eu-central-1",
  availability_zones: ["eu-central-1a", "eu-central-1b", "eu-central-1c"],
  ssh_public_key: sshPublicKey,
  ssh_allowed_cidrs: ["203.0.113.7/32"],
  api_allowed_cidrs: ["203.0.113.7/32"],
  worker_groups: { general: { count: 2 } },
};

/** Writes the valid variables with these changes. @returns the option for OpenTofu */
export async function variablesOption(
  { directory }: TofuWorkspace,
  changes: Readonly<Record<string, unknown>> = {},
): Promise<string> {
  const path = join(directory, "variables.tfvars.json");
  await Deno.writeTextFile(path, JSON.stringify({ ...validVariables, ...changes }));
  return `-var-file=${path}`;
}
