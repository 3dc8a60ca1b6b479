import type { DefinitionDraft } from "../definition_draft.ts";
import { errorAt, type FindingAt, warningAt } from "../finding.ts";

/** Checks that the number of masters makes sense: etcd needs a quorum of them. */
export function checkMasters(draft: DefinitionDraft, allowTwoMasters: boolean): FindingAt[] {
  const path = ["masters"];
  const count = draft.masters?.length;
  if (count === undefined) return [];
  if (count === 0) {
    return [errorAt(path, "no-master", "there are no masters", "add 1 or 3 masters")];
  }
  if (count === 1) {
    const message = "1 master is not highly available: the control plane stops if it fails";
    return [warningAt(path, "one-master", message, "3 masters tolerate the loss of 1")];
  }
  if (count === 2) {
    const message = "2 masters are less reliable than 1: etcd stops if either of them fails";
    return allowTwoMasters ? [warningAt(path, "two-masters", message, "add a third master")] : [
      errorAt(
        path,
        "two-masters",
        message,
        "use 1 or 3 masters, or add the option --allow-two-masters",
      ),
    ];
  }
  if (count % 2 !== 0) return [];
  const tolerated = count / 2 - 1;
  const message = `${count} masters tolerate the loss of ${tolerated}, the same as ${count - 1}`;
  const hint = `${count + 1} masters tolerate the loss of ${tolerated + 1}`;
  return [warningAt(path, "even-masters", message, hint)];
}
