import { join, resolve } from "node:path/posix";
import { semaphore } from "../concurrency.ts";
import { ConnectionError, HakubeError } from "../errors.ts";
import type { Files, Ports } from "../ports.ts";
import { safe, safeLines } from "../safe_text.ts";
import { expandHome } from "./expand_value.ts";

/** A host that may need another key than the definition and the user's settings give it. */
export interface KeyLogin {
  readonly nodeName: string;
  readonly user: string | undefined;
  /** The path in `sshLoginKey`, with `~` expanded. */
  readonly loginKey: string | undefined;
}

/** Says whether a transport can use a key file. @throws ConnectionError if it cannot */
export type AssertUsable = (path: string) => Promise<unknown>;

/** Logs in once. @param path a key that the user has chosen, or undefined for the host's usual keys */
export type KeyAttempt<Connection> = (path: string | undefined) => Promise<Connection>;

/** A key to try. It is an object, so that a path counts as new if the user gives it again after repairing a node. */
interface Candidate {
  readonly path: string | undefined;
}

/**
 * Asks for an SSH key if the named one is missing, if there is none, or if a host accepts none. This prompt is a
 * requirement of hakube. One answer serves all hosts with the same login.
 */
export class KeyQuestions {
  /** The keys to try for each login, with the newest answer first. */
  readonly #candidates = new Map<string, Candidate[]>();
  readonly #accepted = new Map<string, Candidate>();
  readonly #oneAtATime = semaphore(1);
  #hasGivenUp = false;

  constructor(
    private readonly ports: Pick<Ports, "files" | "prompter">,
    private readonly home: string,
  ) {}

  /** The chosen key that a host has accepted; undefined if it needed none. */
  acceptedKey(nodeName: string): string | undefined {
    return this.#accepted.get(nodeName)?.path;
  }

  /** The last answer for a login; undefined if there is none. */
  newestKey(login: KeyLogin): string | undefined {
    return this.#candidatesOf(login)[0]?.path;
  }

  /**
   * Asks for a key in place of one that cannot be used, before any host is contacted.
   * @returns whether the login has another key
   */
  async replace(login: KeyLogin, problem: string, assertUsable: AssertUsable): Promise<boolean> {
    const candidates = this.#candidatesOf(login);
    const usual = candidates.filter(({ path }) => path === undefined);
    return await this.#next(candidates, new Set(usual), problem, assertUsable) !== undefined;
  }

  /**
   * Logs in with the keys that are known for this login, and then with those that the user names.
   * @param assertUsable checks the answers. Without it, nothing is asked
   * @throws ConnectionError the last refusal, if the user gives up or cannot be asked
   */
  async logIn<Connection>(
    login: KeyLogin,
    attempt: KeyAttempt<Connection>,
    assertUsable?: AssertUsable,
  ): Promise<Connection> {
    // A node that is booting may refuse even the right key, and the user may not be watching any more.
    const accepted = this.#accepted.get(login.nodeName);
    if (accepted !== undefined) return await attempt(accepted.path);

    const candidates = this.#candidatesOf(login);
    const tried = new Set<Candidate>();
    let [candidate] = candidates;
    let refusal: ConnectionError | undefined;
    while (candidate !== undefined) {
      tried.add(candidate);
      try {
        const connection = await attempt(candidate.path);
        this.#accepted.set(login.nodeName, candidate);
        return connection;
      } catch (error) {
        if (!isAboutKeys(error)) throw error;
        // The user wants to know why the answer failed, and has heard about the usual keys already.
        if (refusal === undefined || candidate.path !== undefined) refusal = error;
      }
      candidate = await this.#next(candidates, tried, refusal.message, assertUsable);
    }
    throw refusal;
  }

  /** Hosts have the same login if they name the same key, or if they name none and have the same user. */
  #candidatesOf({ user, loginKey }: KeyLogin): Candidate[] {
    const id = loginKey === undefined ? `user ${user}` : `key ${loginKey}`;
    const candidates = this.#candidates.get(id) ?? [{ path: undefined }];
    this.#candidates.set(id, candidates);
    return candidates;
  }

  /** Waits for open questions first, because an answer for another host may serve this one too. */
  #next(
    candidates: Candidate[],
    tried: ReadonlySet<Candidate>,
    problem: string,
    assertUsable: AssertUsable | undefined,
  ): Promise<Candidate | undefined> {
    return this.#oneAtATime(async () => {
      const untried = candidates.find((candidate) => !tried.has(candidate));
      if (untried !== undefined) return untried;
      if (assertUsable === undefined || !this.ports.prompter.interactive || this.#hasGivenUp) {
        return undefined;
      }
      const path = await this.#ask(problem, assertUsable);
      this.#hasGivenUp = path === undefined;
      if (path === undefined) return undefined;
      candidates.unshift({ path });
      return candidates[0];
    });
  }

  /** Asks until the answer is a usable key. @returns undefined if the user gives up */
  async #ask(problem: string, assertUsable: AssertUsable): Promise<string | undefined> {
    const offered = await findPrivateKeys(this.ports.files, this.home);
    const list = safeLines(offered.map((path, index) => `  ${index + 1}) ${path}`));
    const what = offered.length > 0 ? "Number or path" : "Path";
    const question = safe`${problem}\n${list}${what} of the SSH key to use (empty to give up):`;
    const answer = (await this.ports.prompter.text(question)).trim();
    if (answer === "") return undefined;
    const isNumber = /^\d+$/.test(answer);
    const listed = isNumber
      ? offered[Number(answer) - 1]
      : offered.find((one) => one === `~/.ssh/${answer}`);
    if (isNumber && listed === undefined) {
      return await this.#ask(`there is no key number ${answer}`, assertUsable);
    }
    const path = resolve(expandHome(listed ?? answer, this.home));
    try {
      await assertUsable(path);
      return path;
    } catch (error) {
      if (!isAboutKeys(error)) throw error;
      const commands = error.hints.filter((hint) => hint.includes(path));
      return await this.#ask([error.message, ...commands].join("; "), assertUsable);
    }
  }
}

/** Whether another key could help. */
export function isAboutKeys(error: unknown): error is ConnectionError {
  return error instanceof ConnectionError && ["login-refused", "login-key"].includes(error.failure);
}

/** Lists the private keys in `~/.ssh` by their content, because a key from a cloud comes without a `.pub` file. */
async function findPrivateKeys(files: Files, home: string): Promise<string[]> {
  const directory = join(home, ".ssh");
  const keys: string[] = [];
  for (const name of await files.list(directory).catch(skipUnreadable) ?? []) {
    const isKey = await isPrivateKey(files, join(directory, name)).catch(skipUnreadable);
    if (isKey) keys.push(`~/.ssh/${name}`);
  }
  return keys;
}

async function isPrivateKey(files: Files, path: string): Promise<boolean> {
  // Reading a pipe would wait forever.
  if (!await isFile(files, path)) return false;
  const start = new TextDecoder().decode(await files.read(path, 100));
  return /^-----BEGIN [A-Z ]*PRIVATE KEY-----/.test(start);
}

/** Whether a path leads to a regular file, also through symbolic links. */
export async function isFile(files: Files, path: string): Promise<boolean> {
  const real = await files.realPath(path).catch(skipUnreadable);
  return real !== undefined && (await files.stat(real))?.kind === "file";
}

function skipUnreadable(error: unknown): undefined {
  if (!(error instanceof HakubeError)) throw error;
}
