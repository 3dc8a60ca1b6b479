import { deepEqual, equal } from "node:assert/strict";
import { join } from "node:path";
import { sshPublicKey } from "./aws_variables.ts";
import { makeTofuWorkspace } from "./tofu_workspace.ts";

/** The keys of a node that these tests use. */
interface DefinedNode {
  readonly nodeName: string;
  readonly privateIP: string;
  readonly publicIP?: string;
  readonly sshHostKey: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly taints?: readonly unknown[];
}

/** The definition that OpenTofu prints. */
interface PrintedDefinition {
  readonly masterLoadBalancerAddress: string;
  readonly masterFQDNs: readonly string[];
  readonly kubernetesVersion?: string;
  readonly sshJumpHost?: string;
  readonly hooks: unknown;
  readonly masters: readonly DefinedNode[];
  readonly workers: readonly DefinedNode[];
}

interface StateResource {
  readonly mode: "managed" | "data";
  readonly type: string;
  readonly instances: readonly { readonly attributes: Readonly<Record<string, unknown>> }[];
}

/** A cluster that OpenTofu created with the real providers, and a local server instead of AWS. */
export interface AppliedCluster extends AsyncDisposable {
  readonly directory: string;
  readonly definitionText: string;
  readonly definition: PrintedDefinition;
  readonly resources: readonly StateResource[];
  /** Returns the attributes of all resources of a type. */
  values(type: string): Readonly<Record<string, unknown>>[];
}

/**
 * Follows the README: `init`, `apply` and `output`. It checks that a second plan changes nothing. Disposing the cluster
 * destroys it, and checks that the state is empty.
 * @param example name of a file in examples/, without `.tfvars`
 */
export async function appliedCluster(
  { example, variables = {} }: {
    readonly example: string;
    readonly variables?: Readonly<Record<string, unknown>>;
  },
): Promise<AppliedCluster> {
  const workspace = await makeTofuWorkspace();
  const { directory } = workspace;
  const own = join(directory, "own.tfvars.json");
  await Deno.writeTextFile(own, JSON.stringify({ ssh_public_key: sshPublicKey, ...variables }));
  const files = [`-var-file=examples/${example}.tfvars`, `-var-file=${own}`];
  const run = async (...args: string[]) => {
    const { code, stdout, stderr } = await workspace.run(...args);
    equal(code, 0, `tofu ${args.join(" ")}\n${stderr}`);
    return stdout;
  };
  const quiet = ["-no-color", "-input=false"];
  try {
    await run("apply", "-auto-approve", ...quiet, ...files);
    // Exits with 2 if there are changes.
    await run("plan", "-detailed-exitcode", ...quiet, ...files);
    const definitionText = await run("output", "-raw", "cluster_definition");
    const resources = (await readState(directory)).filter(({ mode }) => mode === "managed");
    return {
      directory,
      definitionText,
      definition: JSON.parse(definitionText) as PrintedDefinition,
      resources,
      values: (type) =>
        resources.filter((resource) => resource.type === type)
          .flatMap(({ instances }) => instances.map(({ attributes }) => attributes)),
      [Symbol.asyncDispose]: async () => {
        try {
          await run("destroy", "-auto-approve", ...quiet, ...files);
          deepEqual(await readState(directory), []);
        } finally {
          await workspace[Symbol.asyncDispose]();
        }
      },
    };
  } catch (error) {
    await workspace[Symbol.asyncDispose]();
    throw error;
  }
}

/** Reads the file itself, because it takes OpenTofu seconds to start. */
async function readState(directory: string): Promise<StateResource[]> {
  return JSON.parse(await Deno.readTextFile(join(directory, "terraform.tfstate"))).resources;
}
