/** Splits a text with the conflict markers of Git into both versions. @returns only the text if it has none */
export function conflictSides(text: string): string[] {
  if (!/^<{7} /m.test(text)) return [text];
  let [first, second, marker] = ["", "", ">"];
  for (const line of text.split(/(?<=\n)/)) {
    const found = /^([<|=>])\1{6}\s/.exec(line)?.[1];
    marker = found ?? marker;
    if (found !== undefined) continue;
    if (marker === ">" || marker === "<") first += line;
    if (marker === ">" || marker === "=") second += line;
  }
  return [first, second];
}
