import { HakubeError, UsageError } from "../../../errors.ts";
import type { Choice, Prompter } from "../../../ports.ts";
import type { Draft } from "../../../definition/edit/new_definition.ts";
import { hostsWithoutAddress } from "../node_names.ts";
import type { DraftChecker } from "./draft_checker.ts";
import type { InitOption, Known, Question } from "./questions.ts";

export interface AnswerOptions {
  /** Answers from the command line, by option. Each further answer is added, so no question is asked twice. */
  readonly answers: Map<InitOption, string>;
  /** Asks the other questions. undefined: use the defaults. */
  readonly prompter: Prompter | undefined;
  readonly clusterName: Known["clusterName"];
  readonly hosts: Known["hosts"];
  readonly today: Known["today"];
  readonly checker: DraftChecker;
  /** Finds the addresses of hosts. undefined: a host without a known address is an error. */
  readonly lookUp?:
    | ((names: readonly string[], draft: Draft) => Promise<Known["hosts"]>)
    | undefined;
}

/**
 * Asks all questions, and checks each answer before the next question.
 * @param draft what is already known
 * @throws UsageError for an invalid option, or for all missing ones; InterruptedError
 */
export async function answerQuestions(
  questions: readonly Question[],
  draft: Draft,
  { answers, prompter, clusterName, hosts: configured, today, checker, lookUp }: AnswerOptions,
): Promise<Draft> {
  const hosts = [...configured];
  const known: Known = {
    clusterName,
    hosts,
    today,
    answers,
    isInteractive: prompter !== undefined,
  };
  const missing: InitOption[] = [];
  let current = draft;
  for (const question of questions) {
    const { option } = question;
    const givenAnswer = answers.get(option);
    if (givenAnswer === undefined && !question.isAsked(current, known)) continue;
    const apply = createApply(question, current, known, checker);
    const newHosts = (answer: string): string[] =>
      lookUp && question.listsNodes ? hostsWithoutAddress(answer.trim(), hosts) : [];
    // A login asks its own questions, so an answer with new hosts is checked after the prompt.
    const check: Apply = async (answer) =>
      newHosts(answer).length > 0 ? { draft: current } : await apply(answer);
    const choices = question.choices?.(known);
    const initial = choices?.[0]?.value ?? question.initial?.(current, known);
    const answer = givenAnswer ??
      (prompter === undefined
        ? initial
        : await ask(question.text, choices, initial, prompter, check));
    if (answer === undefined) {
      missing.push(option);
      continue;
    }
    const names = newHosts(answer);
    if (lookUp && names.length > 0) hosts.unshift(...await lookUp(names, current));
    const applied = await apply(answer);
    if (applied.draft === undefined) {
      throw new UsageError(`${optionName(option)} "${answer}": ${applied.message}`, applied.hints);
    }
    answers.set(option, answer);
    current = applied.draft;
  }
  if (missing.length > 0) throw missingOptionsError(missing);
  return current;
}

/** The draft with an answer applied, or why the answer is invalid. */
type Applied =
  | { readonly draft: Draft }
  | { readonly draft?: never; readonly message: string; readonly hints: readonly string[] };

type Apply = (answer: string) => Promise<Applied>;

function createApply(question: Question, draft: Draft, known: Known, checker: DraftChecker): Apply {
  return async (answer) => {
    try {
      const next = question.apply(draft, answer.trim(), known);
      const errors = await checker.newErrors(draft, next);
      const error = errors.find(({ rule }) => !question.postponedRules?.includes(rule));
      if (error === undefined) return { draft: next };
      return { message: error.message, hints: error.hint === undefined ? [] : [error.hint] };
    } catch (error) {
      if (!(error instanceof HakubeError)) throw error;
      return { message: error.message, hints: error.hints };
    }
  };
}

async function ask(
  text: string,
  choices: readonly Choice<string>[] | undefined,
  initial: string | undefined,
  prompter: Prompter,
  apply: Apply,
): Promise<string> {
  if (choices !== undefined) return await prompter.choose(text, choices);
  const check = async (answer: string): Promise<string | undefined> => {
    const applied = await apply(answer);
    if (applied.draft !== undefined) return undefined;
    return rephraseForPrompt([applied.message, ...applied.hints].join("; "));
  };
  return await prompter.text(text, { initial, check });
}

function missingOptionsError(missing: readonly InitOption[]): UsageError {
  const names = missing.map(optionName);
  return new UsageError(`missing ${names.join(" and ")}`, [
    "add the missing options, or run hakube init in a terminal to be asked for them",
  ]);
}

/** Returns `--master-names` for `masterNames`. */
function optionName(option: InitOption): string {
  return `--${option.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}

/** The names that the questions use for keys of the definition. */
const questionTerms: Readonly<Record<string, string>> = {
  clusterName: "cluster name",
  masterLoadBalancerAddress: "API address",
  nodeName: "name",
  privateIP: "address",
  publicIP: "public address",
  podNetworkCIDR: "address range for pods",
  serviceCIDR: "address range for services",
  sshLoginUser: "SSH user",
  sshJumpHost: "jump host",
};

/** Matches quoted input too, because it may contain the name of a key. */
const quotedOrKey = new RegExp(
  `"(?:[^"\\\\]|\\\\.)*"|\\b(?<article>another )?(?<key>${
    Object.keys(questionTerms).join("|")
  })\\b` +
    "|\\b(?<role>master|worker)s\\[(?<index>\\d+)\\]",
  "g",
);

/**
 * Rephrases an error message for people who answer questions and have not seen a definition yet: it replaces names of
 * keys and positions in lists.
 */
export function rephraseForPrompt(message: string): string {
  const text = message.replaceAll(quotedOrKey, (found, article, key, role, index) => {
    if (key !== undefined) return `${article ?? "the "}${questionTerms[key]}`;
    return role === undefined ? found : `${role} number ${Number(index) + 1}`;
  });
  return text.replace(/^([^"]+) "" is not /, "$1 is needed: ");
}
