import assert from "node:assert/strict";
import { LineReader } from "../../../../src/runs/remote_script.ts";
import { expectSuccess } from "../../cluster/administrator.ts";
import { enterLab, inNetwork, machines } from "../../cluster/lab.ts";

const firstPort = 22000;
/** The connections of the relay itself have this group, so they are not sent back to it. */
const relayGroup = 65533;

/** Adds 100 ms to each round trip of SSH in the lab. A relay does that, because not every kernel has `netem`. */
export class DistantLink implements AsyncDisposable {
  readonly #input: WritableStreamDefaultWriter<Uint8Array>;
  readonly #output: LineReader;

  private constructor(private readonly relay: Deno.ChildProcess) {
    this.#input = relay.stdin.getWriter();
    this.#output = new LineReader(relay.stdout);
  }

  static async start(): Promise<DistantLink> {
    const addresses = Object.values(machines);
    const args = [
      ...[
        `--regid=${relayGroup}`,
        "--clear-groups",
        ...enterLab,
        Deno.execPath(),
        "run",
        "--no-config",
        "--allow-net",
      ],
      ...[`${import.meta.dirname}/relay.ts`, `${firstPort}`, ...addresses],
    ];
    const link = new DistantLink(
      new Deno.Command("setpriv", { args, stdin: "piped", stdout: "piped" }).spawn(),
    );
    assert.equal(await link.roundTrips(), 0);
    const rules = addresses.map((address, index) =>
      `ip daddr ${address} tcp dport 22 meta skgid != ${relayGroup} dnat to 127.0.0.1:${
        firstPort + index
      }`
    );
    const stdin = [
      "table ip distance {",
      "chain out {",
      "type nat hook output priority 0",
      ...rules,
      "}",
      "}\n",
    ].join("\n");
    await expectSuccess(inNetwork(["nft", "--file", "-"], { stdin }));
    return link;
  }

  /** The longest chain of messages since the last call in which each waited for the one before, with the login. */
  async roundTrips(): Promise<number> {
    await this.#input.write(Uint8Array.of(10));
    return Number(await this.#output.line());
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#input.close();
    await this.relay.status;
    await expectSuccess(inNetwork(["nft", "delete table ip distance"]));
  }
}
