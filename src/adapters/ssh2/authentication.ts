// @ts-types="@types/ssh2"
import type { AuthenticationType, NextAuthHandler, Prompt } from "ssh2";
import type { Buffer } from "node:buffer";
import { ConnectionError, inTerminal, InterruptedError } from "../../errors.ts";
import { formatAddress, type LoginKey, type LoginQuestions, type SshTarget } from "../../ports.ts";
import { quoteForShell } from "../../quote_for_shell.ts";
import { keyAgent } from "./login_key.ts";

/** Why a login failed: a sentence that starts with "the server", and hints. */
type Explanation = readonly [sentence: string, ...hints: string[]];

const answerHint = `${inTerminal} to answer`;
const passwordHint = `${inTerminal} to enter the password, or use --ssh-password-file FILE`;
const checkPasswordHint = "check the password, and the user's name";

/** What a login needs from its connection. */
export interface LoginControl {
  /** Ends the login. @param reason undefined: the server refused it */
  readonly giveUp: (reason: unknown) => void;
  /** Stops the time limit while the user answers. */
  readonly withoutLimit: <Answer>(answer: () => Promise<Answer>) => Promise<Answer>;
}

/** ssh2 accepts false for "give up", but its types do not allow it. */
const giveUpLogin = false as unknown as AuthenticationType;

/**
 * Authenticates a user: offers the keys in their order, remembers the result of each, and then answers the server's
 * questions. It can continue on another connection with the remaining keys.
 */
export class Authentication {
  readonly #outcomes = new Map<LoginKey, string>();
  readonly #questions: LoginQuestions | undefined;
  #control: LoginControl | undefined;
  #password: PasswordAuthentication | undefined;
  #started = false;
  #next = 0;
  /** The methods that the server accepts now. */
  #accepted: readonly string[] | undefined;
  /** The methods that it accepted at first. */
  #firstAccepted: readonly string[] | undefined;
  #askedForMethods = false;
  /** The previous key signed, but the login is not complete: the server may want several factors. */
  #signed = false;

  constructor(
    private readonly target: SshTarget,
    private readonly keys: readonly LoginKey[],
    questions?: LoginQuestions,
  ) {
    this.#questions = questions;
  }

  /** Starts on a new connection. */
  start(control: LoginControl): void {
    this.#control = control;
    this.#accepted = undefined;
    this.#askedForMethods = this.#signed = false;
    const questions = this.#questions;
    if (questions === undefined) return;
    const answer: LoginQuestions["answer"] = (prompt, echo) =>
      control.withoutLimit(() => questions.answer(prompt, echo));
    this.#password = new PasswordAuthentication(
      this.target.user,
      { ...questions, answer },
      control.giveUp,
    );
  }

  /** Whether the key exchange is complete and the authentication has started. */
  get started(): boolean {
    return this.#started;
  }

  /** Whether there are keys that the server did not see, because it closed the connection before. */
  get hasUntriedKeys(): boolean {
    return this.#next < this.keys.length && this.#takesKeys;
  }

  /** ssh2's `authHandler`: decides what to try next. */
  readonly tryNext = (
    accepted: AuthenticationType[] | null,
    _partialSuccess: boolean | null,
    next: NextAuthHandler,
  ): void => {
    this.#started = true;
    this.#accepted = accepted ?? this.#accepted;
    this.#firstAccepted ??= this.#accepted;
    const key = this.keys[this.#next];
    const wantsMethods = this.#signed ||
      (this.#questions !== undefined && !this.#askedForMethods);
    if (wantsMethods) this.#askForMethods(next);
    else if (key !== undefined && this.#takesKeys) this.#offer(key, next);
    else if (this.#accepted === undefined) this.#askForMethods(next);
    else if (!this.#password?.tryNext(this.#accepted, next)) next(giveUpLogin);
  };

  /** Records that the current key could not sign. */
  signingFailed(error: Error): void {
    const key = this.keys[this.#next - 1];
    if (key !== undefined) this.#outcomes.set(key, `could not sign: ${error.message}`);
  }

  /** The error for a failed login. @param closedBy the server's reason, if it closed the connection */
  refused(closedBy: Error | undefined): ConnectionError {
    const { nodeName, user } = this.target;
    const tried = [...this.#outcomes].map(([key, outcome]) =>
      `${key.label} (${key.fingerprint}${outcome === "refused" ? "" : `, ${outcome}`})`
    ).join(", ");
    const [sentence, ...hints] = this.#password?.explain(tried) ?? this.#explain(closedBy, tried);
    const message = `cannot log in to ${nodeName} as ${user}@${formatAddress(this.target)}: ` +
      sentence;
    return new ConnectionError("login-refused", message, hints, {
      cause: closedBy,
      reason: sentence,
    });
  }

  get #takesKeys(): boolean {
    return this.#accepted?.includes("publickey") ?? true;
  }

  #offer(key: LoginKey, next: NextAuthHandler): void {
    this.#next++;
    this.#outcomes.set(key, "refused");
    const agent = keyAgent(key).aroundSigning((sign) => {
      this.#signed = true;
      this.#outcomes.set(key, "accepted, but not sufficient");
      return this.#sign(sign);
    });
    next({ type: "agent", username: this.target.user, agent });
  }

  /** If there is a user, they may have to enter a passphrase, or to touch a security key. */
  async #sign(sign: () => Promise<Buffer>): Promise<Buffer> {
    const control = this.#questions === undefined ? undefined : this.#control;
    try {
      return await (control?.withoutLimit(sign) ?? sign());
    } catch (error) {
      if (error instanceof InterruptedError) this.#control?.giveUp(error);
      throw error;
    }
  }

  /**
   * Tries to log in without credentials. The server refuses, but its answer lists the methods that it accepts. ssh2 hides
   * that list when keys are refused. sshd does not count the first such attempt.
   */
  #askForMethods(next: NextAuthHandler): void {
    this.#askedForMethods = true;
    this.#signed = false;
    next({ type: "none", username: this.target.user });
  }

  #explain(closedBy: Error | undefined, tried: string): Explanation {
    const methods = this.#accepted;
    if (methods !== undefined && !methods.includes("publickey")) {
      return this.#explainMethods(methods);
    }
    if (closedBy !== undefined && this.#next < this.keys.length) {
      return [
        `the server closed the connection after ${this.#next} of ${this.keys.length} SSH keys ` +
        `(${closedBy.message}); tried: ${tried}`,
        "set sshLoginKey in the cluster definition: sshd accepts only MaxAuthTries attempts",
      ];
    }
    if (tried === "") {
      return [
        "the server wants an SSH key, and hakube found none",
        "set sshLoginKey in the cluster definition, or add --ssh-login-key FILE",
        "or add the key to your SSH agent: ssh-add PATH",
      ];
    }
    const { host, port, user, via } = this.target;
    const jump = via === undefined ? "" : `-o ProxyJump=${via} `;
    return [
      `the server refused all SSH keys: ${tried}`,
      "check sshLoginUser and sshLoginKey in the cluster definition, or add --ssh-login-key FILE",
      `or add your public key to the node: ssh-copy-id ${jump}-p ${port} ${
        quoteForShell(`${user}@${host}`)
      }`,
    ];
  }

  #explainMethods(methods: readonly string[]): Explanation {
    const hints = methods.includes("password") || methods.includes("keyboard-interactive")
      ? [passwordHint]
      : [];
    const list = methods.join(", ");
    return this.#firstAccepted?.includes("publickey")
      ? [
        `the server wants more than an SSH key: ${list}`,
        ...hints,
        "or set AuthenticationMethods publickey in sshd_config on the node",
      ]
      : [
        `the server wants something other than an SSH key: ${list}`,
        ...hints,
        "or allow SSH keys in sshd_config on the node: PubkeyAuthentication, AuthenticationMethods",
      ];
  }
}

/** A server that asks more questions than this is not worth answering. */
const maxPrompts = 20;

/** Answers the questions of one connection. It sends at most one password, so that none is sent twice. */
export class PasswordAuthentication {
  readonly #user: string;
  readonly #questions: LoginQuestions;
  readonly #giveUp: (reason: unknown) => void;
  readonly #triedMethods = new Set<string>();
  #outcome: "unused" | "given" | "missing" = "unused";
  #unanswered: string | undefined;
  #prompts = 0;

  /** @param giveUp ends the login during a question; with undefined if there was no answer */
  constructor(user: string, questions: LoginQuestions, giveUp: (reason: unknown) => void) {
    this.#user = user;
    this.#questions = questions;
    this.#giveUp = giveUp;
  }

  /** Tries the next method, keyboard-interactive first, like ssh. @returns false if there is none left */
  tryNext(accepted: readonly string[], next: NextAuthHandler): boolean {
    const method = (["keyboard-interactive", "password"] as const).find((name) =>
      accepted.includes(name) && !this.#triedMethods.has(name)
    );
    // It would be the same password again, and a second failure may lock the account.
    if (method === undefined || (method === "password" && this.#outcome !== "unused")) return false;
    this.#triedMethods.add(method);
    if (method === "password") this.#tryPassword(next);
    else this.#tryKeyboard(next);
    return true;
  }

  /** @param tried the keys that were offered @returns undefined if the server did not ask for a password */
  explain(tried: string): Explanation | undefined {
    const keys = tried === "" ? "" : `; tried SSH keys: ${tried}`;
    if (this.#unanswered !== undefined) {
      return [`the server asks ${JSON.stringify(this.#unanswered)}${keys}`, answerHint];
    }
    if (this.#outcome === "missing") {
      return [`the server asks for a password${keys}`, checkPasswordHint];
    }
    if (this.#outcome === "given") {
      return [`the server refused the password${keys}`, checkPasswordHint];
    }
    return undefined;
  }

  #tryPassword(next: NextAuthHandler): void {
    this.#password().then((password) => {
      if (password === undefined) next(giveUpLogin);
      else next({ type: "password", username: this.#user, password });
    }, this.#giveUp);
  }

  #tryKeyboard(next: NextAuthHandler): void {
    next({
      type: "keyboard-interactive",
      username: this.#user,
      prompt: (_name, _instructions, _language, prompts, finish) => {
        this.#answers(prompts).then((answers) => {
          if (answers === undefined) this.#giveUp(undefined);
          else finish(answers);
        }, this.#giveUp);
      },
    });
  }

  /** @returns undefined to give up */
  async #answers(prompts: readonly Prompt[]): Promise<string[] | undefined> {
    const answers: string[] = [];
    for (const { prompt, echo = false } of prompts) {
      this.#prompts++;
      const answer = this.#prompts > maxPrompts
        ? undefined
        : this.#asksForPassword(prompt, echo)
        ? await this.#password()
        : await this.#answer(prompt, echo);
      if (answer === undefined) return undefined;
      answers.push(answer);
    }
    return answers;
  }

  /** Only the first time: a second question is for a new password, because the old one has expired. */
  #asksForPassword(prompt: string, echo: boolean): boolean {
    return this.#outcome === "unused" && !echo && /password/i.test(prompt);
  }

  async #password(): Promise<string | undefined> {
    const password = await this.#questions.password();
    this.#outcome = password === undefined ? "missing" : "given";
    return password;
  }

  async #answer(prompt: string, echo: boolean): Promise<string | undefined> {
    const shown = prompt.replaceAll(/\s+/g, " ").trim().slice(-200);
    const answer = await this.#questions.answer(shown, echo);
    if (answer === undefined) this.#unanswered = shown;
    return answer;
  }
}
