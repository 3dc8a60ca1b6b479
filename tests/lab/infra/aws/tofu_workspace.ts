import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { outputOf, type ProgramResult, runProgram } from "../../../support/run_program.ts";
import { startLineProgram } from "../../../support/line_program.ts";
import { awsTools } from "./aws_tools.ts";

/** The tested configuration. */
export const awsDirectory = fileURLToPath(
  new URL("../../../../infra-providers/aws", import.meta.url),
);
const awsServer = fileURLToPath(new URL("aws_server.py", import.meta.url));

/** A copy of infra-providers/aws, with the real providers and a local server instead of AWS. */
export interface TofuWorkspace extends AsyncDisposable {
  readonly directory: string;
  /** Runs OpenTofu in the copy. */
  run(...args: string[]): Promise<ProgramResult>;
  /** Returns the value of an expression, such as `var.region`. */
  evaluate(expression: string, ...options: string[]): Promise<unknown>;
}

/** Copies infra-providers/aws, starts the server, and runs `tofu init`. */
export async function makeTofuWorkspace(): Promise<TofuWorkspace> {
  await using made = new AsyncDisposableStack();
  const directory = await Deno.makeTempDir();
  made.defer(() => Deno.remove(directory, { recursive: true }));
  await copyTree(awsDirectory, directory);
  const { path, plugins } = await awsTools();
  if (plugins !== undefined) {
    await Deno.mkdir(join(directory, "terraform.d"));
    await Deno.symlink(plugins, join(directory, "terraform.d", "plugins"));
  }
  const server = made.use(startLineProgram(["env", `PATH=${path}`, "python3", awsServer], 1800));
  const env = {
    PATH: path,
    AWS_ENDPOINT_URL: await server.until(/^http:/),
    AWS_ACCESS_KEY_ID: "test",
    AWS_SECRET_ACCESS_KEY: "test",
    // The user's own settings must not change the result.
    TF_CLI_CONFIG_FILE: "",
    TF_CLI_ARGS: "-no-color",
    TF_IN_AUTOMATION: "1",
  };
  const settings = { cwd: directory, env };
  await outputOf(["tofu", "init", "-input=false"], settings);
  const parts = made.move();
  return {
    directory,
    run: (...args) => runProgram(["tofu", ...args], settings),
    evaluate: async (expression, ...options) => {
      const stdin = `jsonencode(${expression})\n`;
      const output = await outputOf(["tofu", "console", ...options], { ...settings, stdin });
      return JSON.parse(JSON.parse(output));
    },
    [Symbol.asyncDispose]: () => parts.disposeAsync(),
  };
}

/** Copies a directory without OpenTofu's own files. */
export async function copyTree(from: string, to: string): Promise<void> {
  await Deno.mkdir(to, { recursive: true });
  for await (const { name, isDirectory } of Deno.readDir(from)) {
    if (name === ".terraform") continue;
    if (isDirectory) await copyTree(join(from, name), join(to, name));
    else if (!/tfstate|\.terraform/.test(name)) {
      await Deno.copyFile(join(from, name), join(to, name));
    }
  }
}
