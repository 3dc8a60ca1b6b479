import { fileURLToPath } from "node:url";
import { nodePaths } from "../../../src/spec/node_paths.ts";
import { makeNodeNetwork, type NodeNetwork } from "../node/node_network.ts";
import { outputOf } from "../run_program.ts";
import { type LineProgram, startLineProgram } from "../line_program.ts";

/** The real haproxy in front of fake API servers, and a client on its machine. */
export interface LoadBalancedServers extends AsyncDisposable {
  readonly network: NodeNetwork;
  readonly haproxy: LineProgram;
  /** Replaces the path that nodes use. */
  readonly statsSocket: string;
  /** See `api_client.ts`. */
  readonly client: LineProgram;
  /** See `api_server.ts`. Their names are `master0`, `master1` and so on. */
  readonly servers: ReadonlyMap<string, LineProgram>;
}

/**
 * Starts haproxy and the servers in separate networks, at the addresses of their machines.
 * @param configuration of haproxy
 */
export async function startLoadBalancer(
  balancer: string,
  masters: readonly string[],
  configuration: string,
): Promise<LoadBalancedServers> {
  await using made = new AsyncDisposableStack();
  const directory = await Deno.makeTempDir();
  made.defer(() => Deno.remove(directory, { recursive: true }));
  const file = (name: string): string => `${directory}/${name}`;
  const statsSocket = file("stats.sock");
  await Deno.writeTextFile(
    file("haproxy.cfg"),
    configuration.replace(nodePaths.apiProxySocket, statsSocket),
  );
  const key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"];
  const paths = ["-keyout", file("server.key"), "-out", file("server.crt")];
  await outputOf([
    "openssl",
    "req",
    "-x509",
    ...key,
    ...paths,
    "-days",
    "1",
    "-subj",
    "/CN=kubernetes",
  ]);
  const network = made.use(await makeNodeNetwork([...masters, balancer]));
  const servers = new Map<string, LineProgram>();
  for (const [index, address] of masters.entries()) {
    const name = `master${index}`;
    const words = denoProgram(
      "api_server.ts",
      name,
      address,
      file("server.crt"),
      file("server.key"),
    );
    const server = made.use(startLineProgram([...network.enter(address), ...words]));
    servers.set(name, server);
    await server.until(/^listening$/);
  }
  const words = ["/usr/sbin/haproxy", "-W", "-db", "-f", file("haproxy.cfg")];
  const haproxy = made.use(startLineProgram([...network.enter(balancer), ...words]));
  await haproxy.until(/Loading success/);
  const client = made.use(startLineProgram([
    ...network.enter(balancer),
    ...denoProgram("api_client.ts", balancer),
  ]));
  const parts = made.move();
  return {
    network,
    haproxy,
    statsSocket,
    client,
    servers,
    [Symbol.asyncDispose]: () => parts.disposeAsync(),
  };
}

/** The command line that runs a program from this folder. */
export function denoProgram(name: string, ...args: string[]): string[] {
  const path = fileURLToPath(new URL(name, import.meta.url));
  const permissions = ["--allow-net", "--allow-read", "--allow-env"];
  return [Deno.execPath(), "run", "--quiet", "--no-check", ...permissions, path, ...args];
}
