/**
 * This folder builds the reference once, and shows it as help topics, as manual pages and as Markdown.
 */

import type { HelpTopic } from "./help_topics.ts";

/** A part of a page. Texts are Markdown. */
export type Block =
  | { readonly kind: "text"; readonly text: string }
  | { readonly kind: "heading"; readonly text: string }
  /** Preformatted lines. */
  | { readonly kind: "code"; readonly language: string; readonly lines: readonly string[] }
  /** Short cells; only the last one of each row can be long. */
  | { readonly kind: "table"; readonly head: readonly string[]; readonly rows: Rows }
  /** A term, its meaning, and further details named by the head. */
  | { readonly kind: "entries"; readonly head: readonly string[]; readonly rows: Rows };

type Rows = readonly (readonly string[])[];

/** A page that exists as a file in `docs/reference/` and as a topic of `hakube help`. */
export interface ReferencePage {
  readonly name: HelpTopic;
  readonly title: string;
  /** The source files to edit. */
  readonly source: string;
  readonly blocks: readonly Block[];
}
