import type { UnverifiedAssets } from "../../assets/check_assets.ts";
import type { LoadedCluster } from "../../cluster/live_cluster.ts";
import type { NodeDefinition } from "../../definition/cluster_definition.ts";
import { AssetsError, UsageError } from "../../errors.ts";
import { formatAddress, type Ports, type Prompter } from "../../ports.ts";
import { safe, safeLines } from "../../safe_text.ts";
import { type ClusterSpec, sshKeyPath } from "../../spec/spec.ts";
import { BuiltInConnector } from "../../ssh/built_in_connector.ts";
import type { PresentedKey } from "../../ssh/host_key_approval.ts";
import { LoginKeys } from "../../ssh/login_keys.ts";
import { LoginPasswords } from "../../ssh/login_passwords.ts";
import type { NodeConnector } from "../../ssh/node_connector.ts";
import { OpenSshConnector } from "../../ssh/openssh_connector.ts";
import { askInTurn } from "../../ssh/prompt_queue.ts";
import { homeDirectory } from "../../workspace/context.ts";
import type { CommandContext } from "../cli_context.ts";
import type { LoginFlags } from "../options.ts";
import { readPasswordFile } from "../../workspace/secrets/secret_file.ts";
import { KeyQuestions } from "../../ssh/key_questions.ts";
import { findLoginKeys, printChosenKeys } from "./other_login_keys.ts";

export type LoginOptions = LoginFlags & {
  readonly assetsDir: string;
  readonly dryRun?: true | undefined;
  /** Number of parallel connections. */
  readonly concurrency: number;
  /** Time limit for each login, unless the user's configuration has a ConnectTimeout. */
  readonly timeoutSeconds?: number;
  /** The command goes on without the nodes whose host keys are unknown. */
  readonly toleratesUnknownHosts?: boolean;
};

/** A cluster that may have no assets yet. */
type KnownCluster = Pick<LoadedCluster, "spec"> & {
  readonly assets: Pick<UnverifiedAssets, "clusterRecord" | "read"> | undefined;
};

/**
 * Finds keys and passwords for these nodes, and verifies their host keys. Asks the user if necessary.
 * @throws ConnectionError `login-key`, `host-key-unknown`
 */
export type PrepareLogin = (
  cluster: KnownCluster,
  nodes: readonly NodeDefinition[],
) => Promise<NodeConnector>;

/**
 * All logins from the returned function share keys and passwords, so the user types each only once.
 * @throws UsageError for a password file
 */
export async function shareLogins(
  options: LoginOptions,
  context: CommandContext,
  prompter: Prompter = context.ports.prompter,
): Promise<PrepareLogin> {
  const ports = { ...context.ports, prompter: askInTurn(prompter) };
  const passwords = await readPasswords(options, ports);
  const home = homeDirectory(context);
  const warn = (message: string): void => context.terminal.err(safe`warning: ${message}\n`);
  const loginKeys = new LoginKeys({ ...ports, home, warn, keyOptional: passwords.canLogIn });
  const keyQuestions = new KeyQuestions(ports, home);
  return async ({ spec, assets }, nodes) => {
    const common = {
      ports,
      home,
      assetsDirectory: options.assetsDir,
      clusterKey: (node: NodeDefinition) => clusterKey(spec, assets, node),
      acceptNewHostKeys: options.acceptNewHostKeys ?? false,
      passwords,
      keyQuestions,
      timeoutSeconds: options.timeoutSeconds,
    };
    const loginKey = await findLoginKeys(nodes, options, context);
    context.atEnd(
      "chosen keys",
      () => printChosenKeys(spec.definition, keyQuestions, home, options, context),
    );
    if (options.sshTransport === "openssh") {
      return await OpenSshConnector.prepare(nodes, { ...common, loginKey });
    }
    const withKeys = nodes.map((node) => ({
      ...node,
      ssh: { ...node.ssh, loginKey: loginKey(node) },
    }));
    return await BuiltInConnector.prepare(withKeys, {
      ...common,
      loginKeys,
      environment: context.environment,
      concurrency: options.concurrency,
      toleratesUnknownHosts: options.toleratesUnknownHosts,
      sharesHostKeys: spec.definition.recipients.length > 0 && context.secrets.isStrict &&
        !options.dryRun,
      approveHostKeys: (unknown) => approveHostKeys(unknown, ports.prompter),
      warn,
    });
  };
}

async function readPasswords(
  { sshTransport, sshPasswordFile, sudoPasswordFile }: LoginFlags,
  { files, prompter }: Pick<Ports, "files" | "prompter">,
): Promise<LoginPasswords> {
  if (sshTransport === "openssh" && sshPasswordFile !== undefined) {
    throw new UsageError("--ssh-password-file does not work with --ssh-transport openssh", [
      "remove --ssh-transport openssh, or type the password in a terminal",
    ]);
  }
  const password = async (path: string | undefined, option: string) =>
    path === undefined ? undefined : await readPasswordFile(files, path, option);
  return new LoginPasswords({
    prompter,
    login: await password(sshPasswordFile, "--ssh-password-file"),
    sudo: await password(sudoPasswordFile, "--sudo-password-file"),
  });
}

/** Lists all unknown host keys, and asks once whether to trust them. */
export async function approveHostKeys(
  unknown: readonly PresentedKey[],
  prompter: Prompter,
): Promise<boolean> {
  const list = unknown.map(({ host, key }) =>
    `  ${host.nodeName} (${formatAddress(host)}) ${key.type} ${key.fingerprint}`
  );
  return await prompter.confirm(
    safe`Unknown host keys:\n${safeLines(list)}Trust them, and save them in the assets directory?`,
  );
}

/**
 * Returns the cluster's SSH key for a node. The installation authorizes it.
 * @returns undefined before the installation, and in a clone without private keys
 */
export async function clusterKey(
  { definition }: ClusterSpec,
  assets: Pick<UnverifiedAssets, "clusterRecord" | "read"> | undefined,
  { nodeName }: NodeDefinition,
): Promise<string | undefined> {
  if (assets?.clusterRecord === undefined) return undefined;
  const bytes = await assets.read(sshKeyPath(definition, nodeName)).catch((error: unknown) => {
    // A command that needs this key has checked it. Others try the user's own.
    if (!(error instanceof AssetsError)) throw error;
    return undefined;
  });
  return bytes && new TextDecoder().decode(bytes);
}
