import { outputOf } from "../../support/run_program.ts";
import { makeNamespace, type NetworkNamespace } from "../../support/node/node_network.ts";
import { makeKey, startSshd, type TestSshd } from "../../support/ssh/sshd.ts";
import { ProcessRig } from "../../support/process_rig.ts";

/** A chain of hosts. Each one reaches only its neighbors. */
const names = ["admin", "bastion", "inner", "target"] as const;
type Name = (typeof names)[number];

/**
 * An admin machine, a node that it cannot reach directly, and two jump hosts between them, each in its own network
 * namespace. `cluster.json` and `.ssh` are in the home directory on the admin machine.
 */
export class JumpSite extends ProcessRig implements AsyncDisposable {
  readonly sshds: ReadonlyMap<Name, TestSshd>;
  readonly #admin: NetworkNamespace;
  readonly #resources: AsyncDisposableStack;

  private constructor(
    admin: NetworkNamespace,
    sshds: ReadonlyMap<Name, TestSshd>,
    home: string,
    resources: AsyncDisposableStack,
  ) {
    super(home);
    this.#admin = admin;
    this.sshds = sshds;
    this.#resources = resources;
  }

  static async make(): Promise<JumpSite> {
    await using resources = new AsyncDisposableStack();
    const home = await Deno.makeTempDir({ prefix: "hakube-jump-" });
    resources.defer(() => Deno.remove(home, { recursive: true }));
    const spaces = new Map<Name, NetworkNamespace>();
    for (const name of names) spaces.set(name, resources.use(await makeNamespace()));
    for (const [index, name] of names.slice(0, -1).entries()) {
      await link(spaces, name, names[index + 1] ?? name, index + 1);
    }
    const sshds = new Map<Name, TestSshd>();
    for (const [name, space] of spaces) {
      if (name === "admin") continue;
      const config = ["AllowUsers *@10.90.*"];
      const sshd = resources.use(
        await startSshd({ enter: space.enter, everyAddress: true, config }),
      );
      await Deno.mkdir(`${home}/.ssh`, { recursive: true, mode: 0o700 });
      // Each host accepts a different key, so a key that is offered to the wrong host shows.
      await sshd.authorize(await makeKey(`${home}/.ssh/${name}`, "-t", "ed25519"));
      sshds.set(name, sshd);
    }
    const admin = spaces.get("admin");
    if (admin === undefined) throw new Error("no admin machine");
    return new JumpSite(admin, sshds, home, resources.move());
  }

  sshd(name: Name): TestSshd {
    const sshd = this.sshds.get(name);
    if (sshd === undefined) throw new Error(`no sshd on "${name}"`);
    return sshd;
  }

  /** The address of a host, as seen from the previous host in the chain. */
  addressOf(name: Name): string {
    return `10.90.${names.indexOf(name)}.2`;
  }

  /** A `Host` block for `~/.ssh/config`, with the key that the host accepts. */
  configBlock(name: Name, ...lines: string[]): string {
    const { port, target } = this.sshd(name);
    return [
      `Host ${name}`,
      `  HostName ${this.addressOf(name)}`,
      `  Port ${port}`,
      `  User ${target.user}`,
      `  IdentityFile ~/.ssh/${name}`,
      "  IdentitiesOnly yes",
      ...lines.map((line) => `  ${line}`),
      "",
    ].join("\n");
  }

  /** Writes a file in the home directory. */
  async write(path: string, text: string): Promise<void> {
    await Deno.writeTextFile(`${this.home}/${path}`, text, { mode: 0o600 });
  }

  /** Reads a file in the home directory. */
  async read(path: string): Promise<string> {
    return await Deno.readTextFile(`${this.home}/${path}`);
  }

  /** Writes a definition with one node. @param node additional keys of the node */
  async define(node: Readonly<Record<string, unknown>>): Promise<void> {
    const definition = {
      clusterName: "far",
      masterLoadBalancerAddress: "10.87.0.1",
      masters: [{ nodeName: "m0", privateIP: "10.88.0.10", ...node }],
    };
    await this.write("cluster.json", JSON.stringify(definition));
  }

  /** hakube runs on the admin machine. */
  override get command(): string[] {
    return [...this.#admin.enter, ...super.command];
  }

  override get environment(): Record<string, string> {
    return { ...super.environment, USER: "user" };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#resources[Symbol.asyncDispose]();
  }
}

/** Connects two hosts through a network: `.1` and `.2` of 10.90.NUMBER.0/24. */
async function link(
  spaces: ReadonlyMap<Name, NetworkNamespace>,
  from: Name,
  to: Name,
  number: number,
): Promise<void> {
  const [near, far] = [spaces.get(from), spaces.get(to)];
  if (near === undefined || far === undefined) throw new Error("no such host");
  const [here, there] = [`to-${to}`, `to-${from}`];
  const veth = ["name", here, "type", "veth", "peer", "name", there, "netns", `${far.pid}`];
  await outputOf([...near.enter, "ip", "link", "add", ...veth]);
  for (const [space, device, host] of [[near, here, 1], [far, there, 2]] as const) {
    const address = `10.90.${number}.${host}/24`;
    await outputOf([...space.enter, "ip", "address", "add", address, "dev", device]);
    await outputOf([...space.enter, "ip", "link", "set", device, "up"]);
    await outputOf([...space.enter, "ip", "link", "set", "lo", "up"]);
  }
}
