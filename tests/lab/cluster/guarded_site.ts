import { fileURLToPath } from "node:url";
import { Administrator, expectSuccess } from "./administrator.ts";
import { guarded, type LabDefinition, siteLogin } from "./guarded_definition.ts";
import {
  cache,
  gateway,
  inNetwork,
  lab,
  labDefinition,
  loadBalancer,
  machines,
  masters,
  networkNamespace,
} from "./lab.ts";

const nameServer = fileURLToPath(new URL("name_server.ts", import.meta.url));

/**
 * Three machines, a proxy, and mirrors with TLS and a login. Records all names and addresses that the machines contact.
 */
export class GuardedSite implements AsyncDisposable {
  readonly #nameServer: Deno.ChildProcess;

  private constructor(readonly admin: Administrator, nameServer: Deno.ChildProcess) {
    this.#nameServer = nameServer;
  }

  /** Creates fresh machines and their definition. */
  static async make(): Promise<GuardedSite> {
    const admin = await Administrator.make();
    await lab("down");
    await lab("serve", "--tls");
    await lab("proxy");
    const site = new GuardedSite(admin, await startNameServer());
    try {
      await recordAddresses();
      const machineArguments = masters.map((name) => `${name}=${machines[name]}`);
      await lab("up", "--key", `${admin.key}.pub`, ...machineArguments);
      await Deno.copyFile(`${cache}/tls/ca.crt`, `${admin.directory}/site-ca.pem`);
      await site.writeLogin(siteLogin);
      await site.define(guarded);
      return site;
    } catch (error) {
      await site[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Writes a changed copy of the lab's definition. It has only masters, which share a virtual IP. */
  async define(change: (definition: LabDefinition) => object): Promise<void> {
    const { workers: _, ...lab } = await labDefinition(this.admin.key) as LabDefinition;
    await this.admin.define({
      ...change(lab),
      masterLoadBalancerAddress: loadBalancer,
      masterFQDNs: undefined,
      loadBalancer: { type: "keepalived" },
    });
  }

  async writeLogin(text: string): Promise<void> {
    await Deno.writeTextFile(`${this.admin.directory}/mirror.login`, `${text}\n`, { mode: 0o600 });
  }

  /**
   * Measures how long the API is unavailable at its address, from the start of the work until the API has answered ten
   * times in a row afterwards.
   * @returns the longest time between two successful answers, in seconds
   */
  async outageDuring(work: () => Promise<unknown>): Promise<number> {
    const { directory } = this.admin;
    const watch = `${directory}/outage.sh`;
    await Deno.writeTextFile(watch, watchScript);
    const url = `https://${loadBalancer}:6443/readyz`;
    const ca = `${directory}/assets/pki/kubernetes/ca.crt`;
    const longest = expectSuccess(inNetwork(["bash", watch, ca, url, `${directory}/happened`]));
    await work();
    await Deno.writeTextFile(`${directory}/happened`, "");
    const seconds = Number(await longest);
    await Deno.remove(`${directory}/happened`);
    return seconds;
  }

  /** Returns the requested host names, and the addresses outside this site that were contacted. */
  async contacted(): Promise<{ names: string[]; addresses: string[] }> {
    const set = await expectSuccess(
      inNetwork(["nft", "-j", "list", "set", "ip", "elsewhere", "seen"]),
    );
    const { nftables } = JSON.parse(set);
    const addresses = nftables.flatMap((part: { set?: { elem?: string[] } }) =>
      part.set?.elem ?? []
    );
    const names = await Deno.readTextFile(namesFile);
    return { names: [...new Set(names.split("\n").filter((name) => name !== ""))], addresses };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#nameServer.kill();
    await this.#nameServer.status;
    await this.admin[Symbol.asyncDispose]();
    await Deno.remove(namesFile);
  }
}

const namesFile = `${await Deno.makeTempDir({ prefix: "hakube-names-" })}/names`;

/** Starts a name server that knows no names, and records the requested ones. */
async function startNameServer(): Promise<Deno.ChildProcess> {
  await Deno.writeTextFile(namesFile, "");
  const program = ["run", "--quiet", "--no-check", "--allow-all", nameServer, gateway, namesFile];
  const { stdout } = await inNetwork(["readlink", "/proc/self/ns/net"]);
  if (stdout === "") throw new Error("the lab's network does not exist");
  const child = new Deno.Command("nsenter", {
    args: [`--net=/run/netns/${networkNamespace}`, Deno.execPath(), ...program],
    stdin: "null",
    stdout: "piped",
    stderr: "inherit",
  }).spawn();
  // It prints a line when it listens.
  const reader = child.stdout.getReader();
  await reader.read();
  reader.releaseLock();
  return child;
}

/** Records the packets' destination addresses outside the lab's network. */
async function recordAddresses(): Promise<void> {
  const here = gateway.replace(/\.1$/, ".0/24");
  const rules = `table ip elsewhere {
    set seen { type ipv4_addr; flags dynamic; size 65535; }
    chain sent {
      type filter hook prerouting priority -300;
      iifname "hkbr0" ip daddr != { ${here}, 10.244.0.0/16, 10.96.0.0/12, 224.0.0.0/4 } add @seen { ip daddr }
    }
  }`;
  await expectSuccess(inNetwork(["nft", "-f", "-"], { stdin: rules }));
}

const watchScript = `
  longest=0 good=0 last=$EPOCHREALTIME
  while [ $good -lt 10 ]; do
    if curl --silent --fail --output /dev/null --max-time 1 --cacert "$1" "$2"; then
      now=$EPOCHREALTIME
      gap=$(((\${now/./} - \${last/./}) / 1000)) last=$now
      [ $gap -le $longest ] || longest=$gap
      if [ -e "$3" ]; then good=$((good + 1)); fi
    else
      good=0
    fi
    read -r -t 0.1 <> <(:) || true
  done
  echo $((longest / 1000)).$(printf %03d $((longest % 1000)))
`;
