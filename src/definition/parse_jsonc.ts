import { createScanner, type ParseError, printParseErrorCode, stripComments } from "jsonc-parser";
import { maxProblems } from "./finding.ts";
import { blankHashComments } from "./hash_comments.ts";
import { openBrace, openBracket } from "../formats/jsonc_tokens.ts";
import { quote } from "../text.ts";
import { type SyntaxError, type SyntaxTree, tooDeep, tooManyTokens } from "./syntax_tree.ts";
import { straightenJson } from "./typography.ts";
import { findJsonExcess, parseJsonSyntax } from "../formats/read_json.ts";

/** A message that starts with "expected" is followed by what was found instead. */
const parserMessages: Readonly<Record<string, string>> = {
  InvalidSymbol: "not valid JSON (strings need double quotes)",
  InvalidNumberFormat: "not a valid number",
  PropertyNameExpected: "expected a key in double quotes",
  ValueExpected: "expected a value",
  ColonExpected: 'expected ":"',
  CommaExpected: 'expected ","',
  CloseBraceExpected: 'expected "}"',
  CloseBracketExpected: 'expected "]"',
  EndOfFileExpected: "unexpected text after the definition",
  InvalidCommentToken: "not a valid comment",
  UnexpectedEndOfComment: "this comment is not closed",
  UnexpectedEndOfString: "this string has no closing double quote",
  UnexpectedEndOfNumber: "this number is incomplete",
  InvalidUnicode: "not a valid Unicode escape such as \\u00e9",
  InvalidEscapeCharacter: "not a valid escape sequence",
  InvalidCharacter: "control characters must be escaped",
};

/** Parses JSON with comments and trailing commas. */
export function parseJsonc(text: string): SyntaxTree {
  const excess = findJsonExcess(text);
  if (excess !== undefined) {
    return (excess.of === "levels" ? tooDeep : tooManyTokens)(excess.offset);
  }
  const { text: straight, errors: typography } = straightenJson(withoutMark(text));
  const { text: json, first } = blankHashComments(straight);
  const { root, errors: reported } = parseJsonSyntax(json);
  // If the end of the text is missing, the parser reports every open brace at the same offset.
  const errors = reported.filter(({ offset }, index) => offset !== reported[index - 1]?.offset)
    .map((error, index) => ({
      rule: "syntax",
      offset: error.offset,
      message: index < maxProblems ? syntaxMessage(error, json) : "",
    }));
  if (first !== undefined || typography.length > 0) {
    const comments = first === undefined ? [] : [hashCommentError(first)];
    return { root, errors: [...typography, ...comments, ...errors] };
  }
  const [start, ...others] = errors;
  if (start === undefined || isJson(text) || json.trim() === "") return { root, errors };
  return {
    root,
    errors: [
      { ...start, hint: "if this is YAML, give the file a name that ends with .yaml" },
      ...others,
    ],
  };
}

/** One problem for all of these comments: the README of hakube-installer used many of them. */
function hashCommentError(offset: number): SyntaxError {
  return {
    rule: "hash-comment",
    offset,
    message: 'comments must start with "//", not "#"',
    hint: "to convert an old definition, run: hakube migrate DEFINITION",
  };
}

function syntaxMessage({ error, offset, length }: ParseError, text: string): string {
  const message = parserMessages[printParseErrorCode(error)] ?? "not valid JSON";
  const token = text.slice(offset, offset + Math.min(length, 200));
  const isExpectation = message.startsWith("expected");
  if (token === "") {
    if (stripComments(text).trim() === "") return "the definition is empty";
    return isExpectation ? `${message}, found the end of the text` : message;
  }
  const found = quote(token.replaceAll(/^"|"$/g, ""));
  return isExpectation ? `${message}, found ${found}` : `${message}: ${found}`;
}

/** Replaces a byte order mark with a space, which keeps the offsets right. */
function withoutMark(text: string): string {
  return text.startsWith("\ufeff") ? ` ${text.slice(1)}` : text;
}

/** Returns true if a text starts like JSON, after comments. */
export function isJson(text: string): boolean {
  const first: number = createScanner(withoutMark(text), true).scan();
  return first === openBrace || first === openBracket;
}
