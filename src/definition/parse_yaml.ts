import { type Document, isScalar } from "yaml";
import { convertYaml } from "./convert_yaml.ts";
import { type SyntaxTree, tooDeep, tooManyTokens } from "./syntax_tree.ts";
import { findYamlTypography } from "./typography.ts";
import { parseYamlSyntax, withLineFeeds, yamlCauses } from "../formats/yaml_syntax.ts";

const severalDocuments = "the file contains more than one YAML document";

/** Parses YAML 1.2, and the merge keys of YAML 1.1, into the same syntax tree as JSON. */
export function parseYaml(original: string): SyntaxTree {
  const text = withLineFeeds(original, {});
  const { documents, excess } = parseYamlSyntax(text, { documents: 100 });
  if (excess?.of === "documents") return failed(excess.offset, severalDocuments);
  if (excess !== undefined) {
    return (excess.of === "levels" ? tooDeep : tooManyTokens)(excess.offset);
  }
  const typography = findYamlTypography(text);
  if (typography !== undefined) return { root: undefined, errors: [typography] };
  const [document, second] = documents.filter((document) => !isEmpty(document));
  // Later errors are often only a result of the first one, and so is the tree.
  const [error] = [...document?.errors ?? [], ...document?.warnings ?? []];
  if (error?.code === "RESOURCE_EXHAUSTION") return tooDeep(error.pos[0]);
  if (error !== undefined) {
    const { code, message, pos: [offset] } = error;
    const known = yamlCauses[code] ?? message.charAt(0).toLowerCase() + message.slice(1);
    return failed(offset, known, lineHint(text, offset));
  }
  if (second !== undefined) return failed(second.range[0], severalDocuments);
  return document?.contents ? convertYaml(document.contents) : failed(0, "the definition is empty");
}

/** For example what follows a final `---`. */
function isEmpty({ contents, errors, warnings }: Document.Parsed): boolean {
  return errors.length + warnings.length === 0 &&
    (contents === null || (isScalar(contents) && contents.source === ""));
}

/** Finds the usual causes in the line of an error. */
function lineHint(text: string, offset: number): string | undefined {
  const start = text.lastIndexOf("\n", offset - 1) + 1;
  const [line = ""] = text.slice(start, start + 300).split("\n");
  const [, marker] = /^\s*([–—−•])/.exec(line) ?? [];
  if (marker !== undefined) return `replace "${marker}" with a hyphen: "-"`;
  const [, key] = /^\s*([A-Za-z]{5,}):[^\s/]/.exec(line) ?? [];
  if (key !== undefined) return `add a space after "${key}:"`;
  // Without quotes, `[fd00::9]:6443` starts a list, and `fd00::` is a key.
  const [address] = /(?<=[\s,[])(?:\[[\da-f]*:[\da-f:]+\]:\d+|[\da-f:]+::(?=\s|$))/i.exec(line) ??
    [];
  return address && `put the address in quotes: "${address}"`;
}

function failed(offset: number, message: string, hint?: string): SyntaxTree {
  return { root: undefined, errors: [{ rule: "syntax", offset, message, hint }] };
}
