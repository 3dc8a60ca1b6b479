import { Buffer } from "node:buffer";
import { semaphore } from "../../concurrency.ts";
import { ConnectionError } from "../../errors.ts";
import type { PackSession } from "./pack_session.ts";
import type { Content } from "./stored_pack.ts";

/** How one master serves its entries, and how the others reach it. */
export interface OfferAccess {
  /** `ADDRESS:PORT` of its mirror. */
  readonly address: string;
  /** A random path. Until the mirror runs, nothing else keeps strangers from the entries. */
  readonly secretName: string;
  /** With its key. */
  readonly certificate: string;
  readonly ca: string;
  /** For `curl --config`. */
  readonly login: string;
}

/** `offer` in `lib/sessions/pack.sh` ends if it hears nothing for some times as long. */
const renewMilliseconds = 10_000;

/** By the exit code of curl. */
const causes: Readonly<Record<number, string>> = {
  7: "the connection was refused",
  28: "there is no answer; a firewall may block the port",
  127: "curl is not installed",
};

/** One master hands the entries of a pack to the others, so that they cross the administrator's connection only once. */
export class PackOffer implements AsyncDisposable {
  readonly #timer: ReturnType<typeof setInterval>;
  /** On a new master, the server answers one request at a time. */
  readonly #inTurn = semaphore(1);

  private constructor(private readonly session: PackSession, private readonly access: OfferAccess) {
    // If this session is lost, the next copy fails, and says so.
    this.#timer = setInterval(() => session.ask("renew").catch(() => {}), renewMilliseconds);
  }

  /**
   * @param session it belongs to the offer from here on
   * @returns undefined if the master cannot serve, for example with the scripts of an earlier release
   */
  static async start(session: PackSession, access: OfferAccess): Promise<PackOffer | undefined> {
    try {
      await session.ask("offer", access.secretName, access.address, base64(access.certificate));
      return new PackOffer(session, access);
    } catch (error) {
      await session[Symbol.asyncDispose]();
      if (error instanceof ConnectionError) return undefined;
      throw error;
    }
  }

  /** Lets another master download an entry. @returns why that has failed, or undefined */
  async copy({ sha256, size }: Content, to: PackSession): Promise<string | undefined> {
    const { address, secretName, ca, login } = this.access;
    const configuration = `${login}url = "https://${address}/offer-${secretName}/${sha256}"\n`;
    const { result, curl = 0 } = await this.#inTurn(() =>
      to.ask("take", sha256, `${size}`, base64(ca), base64(configuration))
    );
    if (result === "stored") return undefined;
    const cause = curl === 0 ? "a part is damaged" : causes[curl] ?? `curl has exit code ${curl}`;
    return `cannot copy the pack from "${this.session.nodeName}" at ${address}: ${cause}`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#timer);
    await this.session[Symbol.asyncDispose]();
  }
}

function base64(text: string): string {
  return Buffer.from(text).toString("base64");
}
