/**
 * Decodes a text file that a person wrote: UTF-8, or UTF-16 with a byte order mark, as `>` in Windows PowerShell writes it.
 * @param options those of TextDecoder
 */
export function decodeText(bytes: Uint8Array, options: TextDecoderOptions = {}): string {
  const mark = `${bytes[0]} ${bytes[1]}`;
  const encoding = mark === "255 254" ? "utf-16le" : mark === "254 255" ? "utf-16be" : "utf-8";
  return new TextDecoder(encoding, options).decode(bytes);
}
