import { Buffer } from "node:buffer";

/** What a watch has shown, to compare it with what was written. */
export class WatchRecord {
  readonly #seen = new Set<number>();
  /** Changes that the API server reported as a list, and not one by one. */
  readonly #listed: { readonly after: number; readonly upTo: number }[] = [];
  #last = 0;
  #mustList = true;

  /** The newest revision that the watch knows. It continues from there. */
  get last(): number {
    return this.#last;
  }

  /** Whether the API server must list the objects before the watch can start or continue. */
  get mustList(): boolean {
    return this.#mustList;
  }

  /** How often the watch had to start again, because the API server no longer had all events. */
  get restarts(): number {
    return Math.max(0, this.#listed.length - 1);
  }

  /** Adds the answer to a list request, or one line of the watch. Half a line has no effect. */
  add(text: string): void {
    const message = parse(text);
    const object = message?.object ?? message;
    const revision = Number(object?.metadata?.resourceVersion);
    if (object?.kind === "Status") {
      // 410: the events since the last revision are gone.
      if (object.code === 410) this.#mustList = true;
    } else if (revision > 0) {
      if (message?.object === undefined) {
        this.#listed.push({ after: this.#last, upTo: revision });
        this.#mustList = false;
      } else {
        this.#seen.add(revision);
      }
      this.#last = revision;
    }
  }

  /** Whether an event is missing for this change. */
  hasMissed(revision: number): boolean {
    return !this.#seen.has(revision) &&
      !this.#listed.some(({ after, upTo }) => revision > after && revision <= upTo);
  }
}

/** An event of a watch, a list, or a `Status` with an error. */
interface Message extends Resource {
  readonly object?: Resource;
}

interface Resource {
  readonly kind?: string;
  readonly code?: number;
  readonly metadata?: { readonly resourceVersion?: string };
}

function parse(text: string): Message | undefined {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Watches an object as controllers do: after an interruption, it continues from the last revision. */
export class SteadyWatch {
  readonly record = new WatchRecord();
  readonly #curl: readonly string[];
  readonly #work: Promise<void>;
  #request: Deno.ChildProcess | undefined;
  #stopped = false;

  /** @param curl the start of a command line that requests a URL, without the last part of this URL */
  constructor(curl: readonly string[]) {
    this.#curl = curl;
    this.#work = this.#follow();
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    try {
      this.#request?.kill();
    } catch (error) {
      // The request has ended already.
      if (!(error instanceof TypeError)) throw error;
    }
    await this.#work;
  }

  async #follow(): Promise<void> {
    while (!this.#stopped) {
      const { mustList, last } = this.record;
      await this.#get(mustList ? "" : `&watch=true&resourceVersion=${last}`);
      await new Promise((resolve) => setTimeout(resolve, 250));
    }
  }

  async #get(query: string): Promise<void> {
    const [program = "", ...args] = this.#curl;
    const url = `${args.pop()}${query}`;
    this.#request = new Deno.Command(program, {
      args: [...args, url],
      stdin: "null",
      stdout: "piped",
      stderr: "null",
    }).spawn();
    let rest = Buffer.alloc(0);
    for await (const bytes of this.#request.stdout) {
      const lines = Buffer.concat([rest, bytes]);
      const end = lines.lastIndexOf("\n") + 1;
      for (const line of lines.toString("utf8", 0, end).split("\n")) this.record.add(line);
      rest = lines.subarray(end);
    }
    // Errors have no line break at the end.
    this.record.add(rest.toString());
    await this.#request.status;
  }
}
