import { join } from "node:path";
import { UsageError } from "../../../errors.ts";
import type { Choice, Prompter } from "../../../ports.ts";
import { expandHome } from "../../../ssh/expand_value.ts";
import { defaultKeys } from "../../../ssh/login_keys.ts";
import { homeDirectory } from "../../../workspace/context.ts";
import type { CliContext } from "../../../cli/cli_context.ts";
import type { Draft } from "../../../definition/edit/new_definition.ts";
import type { InitOptions } from "./init_options.ts";

/** The SSH key that hakube will use. */
export interface LoginKeyChoice {
  /** `sshLoginKey` in the definition. undefined: the same keys as ssh. */
  readonly path: string | undefined;
  /** Whether the key must still be created. */
  readonly isNew: boolean;
}

/** Answers other than a path. */
const useDefaults = "usual";
const otherFile = "other";
const createNew = "make";

/**
 * Chooses the SSH key from the options, or asks for it.
 * @throws UsageError when a key to use does not exist, or a key to create already exists
 */
export async function chooseLoginKey(
  draft: Draft,
  options: InitOptions,
  prompter: Prompter | undefined,
  context: CliContext,
): Promise<LoginKeyChoice> {
  const newPath = options.loginKey ?? `~/.ssh/${draft.clusterName ?? "hakube"}_ed25519`;
  if (options.makeLoginKey) return await checkNewKey(newPath, context);
  if (options.loginKey !== undefined) return await checkExistingKey(options.loginKey, context);
  if (draft["sshLoginKey"] !== undefined || prompter === undefined) {
    return { path: undefined, isNew: false };
  }
  const answer = await prompter.choose("SSH key:", await keyChoices(context));
  if (answer === useDefaults) return { path: undefined, isNew: false };
  if (answer === createNew) return await checkNewKey(newPath, context);
  if (answer !== otherFile) return { path: answer, isNew: false };
  const path = await prompter.text("Path of the private key:", {
    check: async (typed) => (await checkExistingKey(typed, context).catch(usageError)).message,
  });
  return { path, isNew: false };
}

async function keyChoices(context: CliContext): Promise<Choice<string>[]> {
  const { files, ssh } = context.ports;
  const names = await files.list(join(homeDirectory(context), ".ssh"));
  const keys = names.filter((name) => names.includes(`${name}.pub`)).map((name) =>
    `~/.ssh/${name}`
  );
  const agent = await ssh.agentKeys().catch(() => []);
  const defaults = defaultKeys.map((path) => `~/${path}`).filter((path) => keys.includes(path));
  const used = [...agent.length > 0 ? ["SSH agent"] : [], ...defaults].join(", ");
  return [
    ...(used === "" ? [] : [{ value: useDefaults, name: `use my default keys: ${used}` }]),
    ...keys.filter((path) => path !== used).map((path) => ({ value: path, name: path })),
    { value: createNew, name: "create a new key and copy it to the nodes (needs a password)" },
    { value: otherFile, name: "another file" },
    ...(used === "" ? [{ value: useDefaults, name: "none yet: set sshLoginKey later" }] : []),
  ];
}

async function checkNewKey(path: string, context: CliContext): Promise<LoginKeyChoice> {
  const { files } = context.ports;
  const expanded = expandHome(path, homeDirectory(context));
  for (const file of [expanded, `${expanded}.pub`]) {
    if (await files.stat(file) === undefined) continue;
    throw new UsageError(`"${file}" exists, and hakube never overwrites a key`, [
      `to use this key: --login-key ${path} without --make-login-key`,
    ]);
  }
  return { path, isNew: true };
}

async function checkExistingKey(
  path: string,
  context: CliContext,
): Promise<LoginKeyChoice & { readonly message?: string }> {
  const expanded = expandHome(path, homeDirectory(context));
  const info = path === "" ? undefined : await context.ports.files.stat(expanded);
  if (info?.kind === "file" || info?.kind === "symlink") return { path, isNew: false };
  throw new UsageError(`file not found: "${path}"`, [
    "to create a new key, add --make-login-key",
  ]);
}

function usageError(error: unknown): { readonly message: string } {
  if (error instanceof UsageError) return error;
  throw error;
}
