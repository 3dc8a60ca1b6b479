import type { NodeDefinition } from "../../../definition/cluster_definition.ts";
import type { Draft } from "../../../definition/edit/new_definition.ts";
import { chooseAddress } from "../host_addresses.ts";
import type { SshConfigHost } from "../node_names.ts";
import { sshConfigHosts } from "../ssh_config_hosts.ts";
import { safe } from "../../../safe_text.ts";
import { type AnswerOptions, answerQuestions } from "./answer_questions.ts";
import type { InitOptions } from "./init_options.ts";
import type { LoginKeyChoice } from "./login_key.ts";
import { type AccessOptions, prepareAccess, readAddresses } from "./node_access.ts";
import { readPassword } from "./put_key.ts";
import { questions } from "./questions.ts";

export interface LookupOptions {
  readonly asking: AnswerOptions;
  readonly options: InitOptions;
  readonly access: AccessOptions;
  /** Asks only the first time. */
  readonly chooseKey: (draft: Draft) => Promise<LoginKeyChoice>;
}

const loginQuestions = questions.filter(({ option }) => ["loginUser", "jumpHost"].includes(option));

/**
 * Logs in to machines of which the user has given only the names, and finds their addresses. Later questions depend on
 * the addresses, so those about the login come early.
 * @throws ConnectionError, UsageError, InterruptedError
 */
export async function lookUpHosts(
  names: readonly string[],
  draft: Draft,
  { asking, options, access, chooseKey }: LookupOptions,
): Promise<SshConfigHost[]> {
  const hosts = await sshConfigHosts(access.context, names);
  const template = await loginTemplate(names, draft, {
    ...asking,
    hosts: [...asking.hosts, ...hosts],
  });
  const key = await chooseKey(draft);
  const loginKey = key.isNew ? undefined : key.path ?? template.ssh.loginKey;
  const nodes = names.map((host): NodeDefinition => (
    { ...template, nodeName: host, ssh: { ...template.ssh, host, loginKey } }
  ));
  const password = key.isNew ? await readPassword("all nodes", options, access) : undefined;
  await using login = await prepareAccess(nodes, access, password);
  const found: SshConfigHost[] = [];
  for (const [name, addresses] of await readAddresses(login, nodes)) {
    const address = await chooseAddress(name, addresses, options.nodeNetwork, asking.prompter);
    if (!options.quiet && !options.json) {
      access.context.terminal.err(safe`using ${address} for ${name}\n`);
    }
    const user = hosts.find((host) => host.name === name)?.user;
    found.push({ name, address, user, isLookedUp: true });
  }
  return found;
}

/** Returns a node with the SSH settings that the definition will give to all nodes. */
async function loginTemplate(
  [firstName = ""]: readonly string[],
  draft: Draft,
  asking: AnswerOptions,
): Promise<NodeDefinition> {
  const settings = Object.entries(draft).filter(([key]) => key.startsWith("ssh"));
  // The first master decides which user is the default.
  const sshHost = draft.masters === undefined ? firstName : draft.masters[0]?.sshHost;
  // A definition needs an address. This one is reserved for examples, and nothing connects to it.
  const masters = [{ nodeName: "master0", privateIP: "192.0.2.1", ...(sshHost && { sshHost }) }];
  const start = { ...Object.fromEntries(settings), masters };
  const answered = await answerQuestions(loginQuestions, start, asking);
  const [node] = (await asking.checker.check(JSON.stringify(answered))).definition.masters;
  if (node === undefined) throw new Error("the definition has lost its master");
  return node;
}
