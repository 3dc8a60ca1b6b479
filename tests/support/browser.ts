import { LineReader } from "../../src/runs/remote_script.ts";

export interface PageView {
  readonly width: number;
  /** The height of the window. A screenshot is as high as the page, but at least this high. Default: 900. */
  readonly height?: number;
  readonly scheme: "light" | "dark";
  /** Show the page as on paper. */
  readonly isPrinted?: boolean;
  /** Take a sharp and small screenshot: WebP with two pixels for each pixel of the page. */
  readonly forPublication?: boolean;
  /** Keys to press after the page has loaded. */
  readonly keys?: readonly (keyof typeof keyCodes)[];
}

const keyCodes = { Tab: 9, Enter: 13 };

/** The result of opening a page. */
export interface OpenedPage {
  /** Messages in the browser's console. */
  readonly messages: readonly string[];
  /** URLs that the page loaded, other than its own. */
  readonly requests: readonly string[];
  /** Screenshot of the whole page, as PNG by default. */
  readonly screenshot: Uint8Array;
  /** The value of the expression. */
  readonly value: unknown;
}

interface Message {
  readonly id?: number;
  readonly method?: string;
  // deno-lint-ignore no-explicit-any -- depends on the method
  readonly params?: any;
  // deno-lint-ignore no-explicit-any -- depends on the method
  readonly result?: any;
  readonly error?: { readonly message: string };
}

/** A headless Chromium, controlled through the DevTools protocol. */
export class Browser implements AsyncDisposable {
  readonly #process: Deno.ChildProcess;
  readonly #socket: WebSocket;
  readonly #directory: string;
  readonly #errors: Promise<void>;
  readonly #pending = new Map<number, PromiseWithResolvers<Message>>();
  readonly #listeners = new Set<(message: Message) => void>();
  #count = 0;

  private constructor(
    process: Deno.ChildProcess,
    socket: WebSocket,
    directory: string,
    errors: Promise<void>,
  ) {
    this.#process = process;
    this.#socket = socket;
    this.#directory = directory;
    this.#errors = errors;
    socket.onmessage = ({ data }) => this.#receive(JSON.parse(data) as Message);
  }

  static async start(): Promise<Browser> {
    const directory = await Deno.makeTempDir();
    const process = new Deno.Command("chromium", {
      args: [
        ...["--headless", "--no-sandbox", "--disable-gpu", "--hide-scrollbars"],
        ...["--no-first-run", "--disable-background-networking", "--disable-dev-shm-usage"],
        ...["--remote-debugging-port=0", `--user-data-dir=${directory}`, "about:blank"],
      ],
      stdin: "null",
      stdout: "null",
      stderr: "piped",
    }).spawn();
    const reader = new LineReader(process.stderr);
    let address: string | undefined;
    while (address === undefined) {
      const line = await reader.line();
      if (line === undefined) throw new Error("chromium exited before its DevTools were ready");
      address = /DevTools listening on (ws:\/\/\S+)/.exec(line)?.[1];
    }
    const errors = (async () => {
      for await (const _ of reader.rest());
    })();
    const socket = new WebSocket(address);
    await new Promise((resolve, reject) => {
      socket.onopen = resolve;
      socket.onerror = reject;
    });
    return new Browser(process, socket, directory, errors);
  }

  /** Opens a file. @param expression is evaluated in the page */
  async open(path: string, view: PageView, expression = "undefined"): Promise<OpenedPage> {
    const url = `file://${path}`;
    const messages: string[] = [];
    const requests: string[] = [];
    const loaded = Promise.withResolvers<void>();
    const listen = ({ method, params }: Message) => {
      if (method === "Page.loadEventFired") loaded.resolve();
      if (method === "Log.entryAdded") messages.push(params.entry.text);
      if (method === "Runtime.consoleAPICalled") messages.push(JSON.stringify(params.args));
      if (method === "Runtime.exceptionThrown") messages.push(params.exceptionDetails.text);
      if (method !== "Network.requestWillBeSent") return;
      const requested = params.request.url;
      if (requested !== url && !requested.startsWith("data:")) requests.push(requested);
    };
    this.#listeners.add(listen);
    const { targetId } = await this.#call("Target.createTarget", { url: "about:blank" });
    const { sessionId } = await this.#call("Target.attachToTarget", { targetId, flatten: true });
    const call = (method: string, params: object = {}) => this.#call(method, params, sessionId);
    for (const domain of ["Page", "Network", "Log", "Runtime"]) await call(`${domain}.enable`);
    await emulate(view, call);
    await call("Page.navigate", { url });
    await loaded.promise;
    for (const key of view.keys ?? []) {
      const event = { key, windowsVirtualKeyCode: keyCodes[key] };
      const text = key === "Enter" ? "\r" : undefined;
      await call("Input.dispatchKeyEvent", { ...event, type: "keyDown", text });
      await call("Input.dispatchKeyEvent", { ...event, type: "keyUp" });
    }
    const { result } = await call("Runtime.evaluate", { expression, returnByValue: true });
    const format = view.forPublication ? { format: "webp", quality: 70 } : { format: "png" };
    // In print, all code is open, and the page is too long for one picture.
    const options = { ...format, captureBeyondViewport: !view.isPrinted };
    const { data } = await call("Page.captureScreenshot", options);
    this.#listeners.delete(listen);
    await this.#call("Target.closeTarget", { targetId });
    const screenshot = Uint8Array.from(atob(data), (character) => character.charCodeAt(0));
    return { messages, requests, screenshot, value: result.value };
  }

  // deno-lint-ignore no-explicit-any -- depends on the method
  async #call(method: string, params: object, sessionId?: string): Promise<any> {
    const id = ++this.#count;
    const value = Promise.withResolvers<Message>();
    this.#pending.set(id, value);
    this.#socket.send(JSON.stringify({ id, method, params, sessionId }));
    const { result, error } = await value.promise;
    if (error !== undefined) throw new Error(`${method}: ${error.message}`);
    return result;
  }

  #receive(message: Message): void {
    if (message.id === undefined) {
      for (const listener of this.#listeners) listener(message);
      return;
    }
    this.#pending.get(message.id)?.resolve(message);
    this.#pending.delete(message.id);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const closed = new Promise((resolve) => this.#socket.onclose = resolve);
    await this.#call("Browser.close", {});
    await closed;
    await this.#process.status;
    await this.#errors;
    await Deno.remove(this.#directory, { recursive: true });
  }
}

async function emulate(
  { width, height = 900, scheme, isPrinted, forPublication }: PageView,
  call: (method: string, params: object) => Promise<unknown>,
): Promise<void> {
  const features = [{ name: "prefers-color-scheme", value: scheme }];
  await call("Emulation.setEmulatedMedia", { features, media: isPrinted ? "print" : "" });
  const size = { width, height, mobile: width < 600 };
  const deviceScaleFactor = forPublication ? 2 : 1;
  await call("Emulation.setDeviceMetricsOverride", { ...size, deviceScaleFactor });
}
