import type { DefinitionDraft } from "../definition_draft.ts";
import type { DefinitionDeps } from "../definition_deps.ts";
import {
  exampleRecipientProblem,
  isExampleRecipient,
  ownRecipientHint,
} from "../example_recipients.ts";
import { errorAt, type FindingAt, warningAt } from "../finding.ts";
import { type JsonPath, pathLabel } from "../json_path.ts";

/**
 * Finds example keys. A cluster that has one already only gets a warning, so that it can still be repaired. For
 * `recipients`, the approval of a new key refuses it.
 */
export function checkRecipients(
  { snapshots, recipients = [] }: DefinitionDraft,
  deps: DefinitionDeps,
): FindingAt[] {
  const check = (path: JsonPath, key: string | undefined, report: typeof errorAt): FindingAt[] =>
    isExampleRecipient(key)
      ? [
        report(
          path,
          "example-recipient",
          `${pathLabel(path)} ${exampleRecipientProblem}`,
          ownRecipientHint,
        ),
      ]
      : [];
  return [
    ...check(
      ["snapshots", "recipient"],
      snapshots?.recipient,
      deps.addsExampleRecipient ? errorAt : warningAt,
    ),
    ...recipients.flatMap((key, index) => check(["recipients", index], key, warningAt)),
  ];
}
