import type { z } from "zod";
import type { NodeDefinition } from "../definition/cluster_definition.ts";
import { ConnectionError } from "../errors.ts";
import type { SshConnection } from "../ports.ts";
import type { AnswerTypes, RequestSession } from "../runs/request_session.ts";
import type { ClusterSpec } from "../spec/spec.ts";
import {
  openStateSession,
  type StateAnswer,
  stateAnswers,
  type StateRequest,
} from "./facts/state_protocol.ts";
import type { NodeQuestions } from "./observation.ts";
import { readAgainHint, UnansweredError } from "./required_facts.ts";

/** What all sessions of one observation share. */
export interface SessionSettings {
  readonly spec: ClusterSpec;
  /** Text of `lib/sessions/state.sh`. */
  readonly program: string;
  /** Whether hakube knows that this node has joined. Otherwise it may be an empty machine, with nothing to report. */
  readonly hasJoined?: (node: NodeDefinition) => boolean;
}

/** These requests need no running service, so a node that has joined always has something to say. */
const aboutItself: readonly string[] = ["etcd", "master", "status", "in_effect", "ready"];

function isBlank(answer: unknown): boolean {
  return typeof answer === "object" && answer !== null
    ? Object.values(answer).every(isBlank)
    : answer === "";
}

/** Starts the state program on a node with the first request, and remembers its answers. */
export class NodeSession implements NodeQuestions, AsyncDisposable {
  readonly spec: ClusterSpec;
  readonly #schemas: Record<string, z.ZodType> = {};
  readonly #answers = new Map<string, Promise<unknown>>();
  #session: Promise<RequestSession<AnswerTypes>> | undefined;

  constructor(
    readonly node: NodeDefinition,
    private readonly connection: SshConnection,
    private readonly access: SessionSettings,
  ) {
    this.spec = access.spec;
  }

  hasAsked(request: string): boolean {
    return request in this.#schemas;
  }

  readonly ask = async <Request extends StateRequest>(
    request: Request,
    ...args: string[]
  ): Promise<StateAnswer<Request>> => {
    const schema: z.ZodType = stateAnswers[request];
    return await this.askFor(schema, request, ...args) as StateAnswer<Request>;
  };

  readonly askFor = async <Answer>(
    schema: z.ZodType<Answer>,
    request: string,
    ...args: string[]
  ): Promise<Answer> => {
    const line = [request, ...args].join(" ");
    if (!this.#answers.has(line)) {
      this.#schemas[request] = schema;
      this.#answers.set(line, this.#send(request, args));
    }
    return await this.#answers.get(line) as Answer;
  };

  async #send(request: string, args: readonly string[]): Promise<unknown> {
    const { connection, access: { program }, node: { nodeName } } = this;
    this.#session ??= openStateSession<AnswerTypes>(connection, program, nodeName, this.#schemas);
    const answer = await (await this.#session).ask(request, ...args).catch((cause: unknown) => {
      throw cause instanceof ConnectionError
        ? new UnansweredError(cause.failure, cause.message, cause.hints, { cause })
        : cause;
    });
    if (aboutItself.includes(request) && isBlank(answer) && this.access.hasJoined?.(this.node)) {
      throw new UnansweredError("lost", `"${nodeName}" sent an empty answer to "${request}"`, [
        readAgainHint,
      ]);
    }
    return answer;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // The request that has opened the session has reported if that failed.
    await this.#session?.then((session) => session[Symbol.asyncDispose](), () => {});
  }
}
