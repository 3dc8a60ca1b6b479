import * as z from "zod";
import { durationIn } from "../../formats/duration.ts";
import { text } from "../text_formats.ts";
import { defaultsOf, object, optional } from "./key.ts";

/** The keys of `etcd`. Their defaults are those of etcd itself. */
export const etcdSchema = object({
  quotaBytes: optional(z.union([text("size"), z.int()]), {
    meaning: "Size of the database at which etcd refuses changes. etcd recommends at most `8Gi`.",
    default: "2Gi",
    example: "8Gi",
  }),
  heartbeatInterval: optional(text("short-duration"), {
    meaning: "How often the leader contacts the other members. Use about their round-trip time.",
    default: "100ms",
    example: "200ms",
  }),
  electionTimeout: optional(text("short-duration"), {
    meaning: "How long members wait for the leader before they elect another one: at least five " +
      "heartbeats, and at most `50s`.",
    default: "1s",
    example: "2500ms",
  }),
  metrics: optional(z.boolean(), {
    meaning: "Serve metrics on port 2381 of each master's `privateIP`, without TLS or a login.",
    default: false,
    example: true,
  }),
});

/** `etcd` as written, after the schema has accepted it. */
export type EtcdInput = z.infer<typeof etcdSchema>;

/** The settings in the units of etcd: bytes and milliseconds. */
export interface EtcdSettings {
  readonly quotaBytes: number;
  readonly heartbeatInterval: number;
  readonly electionTimeout: number;
  readonly metrics: boolean;
}

/** Applies the defaults, and converts the units. */
export function etcdSettings(input: EtcdInput = {}): EtcdSettings {
  const usual = defaultsOf(etcdSchema);
  return {
    quotaBytes: bytesOf(input.quotaBytes ?? usual.quotaBytes),
    heartbeatInterval: Math.round(
      durationIn("ms", input.heartbeatInterval ?? usual.heartbeatInterval),
    ),
    electionTimeout: Math.round(durationIn("ms", input.electionTimeout ?? usual.electionTimeout)),
    metrics: input.metrics ?? usual.metrics,
  };
}

function bytesOf(written: string | number): number {
  if (typeof written === "number") return written;
  return parseInt(written) * (written.endsWith("Gi") ? 2 ** 30 : 2 ** 20);
}

/** Writes a number of bytes as in the definition, rounded up to a MiB. */
export function formatSize(bytes: number): string {
  return bytes % 2 ** 30 === 0 ? `${bytes / 2 ** 30}Gi` : `${Math.ceil(bytes / 2 ** 20)}Mi`;
}
