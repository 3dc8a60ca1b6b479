import { LineReader } from "../../../src/runs/remote_script.ts";
import { outputOf } from "../run_program.ts";

/** A private network for some nodes. Each node has one address and a loopback, and reaches the others. */
export interface NodeNetwork extends AsyncDisposable {
  /** The start of a command line that runs in the network of the node with this address. */
  enter(address: string): string[];
}

/**
 * Creates a switch with one network namespace per node. Disposing the result removes them all.
 * @param addresses all in the same /24
 * @throws Error when the machine does not allow it
 */
export async function makeNodeNetwork(addresses: readonly string[]): Promise<NodeNetwork> {
  await using stack = new AsyncDisposableStack();
  const hub = stack.use(await makeNamespace());
  await outputOf([...hub.enter, "ip", "link", "add", "name", "switch", "type", "bridge"]);
  await outputOf([...hub.enter, "ip", "link", "set", "switch", "up"]);
  const nodes = new Map<string, NetworkNamespace>();
  for (const [index, address] of addresses.entries()) {
    const node = stack.use(await makeNamespace());
    const port = `port${index}`;
    const link = ["name", port, "type", "veth", "peer", "name", "eth0", "netns", `${node.pid}`];
    await outputOf([...hub.enter, "ip", "link", "add", ...link]);
    await outputOf([...hub.enter, "ip", "link", "set", port, "master", "switch", "up"]);
    await outputOf([...node.enter, "ip", "address", "add", `${address}/24`, "dev", "eth0"]);
    for (const name of ["lo", "eth0"]) {
      await outputOf([...node.enter, "ip", "link", "set", name, "up"]);
    }
    nodes.set(address, node);
  }
  const resources = stack.move();
  return {
    enter(address) {
      const node = nodes.get(address);
      if (node === undefined) throw new Error(`no node at ${address}`);
      return node.enter;
    },
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}

/** A new network namespace. All its interfaces are down. */
export interface NetworkNamespace extends AsyncDisposable {
  /** The process that holds the namespace. */
  readonly pid: number;
  /** The start of a command line that runs in the namespace. */
  readonly enter: string[];
}

/** Creates a network namespace. The process that holds it exits when its standard input closes. */
export async function makeNamespace(): Promise<NetworkNamespace> {
  const args = ["--net", "--", "/bin/bash", "-c", "echo; read -r _ || true"];
  const holder = new Deno.Command("unshare", { args, stdin: "piped", stdout: "piped" }).spawn();
  const output = new LineReader(holder.stdout);
  const stop = async (): Promise<void> => {
    await holder.stdin.close().catch(() => {});
    await Array.fromAsync(output.rest());
    await holder.status;
  };
  if (await output.line() === undefined) {
    await stop();
    throw new Error("this test needs root and the right to make network namespaces");
  }
  return {
    pid: holder.pid,
    enter: ["nsenter", `--net=/proc/${holder.pid}/ns/net`, "--"],
    [Symbol.asyncDispose]: stop,
  };
}
