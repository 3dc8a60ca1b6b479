import type { z } from "zod";
import { parseJson } from "../formats/read_json.ts";
import type { SshConnection } from "../ports.ts";
import { type RemoteScript, type RemoteSession, startAsRoot } from "./remote_script.ts";

/** The schema of the answer to each request, by the request's name. */
export type AnswerTypes = Readonly<Record<string, z.ZodType>>;

/** A script that runs as root on a node and answers each request with one line of JSON. */
export interface RequestScript<Known extends AnswerTypes> {
  readonly program: RemoteScript;
  readonly answers: Known;
  /** Timeout of an answer. Whatever the script itself waits for needs a shorter one. */
  readonly answerSeconds: number;
  /** In bytes, if answers can be longer than 64 KiB. */
  readonly maxAnswerLength?: number;
}

/** A running {@link RequestScript}. Its answers are validated, because a node may be compromised. */
export class RequestSession<Known extends AnswerTypes> implements AsyncDisposable {
  readonly nodeName: string;
  readonly #session: RemoteSession;
  readonly #script: RequestScript<Known>;
  /** The script reads one request after another, and answers in that order. These are the ends of both queues. */
  #lastSent: Promise<unknown> = Promise.resolve();
  #lastAnswered: Promise<string | undefined> = Promise.resolve(undefined);

  private constructor(session: RemoteSession, script: RequestScript<Known>) {
    this.nodeName = session.nodeName;
    this.#session = session;
    this.#script = script;
  }

  /** @throws ConnectionError `sudo` when the script cannot run as root, `lost` */
  static async open<Known extends AnswerTypes>(
    connection: SshConnection,
    script: RequestScript<Known>,
    nodeName: string,
  ): Promise<RequestSession<Known>> {
    return new RequestSession(await startAsRoot(connection, script.program, nodeName), script);
  }

  /**
   * Sends a request and waits for its answer. A request does not wait for the answers to earlier ones, so several
   * of them cost one round trip. After a failure, the session is out of step, and all later requests fail too.
   * @param args words without spaces
   * @throws ConnectionError `lost` when the answer is late or invalid
   */
  ask<Request extends keyof Known & string>(
    request: Request,
    ...args: string[]
  ): Promise<z.infer<Known[Request]>> {
    return this.send(request, args, []);
  }

  /** Like {@link ask}, for a request that is followed by bytes. */
  async send<Request extends keyof Known & string>(
    request: Request,
    args: readonly string[],
    body: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
    answerSeconds = this.#script.answerSeconds,
  ): Promise<z.infer<Known[Request]>> {
    const { channel, reader } = this.#session;
    const { answers, maxAnswerLength } = this.#script;
    const sent = this.#lastSent = this.#lastSent.then(async () => {
      await this.#session.send([request, ...args].join(" "));
      for await (const chunk of body) await channel.write(chunk);
    });
    const late = `did not answer "${request}" within ${answerSeconds} s`;
    const line = await (this.#lastAnswered = Promise.all([sent, this.#lastAnswered])
      .then(() => this.#session.within(reader.line(maxAnswerLength), answerSeconds, late)));
    if (line === undefined) {
      throw this.#session.lost(`disconnected before it answered "${request}"`);
    }
    const answer = answers[request]?.safeParse(parseJson(line));
    if (!answer?.success) throw this.#session.lost(`sent an invalid answer to "${request}"`);
    // The compiler cannot match a schema that was looked up to its request.
    return answer.data as z.infer<Known[Request]>;
  }

  /** Stops the script and everything that it started. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#session.close(this.#script.answerSeconds);
  }
}
