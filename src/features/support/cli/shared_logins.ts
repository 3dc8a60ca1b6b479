import { readAssetsUnverified } from "../../../assets/check_assets.ts";
import { shareLogins } from "../../../cli/session/prepare_login.ts";
import { type ReachedNodes, reachNodes } from "../../../cli/session/reach_nodes.ts";
import { allNodes, type NodeDefinition } from "../../../definition/cluster_definition.ts";
import { decodeText } from "../../../formats/decode_text.ts";
import type { Files, Prompter, SshConnection } from "../../../ports.ts";
import type { RootConnection } from "../../../runs/remote_script.ts";
import type { ClusterSpec } from "../../../spec/spec.ts";
import type { Collection } from "./collection.ts";

/** Seconds to wait for the login to a node. */
const timeoutSeconds = 8;

/**
 * Prepares one login to each node, which all reports share. So a node that is off costs its time limit only once.
 * @param connections closes them
 */
export async function reachOnce(
  spec: ClusterSpec,
  collection: Collection,
  connections: AsyncDisposableStack,
): Promise<ReachedNodes> {
  const { options, context, archive } = collection;
  const login = { ...options, timeoutSeconds, toleratesUnknownHosts: true };
  // Without usable assets, the user's own key may still be accepted.
  const assets = await archive.attempt(
    "the assets",
    () => readAssetsUnverified(spec, options.assetsDir, context.ports.files),
  );
  const ports = { ...context.ports, ...notingPasswords(collection) };
  const logins = await shareLogins(login, { ...context, ports });
  const nodes = allNodes(spec.definition);
  const access = connections.use(await reachNodes(spec, nodes, login, context, { assets, logins }));
  const opened = new Map<string, Promise<SshConnection>>();
  const open = async (node: NodeDefinition): Promise<SshConnection> =>
    stayingOpen(connections.use(await access.connect(node)));
  return {
    ...access,
    connect(node) {
      const connection = opened.get(node.nodeName) ?? open(node);
      opened.set(node.nodeName, connection);
      return connection;
    },
  };
}

function stayingOpen(connection: RootConnection): RootConnection {
  const { user, sudoPasswords, toleratesSudoLog = false } = connection;
  return {
    user,
    toleratesSudoLog,
    ...sudoPasswords && { sudoPasswords: sudoPasswords.bind(connection) },
    run: (command) => connection.run(command),
    interactive: (command) => connection.interactive(command),
    forward: (host, port) => connection.forward(host, port),
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
}

/** A node could repeat a password. hakube notes each on its way, because it can read a pipe or a keyboard only once. */
function notingPasswords(
  { options: { sshPasswordFile, sudoPasswordFile }, context, secrets }: Collection,
): { readonly files: Files; readonly prompter: Prompter } {
  const { files, prompter } = context.ports;
  return {
    files: {
      ...files,
      async read(path, maxBytes) {
        const bytes = await files.read(path, maxBytes);
        if (bytes && [sshPasswordFile, sudoPasswordFile].includes(path)) {
          secrets.addPasswords([decodeText(bytes).trim()]);
        }
        return bytes;
      },
    },
    prompter: {
      get interactive() {
        return prompter.interactive;
      },
      confirm: (question, initial) => prompter.confirm(question, initial),
      text: (question, options) => prompter.text(question, options),
      choose: (question, choices, signal) => prompter.choose(question, choices, signal),
      async secret(question) {
        const answer = await prompter.secret(question);
        secrets.addPasswords([answer]);
        return answer;
      },
    },
  };
}
