type Answer = string | Uint8Array<ArrayBuffer> | ((request: Request) => Response);

/** A web server on the loopback interface. Tests say what it answers for each path. */
export class FileServer implements AsyncDisposable {
  readonly files = new Map<string, Answer>();
  readonly #server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, (request) => {
    const answer = this.files.get(new URL(request.url).pathname);
    if (typeof answer === "function") return answer(request);
    return new Response(answer ?? null, { status: answer === undefined ? 404 : 200 });
  });

  get url(): string {
    return `http://127.0.0.1:${this.#server.addr.port}`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#server.shutdown();
  }
}
