import { dirname } from "node:path";
import { createEd25519KeyFile, extractPublicKey } from "../../../assets/openssh_key.ts";
import { builtInPrograms } from "../../../assets/scripts/library.ts";
import type { NodeDefinition } from "../../../definition/cluster_definition.ts";
import { ConnectionError, UsageError } from "../../../errors.ts";
import type { SshConnection } from "../../../ports.ts";
import { expandHome } from "../../../ssh/expand_value.ts";
import { homeDirectory } from "../../../workspace/context.ts";
import { readPasswordFile } from "../../../workspace/secrets/secret_file.ts";
import type { InitOptions } from "./init_options.ts";
import { type AccessOptions, authorizeKey, prepareAccess } from "./node_access.ts";
import { quoteForShell } from "../../../quote_for_shell.ts";

/**
 * Creates an SSH key and copies it to the nodes. The key is saved after the login has worked on all nodes, and before the
 * first node gets it. So no node ever authorizes a key that is not saved.
 * @param path of the key, which must not exist
 * @param nodes without the new key in their settings
 * @throws ConnectionError, UsageError, InterruptedError before anything is written, unless a node fails after the login
 */
export async function createAndCopyKey(
  path: string,
  nodes: readonly NodeDefinition[],
  options: InitOptions,
  access: AccessOptions,
): Promise<void> {
  const { context } = access;
  const { files, random } = context.ports;
  const where = nodes.length === 1 ? `${nodes[0]?.nodeName}` : `all ${nodes.length} nodes`;
  const password = await readPassword(where, options, access);
  const login = await prepareAccess(nodes, access, password);
  await using _jumpHosts = login;
  const connections: { node: NodeDefinition; connection: SshConnection }[] = [];
  try {
    for (const node of nodes) connections.push({ node, connection: await login.connect(node) });
    const home = homeDirectory(context);
    const expanded = expandHome(path, home);
    const key = createEd25519KeyFile(random.bytes(32), `hakube ${context.startedBy()}`);
    const publicKey = `${extractPublicKey(key)} hakube ${context.startedBy()}`;
    await files.makeDirectory(dirname(expanded), 0o700);
    await writeNew(`${expanded}.pub`, `${publicKey}\n`, 0o644);
    await writeNew(expanded, key, 0o600);
    const program = await builtInPrograms(files).program("authorize_key");
    const codes = await Promise.all(
      connections.map(({ connection }) => authorizeKey(connection, program, publicKey)),
    );
    const failed = connections.filter((_, index) => codes[index] !== 0);
    if (failed.length > 0) throw copyFailedError(path, failed.map(({ node }) => node.nodeName));
  } finally {
    await Promise.all(connections.map(({ connection }) => connection[Symbol.asyncDispose]()));
  }

  async function writeNew(file: string, text: string, mode: number): Promise<void> {
    const isNew = await files.createNew(file, new TextEncoder().encode(text), mode);
    if (!isNew) {
      throw new UsageError(`"${file}" was created in the meantime`, ["name another file"]);
    }
  }
}

/** Returns the password for nodes that have no key yet. It asks only once. @throws UsageError */
export async function readPassword(
  where: string,
  { sshPasswordFile }: InitOptions,
  { context, typed }: AccessOptions,
): Promise<string> {
  if (sshPasswordFile !== undefined) {
    return await readPasswordFile(context.ports.files, sshPasswordFile, "--ssh-password-file");
  }
  const { prompter } = context.ports;
  if (!prompter.interactive) {
    throw new UsageError("--make-login-key needs the SSH password of the nodes", [
      "add --ssh-password-file FILE, where FILE has mode 0600",
    ]);
  }
  return typed.password ??= await prompter.secret(`SSH password for ${where}, to copy the key:`);
}

function copyFailedError(path: string, names: readonly string[]): ConnectionError {
  return new ConnectionError("login-key", `could not copy the key to ${names.join(", ")}`, [
    `check ~/.ssh on the node, then run: ssh-copy-id -i ${quoteForShell(`${path}.pub`)} USER@NODE`,
  ]);
}
