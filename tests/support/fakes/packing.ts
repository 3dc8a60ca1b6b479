import { Buffer } from "node:buffer";
import { extract } from "tar-stream";
import type { Http, HttpOptions, HttpResponse } from "../../../src/ports.ts";
import {
  type ProgramEnvironment,
  ProgramFiles,
  type ProgramResult,
  runInProcess,
} from "./cli_context.ts";
import { PackSources } from "./pack_sources.ts";

/** The options for a small pack. */
export const smallPack = ["--system=debian-12", "--architecture=amd64"] as const;

/** Runs `hakube pack` with files and servers in memory. */
export class Packing implements Http {
  readonly files = new ProgramFiles();
  readonly requests: (HttpOptions & { readonly url: string })[] = [];
  definition: Record<string, unknown>;
  /** Answers a request instead of {@link sources}, or throws. */
  intercept: (request: Request) => Response | Promise<Response> | undefined = () => undefined;

  constructor(readonly sources = new PackSources()) {
    this.definition = sources.definition("https://mirror.example");
  }

  async get(url: string, options: HttpOptions): Promise<HttpResponse> {
    this.requests.push({ url, ...options });
    const request = new Request(url, { method: options.method ?? "GET", headers: options.headers });
    const { status, headers, body } = await this.intercept(request) ??
      this.sources.respond(request);
    return { status, headers, body: body ?? ReadableStream.from([]), [Symbol.dispose]: () => {} };
  }

  /** Writes the definition. */
  environment(): ProgramEnvironment {
    this.files.edit("cluster.json", JSON.stringify(this.definition));
    return { files: this.files, http: this };
  }

  /** Writes `site.tar`. */
  run(
    options: readonly string[] = smallPack,
    more: ProgramEnvironment = {},
  ): Promise<ProgramResult> {
    return runInProcess(["pack", "-o", "site.tar", ...options], { ...this.environment(), ...more });
  }

  /** The files in `site.tar` by path, in their order. */
  async unpack(): Promise<Map<string, Buffer>> {
    const archive = extract();
    archive.end(Buffer.from(await this.files.read("site.tar") ?? []));
    const files = new Map<string, Buffer>();
    for await (const entry of archive) {
      const content = Buffer.concat(await Array.fromAsync(entry as AsyncIterable<Buffer>));
      const { name, type, linkname } = entry.header;
      if (type !== "directory") files.set(name, files.get(linkname ?? "") ?? content);
    }
    return files;
  }
}
