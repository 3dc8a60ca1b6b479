/** This folder has the text of the reference pages that are not about a single command. */

import type { ReferencePage } from "../reference_page.ts";
import { assetsPage } from "./assets_page.ts";
import { definitionPage } from "./definition_page.ts";
import { environmentPage } from "./environment_page.ts";
import { exitCodesPage } from "./exit_codes_page.ts";
import { hooksPage } from "./hooks_page.ts";

/** Builds the pages that are both in `docs/reference/` and topics of `hakube help`. */
export function topicPages(): ReferencePage[] {
  return [definitionPage(), hooksPage(), assetsPage(), environmentPage(), exitCodesPage()];
}
