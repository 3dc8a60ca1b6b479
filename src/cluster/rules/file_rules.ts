import { isRenderedFrom } from "../../assets/definition_digest.ts";
import { findingIf, type Rule, rule } from "./rule.ts";

/** The rules about the files on the administrator's computer. */
export const fileRules: readonly Rule[] = [
  rule({
    id: "not-rendered",
    reads: {},
    blocks: [],
    find: (_, { manifest, spec }) =>
      findingIf(manifest !== undefined && !isRenderedFrom(manifest, spec.definition), {
        message:
          "the definition has changed since the last render; to see how: hakube diff DEFINITION",
        isNote: true,
      }),
  }),
  rule({
    id: "unfinished-recovery",
    reads: {},
    blocks: [],
    find: (_, { record }) =>
      findingIf(record?.recovery !== undefined, {
        message:
          "the masters still trust the CAs of the lost assets; to finish: hakube assets recover DEFINITION",
        isNote: true,
      }),
  }),
];
