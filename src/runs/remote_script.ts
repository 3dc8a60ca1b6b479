import { withDeadline } from "../deadline.ts";
import { ConnectionError, inTerminal } from "../errors.ts";
import type { PasswordAttempts, SshChannel, SshConnection } from "../ports.ts";
import { quoteForShell } from "../quote_for_shell.ts";

/** A bash script that runs as root on a node. It prints a greeting and then waits for requests. */
export interface RemoteScript {
  /** Its name in `ps`. */
  readonly name: string;
  readonly text: string;
  readonly args: readonly string[];
  /** The start of its first line. Anything before it comes from the login. */
  readonly greeting: string;
}

/** A {@link RemoteScript} that is running and has printed its greeting. Each protocol talks to its node through this. */
export class RemoteSession {
  constructor(
    readonly nodeName: string,
    readonly channel: SshChannel,
    /** The whole first line. */
    readonly greeting: string,
    /** Reads what follows the greeting. */
    readonly reader: LineReader,
    /** Standard error, at most 4 KiB. Resolves when the script has exited. */
    readonly stderr: Promise<string>,
  ) {}

  /** Sends a request, and adds its line feed. */
  async send(line: string): Promise<void> {
    await this.channel.write(new TextEncoder().encode(`${line}\n`));
  }

  /** Reads the next line within the usual time. @throws ConnectionError `lost` */
  answer(maxLength?: number): Promise<string | undefined> {
    return withTimeout(this.reader.line(maxLength), this.nodeName);
  }

  /** Waits for the node. @throws ConnectionError `lost` with this problem when it takes too long */
  within<Result>(work: Promise<Result>, seconds: number, problem: string): Promise<Result> {
    return withDeadline(work, seconds, () => this.lost(problem));
  }

  /** @param problem the end of a sentence about the node */
  lost(problem: string): ConnectionError {
    return new ConnectionError("lost", `"${this.nodeName}" ${problem}`);
  }

  /** Ends the input of the script, and gives it this long to exit by itself. */
  async close(seconds: number): Promise<void> {
    this.channel.end();
    await this.within(this.channel.exit, seconds, "did not exit").catch(() => {});
  }
}

/** Timeout of the greeting and of each answer. It is long because the launcher queries etcd first. */
const answerSeconds = 120;

/** How much a login may print before the greeting, in characters. */
const maxNoise = 64 * 1024;

/** A connection, and whether its command goes on if sudo writes all that hakube sends into a log. */
export type RootConnection = SshConnection & { readonly toleratesSudoLog?: boolean };

/**
 * Starts a script as root, with sudo unless we are logged in as root. sudo gets a password only when it asks for one;
 * otherwise the script would read it.
 * @throws ConnectionError `sudo` when the user cannot become root, or sudo would record secrets; `lost`
 */
export async function startAsRoot(
  connection: RootConnection,
  program: RemoteScript,
  nodeName: string,
): Promise<RemoteSession> {
  using passwords = connection.user === "root" ? undefined : connection.sudoPasswords?.();
  const options = { connection, program, nodeName, passwords };
  // A known password will probably be needed again. If not, sudo -S does not ask for it.
  if (passwords?.isKnown) return await start(options, randomPrompt());
  try {
    return await start(options, undefined);
  } catch (error) {
    const isRefused = error instanceof ConnectionError && error.failure === "sudo";
    if (!isRefused || passwords === undefined) throw error;
    return await start(options, randomPrompt());
  }
}

/** Waits for an answer from a node. @throws ConnectionError `lost` when it takes too long */
async function withTimeout<Result>(
  work: Promise<Result>,
  nodeName: string,
): Promise<Result> {
  return await withDeadline(
    work,
    answerSeconds,
    () => new ConnectionError("lost", `"${nodeName}" did not answer within ${answerSeconds} s`),
  );
}

/** What bash prints as soon as it runs as root, if sudo may have read standard input before. */
const bashIsReady = "hakube: bash runs as root";

const inputIsRecorded = "hakube: sudo records the input";

/**
 * To log the input of a command, sudo puts a pipe of its own in between (`interpose_pipes` in its exec_nopty.c). So
 * this finds `log_input`, `log_stdin`, the tag `LOG_INPUT` and plugins, wherever they are set. A sudo with nothing to
 * do may replace itself with the command. sudo-rs logs no input, and passes it on as it is.
 */
const checkInput =
  'case $(</proc/$PPID/comm) in sudo*|"") [ /proc/$$/fd/0 -ef /proc/$PPID/fd/0 ] || ' +
  `{ echo "${inputIsRecorded}"; exit 1; };; esac; `;

/**
 * The command line that starts a script as root. The script itself follows on standard input, because the login shell
 * parses this command, and fish and tcsh have other rules for quotes than bash.
 * @param length of the script in bytes
 * @param prompt the text with which sudo asks for a password; undefined: sudo must not ask
 */
export function rootCommand(
  name: string,
  length: number,
  { user, toleratesSudoLog }: Pick<RootConnection, "user" | "toleratesSudoLog">,
  prompt?: string,
): string {
  const sudo = user === "root" ? "" : prompt === undefined ? "sudo -n " : `sudo -S -p ${prompt} `;
  const check = user === "root" || toleratesSudoLog ? "" : checkInput;
  const announce = prompt === undefined ? "" : `echo "${bashIsReady}"; `;
  return `${sudo}/bin/bash -c '${check}${announce}eval "$(head -c ${length})"' ${name}`;
}

/** The text of a script for {@link rootCommand}, with its arguments. */
function scriptInput({ text, args }: RemoteScript): Uint8Array {
  return new TextEncoder().encode(`set -- ${args.map(quoteForShell).join(" ")}\n${text}`);
}

/** A prompt that cannot be guessed, so nothing that a login prints can be mistaken for it. */
function randomPrompt(): string {
  return `hakube-${crypto.randomUUID()}:`;
}

interface StartOptions {
  readonly connection: RootConnection;
  readonly program: RemoteScript;
  readonly nodeName: string;
  readonly passwords: PasswordAttempts | undefined;
}

async function start(options: StartOptions, prompt: string | undefined): Promise<RemoteSession> {
  const { connection, program, nodeName, passwords } = options;
  const script = scriptInput(program);
  const command = rootCommand(program.name, script.length, connection, prompt);
  const channel = await connection.run(command);
  const stderr = new StderrReader(channel.stderr, prompt);
  const reader = new LineReader(channel.stdout);
  const sendScript = async (): Promise<Greeting> => {
    // Until bash runs, sudo would take the script for a password.
    const ready = prompt === undefined ? undefined : await readGreeting(reader, bashIsReady);
    if (ready !== undefined && ready.line === undefined) return ready;
    await channel.write(script);
    return await readGreeting(reader, program.greeting);
  };
  const greeted = sendScript();
  const sent: string[] = [];
  let next;
  // The timeout covers only the node, not a person who types a password.
  while (
    (next = await withTimeout(Promise.race([greeted, stderr.nextPrompt()]), nodeName)) === "prompt"
  ) {
    const password = await passwords?.next();
    if (password === undefined) {
      channel.end();
      throw passwordError(options);
    }
    sent.push(password);
    await channel.write(new TextEncoder().encode(`${password}\n`));
  }
  const { line, noise } = next;
  if (line?.startsWith(program.greeting)) {
    if (prompt !== undefined) passwords?.accepted();
    return new RemoteSession(nodeName, channel, line, reader, stderr.rest);
  }
  // Whatever is running there may wait for input.
  channel.end();
  if (noise.includes(inputIsRecorded)) {
    if (prompt !== undefined) passwords?.accepted();
    throw recordedInputError(options);
  }
  // A program that prints endlessly may not exit either.
  if (noise.length > maxNoise) throw notRootError(options, hidePasswords(sent, noise));
  await channel.exit;
  // No other password would help, for example because the user is not in sudoers.
  passwords?.rejected();
  throw notRootError(options, hidePasswords(sent, `${await stderr.rest} ${noise}${line ?? ""}`));
}

/** A machine may echo a password, and error messages are read by other people. */
function hidePasswords(passwords: readonly string[], output: string): string {
  return passwords.reduce((text, password) => text.replaceAll(password, "[secret]"), output);
}

interface Greeting {
  /** undefined if the output ended before. */
  readonly line: string | undefined;
  /** The output before it. */
  readonly noise: string;
}

/** Skips what shell start-up files, a message of the day or a forced command print before the greeting. */
async function readGreeting(reader: LineReader, greeting: string): Promise<Greeting> {
  let noise = "";
  while (noise.length <= maxNoise) {
    // The greeting of the launcher describes its node, and has the history of the cluster.
    const line = await reader.line(16 * maxLineLength);
    if (line === undefined) return { line, noise: noise + reader.remainder };
    if (line.startsWith(greeting)) return { line, noise };
    noise += `${line}\n`;
  }
  return { line: undefined, noise };
}

const passwordHint =
  `${inTerminal} to enter the password for sudo, or use --sudo-password-file FILE`;

/** What a login prints if it runs no commands at all, and what helps. A password for sudo does not. */
const refusedLogins: readonly (readonly [RegExp, string])[] = [
  [
    /password (?:has|is) expired|password change required|required to change your password/i,
    "log in with ssh in a terminal, and set a new password",
  ],
  [/account (?:has|is) expired/i, "extend the account, or log in as another user"],
  [
    /account is currently not available|log ?in as the user/i,
    "set sshLoginUser in the cluster definition to a user who can run commands",
  ],
];

/** What bash, dash, tcsh, zsh and fish print if there is no sudo, as on a minimal Debian. */
const missingSudo = /sudo: (?:command )?not found|(?:command not found|unknown command): sudo/i;

/** @param output what came instead of the greeting */
function notRootError(
  { connection: { user }, nodeName, passwords }: StartOptions,
  output: string,
): ConnectionError {
  const text = output.trim().replaceAll(/\s+/g, " ").slice(0, 300) || "no output";
  const refused = refusedLogins.find(([pattern]) => pattern.test(text));
  if (refused !== undefined) {
    const message = `"${user}" cannot run commands on "${nodeName}": ${text.replace(/\.$/, "")}`;
    return new ConnectionError("sudo", message, [refused[1]]);
  }
  if (user === "root") {
    return new ConnectionError("sudo", `root cannot run scripts on "${nodeName}": ${text}`, [
      "check that /bin/bash exists there, and that root's login shell can run commands",
    ]);
  }
  const hint = `allow "${user}" to run sudo without a password there, or log in as root`;
  const hints = missingSudo.test(text)
    ? [`install sudo there and allow "${user}" to run it, or set sshLoginUser to root`]
    : passwords === undefined
    ? [passwordHint, `or ${hint}`]
    : [hint];
  return new ConnectionError(
    "sudo",
    `"${user}" cannot become root with sudo on "${nodeName}": ${text}`,
    hints,
    { reason: `"${user}" cannot become root with sudo: ${text}` },
  );
}

function recordedInputError({ connection: { user }, nodeName }: StartOptions): ConnectionError {
  const effect = "records its input (log_input), so its log would get the keys of the cluster";
  const line = String.raw`printf 'Defaults:#%s !log_input\n' "$(id -u)"`;
  return new ConnectionError("sudo", `sudo on "${nodeName}" ${effect}`, [
    `turn that off for "${user}", by running there: ${line} | sudo tee /etc/sudoers.d/zz-hakube`,
    "if a rule of sudo has the tag LOG_INPUT, or sets log_input for /bin/bash, remove that",
    "or log in as root",
  ], { reason: `sudo ${effect}` });
}

function passwordError(
  { connection: { user }, nodeName, passwords }: StartOptions,
): ConnectionError {
  const message = passwords === undefined || passwords.tried === 0
    ? `sudo on "${nodeName}" asks for the password of "${user}", but another node has rejected it`
    : `sudo on "${nodeName}" rejected the password of "${user}" (attempts: ${passwords.tried})`;
  return new ConnectionError("sudo", message, [
    "if the password for sudo is not your SSH password, use --sudo-password-file FILE",
  ]);
}

/** In bytes. Most scripts of hakube print shorter lines. */
const maxLineLength = 64 * 1024;

/** Reads the first lines of a stream one by one, then the rest as it arrives. */
export class LineReader {
  readonly #chunks: AsyncIterator<Uint8Array>;
  #buffer = new Uint8Array();
  /** The unread bytes in the buffer are between these two offsets. */
  #from = 0;
  #to = 0;

  constructor(stream: AsyncIterable<Uint8Array>) {
    this.#chunks = stream[Symbol.asyncIterator]();
  }

  /**
   * @param maxLength in bytes
   * @returns the next line without its line feed; undefined when the line is longer, or the stream ends before it does
   */
  async line(maxLength = maxLineLength): Promise<string | undefined> {
    let searched = this.#from;
    for (;;) {
      const end = this.#buffer.subarray(0, this.#to).indexOf(10, searched);
      if (end >= 0) {
        const line = new TextDecoder().decode(this.#buffer.subarray(this.#from, end));
        this.#from = end + 1;
        return line;
      }
      if (this.#to - this.#from > maxLength) return undefined;
      const next = await this.#chunks.next();
      if (next.done) return undefined;
      searched = this.#add(next.value);
    }
  }

  /** What was read after the last complete line. */
  get remainder(): string {
    return new TextDecoder().decode(this.#buffer.subarray(this.#from, this.#to));
  }

  /** Everything after the last line that was read. */
  async *rest(): AsyncGenerator<Uint8Array> {
    const read = this.#buffer.subarray(this.#from, this.#to);
    if (read.length > 0) yield read;
    this.#buffer = new Uint8Array();
    this.#from = this.#to = 0;
    for (let next; !(next = await this.#chunks.next()).done;) yield next.value;
  }

  /** Doubles a full buffer, because a line may arrive byte by byte. @returns the offset of the new bytes */
  #add(bytes: Uint8Array): number {
    if (this.#to + bytes.length > this.#buffer.length) {
      const read = this.#buffer.subarray(this.#from, this.#to);
      this.#buffer = new Uint8Array(2 * (read.length + bytes.length));
      this.#buffer.set(read);
      this.#from = 0;
      this.#to = read.length;
    }
    const start = this.#to;
    this.#buffer.set(bytes, start);
    this.#to += bytes.length;
    return start;
  }
}

/** How much of standard error is kept, in characters. */
const maxStderrLength = 4096;

/** Reads a command's standard error to its end, and finds the password prompts in it. */
export class StderrReader {
  /** Everything except prompts, at most {@link maxStderrLength}. Resolves when the command has exited. */
  readonly rest: Promise<string>;
  readonly #prompt: string | undefined;
  #text = "";
  /** The last characters, which may be the start of a prompt. */
  #pending = "";
  #prompts = 0;
  #wake: () => void = () => {};

  /** @param prompt the text to find, without a line feed */
  constructor(stream: AsyncIterable<Uint8Array>, prompt: string | undefined) {
    this.#prompt = prompt;
    this.rest = this.#read(stream);
  }

  /** Resolves at the next prompt, or never. Only one caller may wait at a time. */
  async nextPrompt(): Promise<"prompt"> {
    while (this.#prompts === 0) {
      const { promise, resolve } = Promise.withResolvers<void>();
      this.#wake = resolve;
      await promise;
    }
    this.#prompts--;
    return "prompt";
  }

  async #read(stream: AsyncIterable<Uint8Array>): Promise<string> {
    const decoder = new TextDecoder();
    try {
      for await (const chunk of stream) this.#take(decoder.decode(chunk, { stream: true }));
    } catch {
      // The connection broke. Return what was read until then.
    }
    return (this.#text + this.#pending).slice(0, maxStderrLength);
  }

  #take(text: string): void {
    const parts = this.#prompt === undefined
      ? [this.#pending + text]
      : (this.#pending + text).split(this.#prompt);
    const last = parts.pop() ?? "";
    const pending = Math.min(last.length, (this.#prompt?.length ?? 1) - 1);
    this.#pending = last.slice(last.length - pending);
    for (const part of [...parts, last.slice(0, last.length - pending)]) {
      if (this.#text.length < maxStderrLength) this.#text += part;
    }
    this.#prompts += parts.length;
    if (parts.length > 0) this.#wake();
  }
}
