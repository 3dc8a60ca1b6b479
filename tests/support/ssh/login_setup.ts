import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { denoClock } from "../../../src/adapters/deno_clock.ts";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { denoRandom } from "../../../src/adapters/deno_random.ts";
import { Ssh2 } from "../../../src/adapters/ssh2/ssh2.ts";
import type { NodeDefinition, SshSettings } from "../../../src/definition/cluster_definition.ts";
import { ConnectionError, type ConnectionFailure } from "../../../src/errors.ts";
import type { BuiltInConnectorOptions } from "../../../src/ssh/built_in_connector.ts";
import type { SshConnection } from "../../../src/ports.ts";
import { resolvedNode } from "../samples/resolved_definition.ts";
import { noTerminal } from "../fakes/typing_prompter.ts";
import { outputOf } from "../run_program.ts";
import { makeKey, type TestSshd } from "./sshd.ts";

/** Ports for a login with the built-in SSH client, without a user who answers questions. */
export const loginPorts: BuiltInConnectorOptions["ports"] = {
  files: denoFiles,
  ssh: new Ssh2({ agentSocket: undefined }),
  prompter: noTerminal,
  clock: denoClock,
  random: denoRandom,
};

/** Settings for a login. The home directory is the sshd's directory: `.ssh/config` and `assets` are there. */
export function loginSettings(
  { directory, target }: TestSshd,
  overrides: Partial<BuiltInConnectorOptions> = {},
): BuiltInConnectorOptions {
  return {
    ports: loginPorts,
    home: directory,
    environment: (name) => name === "USER" ? target.user : undefined,
    assetsDirectory: `${directory}/assets`,
    clusterKey: () => Promise.resolve(undefined),
    acceptNewHostKeys: true,
    concurrency: 50,
    approveHostKeys: () => Promise.resolve(false),
    warn: () => {},
    ...overrides,
  };
}

/** Nodes that have only SSH settings. */
export function nodesWith(count: number, ssh: Partial<SshSettings>): NodeDefinition[] {
  return Array.from({ length: count }, (_, index) => {
    const node = resolvedNode("worker", `w${index}`, `10.88.${index >> 8}.${index & 255}`);
    return { ...node, ssh: { ...node.ssh, ...ssh } };
  });
}

/** Writes the `~/.ssh/config` for {@link loginSettings}, and creates the assets directory. */
export async function writeConfig({ directory }: TestSshd, text: string): Promise<void> {
  await Deno.mkdir(`${directory}/.ssh`, { recursive: true, mode: 0o700 });
  await Deno.mkdir(`${directory}/assets`, { recursive: true, mode: 0o700 });
  await Deno.writeTextFile(`${directory}/.ssh/config`, text, { mode: 0o600 });
}

/** Counts the established connections to a local port. */
export async function countConnections(port: number): Promise<number> {
  return (await connections(port)).split("\n").filter((line) => line !== "").length;
}

/** Breaks all connections to a port by killing the server processes. */
export async function breakConnections(port: number): Promise<void> {
  for (const [, pid] of (await connections(port)).matchAll(/"sshd[^"]*",pid=(\d+)/g)) {
    try {
      Deno.kill(Number(pid), "SIGKILL");
    } catch (error) {
      // sshd has two processes per connection. The second may exit with the first.
      if (!(error instanceof Deno.errors.NotFound)) throw error;
    }
  }
}

function connections(port: number): Promise<string> {
  return outputOf(["ss", "-H", "-t", "-n", "-p", "state", "established", `sport = :${port}`]);
}

/** Matches a ConnectionError with this failure. Its message and hints must contain all these parts. */
export function failsWith(
  failure: ConnectionFailure,
  ...parts: string[]
): (error: unknown) => boolean {
  return (error) => {
    assert.ok(error instanceof ConnectionError, String(error));
    const text = [error.message, ...error.hints].join("\n");
    assert.equal(error.failure, failure, text);
    for (const part of parts) assert.ok(text.includes(part), `"${part}" is missing in: ${text}`);
    return true;
  };
}

/** Creates a key that all these servers accept. @returns its path */
export async function keyFor(...servers: TestSshd[]): Promise<string> {
  const path = `${servers[0]?.directory}/key-${crypto.randomUUID()}`;
  const publicKey = await makeKey(path, "-t", "ed25519");
  for (const server of servers) await server.authorize(publicKey);
  return path;
}

/** Runs a command. @returns its standard output */
export async function run(connection: SshConnection, command: string): Promise<string> {
  const channel = await connection.run(command);
  const chunks = await Array.fromAsync(channel.stdout);
  await channel.exit;
  return new TextDecoder().decode(Buffer.concat(chunks)).trim();
}

export async function close(connections: readonly SshConnection[]): Promise<void> {
  await Promise.all(connections.map((connection) => connection[Symbol.asyncDispose]()));
}
