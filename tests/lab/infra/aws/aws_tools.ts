import { outputOf, runProgram } from "../../../support/run_program.ts";
import { cached } from "../../../support/tool_cache.ts";

/** The tested versions. infra-providers/aws/versions.tf requires at least those of the providers. */
const packages = [
  "opentofu=1.11.5",
  "terraform-provider-aws=6.46.0",
  "terraform-provider-tls=4.3.0",
  "moto=5.1.22",
] as const;

/** OpenTofu, and Python with moto. */
export interface AwsTools {
  /** The PATH with `tofu` and `python3`. */
  readonly path: string;
  /** The directory with the providers. Without one, OpenTofu downloads them from its registry. */
  readonly plugins?: string;
}

/** Installs the tools with micromamba, from conda-forge. Without micromamba, they must be on the PATH. */
export async function awsTools(): Promise<AwsTools> {
  const path = String(Deno.env.get("PATH"));
  if (await isInstalled("micromamba", "--version")) {
    const directory = await cached(packages.join("-").replaceAll("=", "-"), install);
    return { path: `${directory}/tools/bin:${path}`, plugins: `${directory}/tools/plugins` };
  }
  if (
    await isInstalled("tofu", "version") && await isInstalled("python3", "-c", "import moto.server")
  ) {
    return { path };
  }
  throw new Error(
    "these tests need micromamba, or OpenTofu and Python with the package moto[server] on the PATH",
  );
}

async function install(directory: string): Promise<void> {
  const tools = `${directory}/tools`;
  const create = ["create", "--yes", "--quiet", "--channel=conda-forge", `--prefix=${tools}`];
  await outputOf(["micromamba", ...create, ...packages]);
  // OpenTofu expects the providers under the name of its own registry.
  const [terraform, openTofu] = ["registry.terraform.io", "registry.opentofu.org"];
  await outputOf(["cp", "-al", terraform, openTofu], { cwd: `${tools}/plugins` });
}

async function isInstalled(...command: readonly string[]): Promise<boolean> {
  try {
    return (await runProgram(command)).code === 0;
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return false;
    throw error;
  }
}
