/** The units of Go (pkg.go.dev/time#ParseDuration), and days. */
const nanoseconds = {
  ns: 1,
  us: 1e3,
  "µs": 1e3,
  "μs": 1e3,
  ms: 1e6,
  s: 1e9,
  m: 60e9,
  h: 3600e9,
  d: 86_400e9,
} as const;

export type TimeUnit = keyof typeof nanoseconds;

const amounts = ["d", "h", "m", "s", "ms"].map((unit) => `(?:\\d{1,9}(?:\\.\\d{1,17})?${unit})?`);

/** How users write a duration in hakube's own options and keys, such as `30d`, `1h30m` or `250ms`. */
export const durationPattern: RegExp = new RegExp(`^(?=\\d)${amounts.join("")}$`);

/** How Kubernetes reads a duration. Go knows no days, so hakube passes its own durations on as numbers. */
export const goDurationPattern: RegExp =
  /^[-+]?(?:0|(?:(?:\d+(?:\.\d*)?|\.\d+)(?:ns|us|µs|ms|s|m|h))+)$/;

/** Go counts nanoseconds in an int64, which ends after 292 years. */
const goLimit = 2 ** 63;

/** What a value needs so that a program in Go can use it as a duration. @returns undefined if it is one */
export function expectedGoDuration(value: unknown): string | undefined {
  if (typeof value !== "string" || !goDurationPattern.test(value)) {
    return 'a duration such as "10s", "5m" or "24h"';
  }
  const length = durationIn("ns", value);
  if (length > 0 && value.startsWith("-")) return "a duration of zero or more";
  return length < goLimit ? undefined : 'a duration of at most "2562047h"';
}

/** Converts a duration that has one of these patterns. It ignores a sign, and anything that has no known unit. */
export function durationIn(unit: TimeUnit, text: string): number {
  return text.matchAll(/(?<![\d.])([\d.]+)([nuµμm]?s|[mhd])/g).reduce(
    (sum, [, amount, own]) =>
      sum + Number(amount) * (nanoseconds[own as TimeUnit] / nanoseconds[unit]),
    0,
  );
}

/** The nearest whole number of seconds, because scripts cannot calculate with fractions. */
export function wholeSeconds(text: string): number {
  return Math.round(durationIn("s", text));
}
