import { UsageError } from "../../../errors.ts";

/** Parses `--ttl`. @returns hours @throws UsageError */
export function parseDuration(text: string): number {
  const match = /^([1-9]\d{0,5})([mhd])$/.exec(text);
  if (match === null) {
    throw new UsageError(`--ttl "${text}" is not a valid duration`, [
      "use for example 90m, 24h or 30d",
    ]);
  }
  const hours = { m: 1 / 60, h: 1, d: 24 }[match[2] as "m" | "h" | "d"];
  return Number(match[1]) * hours;
}
