import { unprintable } from "../../../src/text.ts";
import { fc } from "./fast_check.ts";

/**
 * Lines with special meaning for bash, the templates or YAML. The commands in them only print a message, so a failing
 * test does no harm.
 */
const hostileLines = [
  ...["END_OF_FILE", "END_OF_FILE_", "END_OF_FILE__", "END", "EOF", "}", "fi", "EOF'", "<<END"],
  ...["$(echo leaked >&2)", "`echo leaked >&2`", "${leaked?}", "$HOME", "$'\\x41'", "$((1/0))"],
  ...["'", '"', "'; echo leaked >&2; '", '"; echo leaked >&2; "', "\\", "\\n", "!x", "#", "%s"],
  ...["%>", "<%", "<%= it.node %>", "<%~ 1 -%>", "-%>", "<% throw 1 %>", "{{ .x }}", "${1}"],
  ...["---", "...", "- a: b", "a: b", "*x", "&x", "!!binary x", "|", ">-", "? x", "{", "["],
  ...["yes", "0x10", "1e3", "12:30", "~", "null", "", " ", "\t", " x ", "\u00fc\ud83d\ude00"],
];

const line = fc.oneof(
  { weight: 3, arbitrary: fc.constantFrom(...hostileLines) },
  fc.string({ maxLength: 20 }),
  // Definitions reject invisible characters.
  fc.string({ unit: "grapheme", maxLength: 5 }).filter((text) => !unprintable.test(text)),
);

/** Multi-line texts that are valid in kubeadm's settings in a definition. */
export const hostileText: fc.Arbitrary<string> = fc
  .tuple(fc.array(line, { maxLength: 5 }), fc.constantFrom("", "\n", "\n\n"))
  .map(([lines, end]) => lines.join("\n") + end);

// Keys have one line. `__proto__` is special in JavaScript.
const key = line.filter((text) => !unprintable.test(text) && text !== "__proto__");

/** Objects with such texts as keys and values. */
export const hostileMap: fc.Arbitrary<Record<string, string>> = fc.dictionary(key, hostileText, {
  maxKeys: 4,
  noNullPrototype: true,
});
