import type { GlobalOptions } from "../../../cli/cli_context.ts";
import type { InitOption } from "./questions.ts";

/** The options of `hakube init`. */
export type InitOptions = GlobalOptions & Partial<Readonly<Record<InitOption, string>>> & {
  readonly file?: string | undefined;
  readonly terraform?: string | undefined;
  readonly mastersOutput?: string | undefined;
  readonly workersOutput?: string | undefined;
  readonly inventory?: string | undefined;
  readonly nodeNetwork?: string | undefined;
  readonly loginKey?: string | undefined;
  readonly makeLoginKey?: true | undefined;
  readonly sshPasswordFile?: string | undefined;
  readonly acceptNewHostKeys?: true | undefined;
  /** undefined: ask, if there is a terminal. */
  readonly tryLogin?: boolean | undefined;
  readonly assetsDir?: string | undefined;
  readonly allowTwoMasters?: true | undefined;
  readonly schema: boolean;
  readonly force?: true | undefined;
  readonly yes?: true | undefined;
};
