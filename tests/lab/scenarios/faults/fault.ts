import type { Chance } from "../../../support/property/chance.ts";

/** A fault during an installation, and the expected result. */
export interface Fault {
  /** Short, stable name for the command line, such as `installer-killed`. */
  readonly id: string;
  /** What goes wrong. */
  readonly what: string;
  /** What happens then, and whether anything is lost. */
  readonly seen: string;
  /** Causes the fault, and throws if the result is not as expected. */
  readonly inject: (chance: Chance) => Promise<void>;
}
