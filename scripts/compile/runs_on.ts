import type { Target } from "./targets.ts";

/** Where the header of a program names its processor, in ELF on Linux and in Mach-O on macOS. */
const headers: Readonly<Record<string, RegExp>> = {
  "linux-x64": /^7f454c46.{28}3e00/,
  "linux-arm64": /^7f454c46.{28}b700/,
  "macos-x64": /^cffaedfe07000001/,
  "macos-arm64": /^cffaedfe0c000001/,
};

/** Whether a program is for this system and processor. */
export async function runsOn({ name }: Target, path: string): Promise<boolean> {
  using file = await Deno.open(path);
  const header = new Uint8Array(20);
  await file.read(header);
  return headers[name]?.test(header.toHex()) ?? false;
}
