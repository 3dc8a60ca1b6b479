import {
  allNodes,
  type ClusterDefinition,
  namesOf,
  type NodeDefinition,
} from "../../definition/cluster_definition.ts";
import { findMovedLoginKeys } from "../../earlier/workspace/login_keys.ts";
import { UsageError } from "../../errors.ts";
import { safe, safeLines } from "../../safe_text.ts";
import type { KeyQuestions } from "../../ssh/key_questions.ts";
import type { CommandContext } from "../cli_context.ts";
import type { LoginFlags } from "../options.ts";

/** One command can log in with another key than `sshLoginKey`. The definition and its assets stay as they are. */

/**
 * Decides which of the user's keys is named for each node.
 * @throws UsageError if the option has a key in place of its path
 */
export async function findLoginKeys(
  nodes: readonly NodeDefinition[],
  { sshLoginKey }: LoginFlags,
  { directories, ports, terminal }: CommandContext,
): Promise<(node: NodeDefinition) => string | undefined> {
  // CI systems keep keys in variables, often in Base64. The error for a missing file would print them.
  if (/PRIVATE KEY|\n|^LS0tLS1CRUdJTi/.test(sshLoginKey ?? "")) {
    throw new UsageError(
      "--ssh-login-key and HAKUBE_SSH_LOGIN_KEY take a path, not the key itself",
      [
        "write the key into a file with mode 0600, and name that file",
      ],
    );
  }
  if (sshLoginKey) return () => sshLoginKey;
  const moved = await findMovedLoginKeys(nodes, directories().definition, ports.files);
  for (const [path, here] of moved) {
    terminal.err(safe`warning: using the SSH key ${here}, because ${path} does not exist\n`);
  }
  return ({ ssh }) => moved.get(ssh.loginKey ?? "") ?? ssh.loginKey;
}

/** Prints the lines for the definition that spare the user the question for a key next time. */
export function printChosenKeys(
  definition: ClusterDefinition,
  questions: KeyQuestions,
  home: string,
  { sshLoginKey }: LoginFlags,
  { directories, terminal }: CommandContext,
): void {
  const nodes = allNodes(definition);
  const { definitionFile = "the definition" } = directories();
  const key = /\.jsonc?$/i.test(definitionFile) ? '"sshLoginKey"' : "sshLoginKey";
  for (
    const [path, users] of Map.groupBy(nodes, ({ nodeName }) => questions.acceptedKey(nodeName))
  ) {
    if (path === undefined) continue;
    const scope = users.length === nodes.length ? "" : ` for ${namesOf(users).join(", ")}`;
    const shown = path.startsWith(`${home}/`) ? `~${path.slice(home.length)}` : path;
    terminal.err(safeLines([
      "",
      `To keep this SSH key${scope}, set it in ${definitionFile}, and render again:`,
      `  ${key}: ${JSON.stringify(shown)}`,
      ...sshLoginKey
        ? ["Also remove --ssh-login-key or HAKUBE_SSH_LOGIN_KEY, which take its place."]
        : [],
    ]));
  }
}
