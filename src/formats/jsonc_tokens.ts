// Kinds of tokens in jsonc-parser. Its own SyntaxKind is a const enum, which cannot be imported.
export const openBrace = 1;
export const closeBrace = 2;
export const openBracket = 3;
export const closeBracket = 4;
export const comma = 5;
export const lineComment = 12;
export const blockComment = 13;
export const unknownToken = 16;
export const endOfFile = 17;
