import { Buffer } from "node:buffer";
import * as z from "zod";
import { pack } from "tar-stream";
import { PreconditionError } from "../../errors.ts";
import type { SshConnection } from "../../ports.ts";
import { RequestSession } from "../../runs/request_session.ts";

const text = z.string().transform((encoded) => Buffer.from(encoded, "base64").toString("utf8"));
const answer = z.object({ code: z.int(), output: text, errors: text });
const answers = { architecture: answer, unpack: answer, chart: answer, kustomize: answer };

export type SentFile = readonly [path: string, content: Uint8Array | string];

/** Renders add-ons on a machine that need not be part of a cluster. Its methods throw PreconditionError and ConnectionError. */
export class RenderSession implements AsyncDisposable {
  #directories = 0;

  private constructor(
    private readonly session: RequestSession<typeof answers>,
    private readonly hideSecrets: (text: string) => string,
  ) {}

  /** @param text of `lib/sessions/render.sh` */
  static async open(
    connection: SshConnection,
    name: string,
    text: string,
    hideSecrets: (text: string) => string,
  ): Promise<RenderSession> {
    const program = {
      name: "hakube-render",
      text,
      args: [],
      greeting: '{"hakube":"render","protocol":1}',
    };
    const script = { program, answers, answerSeconds: 150, maxAnswerLength: 64 * 2 ** 20 };
    return new RenderSession(await RequestSession.open(connection, script, name), hideSecrets);
  }

  /** Sends Helm, before the first chart. @param download gets its archive */
  async addHelm(download: (architecture: string) => Promise<Uint8Array>): Promise<void> {
    const architecture = this.#outputOf(await this.session.ask("architecture")).trim();
    await this.#send([["helm.tar.gz", await download(architecture)]]);
  }

  /** Runs `helm template` or `kubectl kustomize` in a new directory with these files. @returns the objects */
  async render(
    kind: "chart" | "kustomize",
    files: readonly SentFile[],
    args: readonly string[],
  ): Promise<string> {
    const directory = `addon-${++this.#directories}`;
    const all: SentFile[] = [...files, ["arguments", args.join("\n")]];
    await this.#send(all.map(([path, content]) => [`${directory}/${path}`, content]));
    return this.#outputOf(await this.session.ask(kind, directory));
  }

  async #send(files: readonly SentFile[]): Promise<void> {
    const tar = pack();
    for (const [name, content] of files) {
      tar.entry({ name, mtime: new Date(0) }, Buffer.from(content));
    }
    tar.finalize();
    const archive = Buffer.concat(await Array.fromAsync(tar as AsyncIterable<Uint8Array>));
    this.#outputOf(await this.session.send("unpack", [`${archive.length}`], [archive]));
  }

  #outputOf({ code, output, errors }: z.infer<typeof answer>): string {
    if (code === 0) return output;
    const lines = this.hideSecrets(errors).split("\n").filter((line) =>
      line.trim() !== "" && !line.includes("--debug")
    );
    const cause = lines.slice(-3).join(" ").slice(0, 500) || `exit code ${code}`;
    throw new PreconditionError(`${this.session.nodeName} cannot render it: ${cause}`, [
      "correct the add-on, or list its images yourself",
    ]);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.session[Symbol.asyncDispose]();
  }
}
