import { Buffer } from "node:buffer";
import { X509Certificate } from "node:crypto";
import * as z from "zod";
import { sha256 } from "../../assets/digest.ts";
import { certificateDetails, lifetimeDays } from "../../assets/pki/certificate_details.ts";
import type { StateAnswer } from "./state_protocol.ts";

/** The state of a master, and what it can reach. */
export interface MasterState {
  /** undefined: etcd does not run here, or all is well. */
  readonly etcdWaits: EtcdWaits | undefined;
  /** The size in bytes at which its etcd refuses changes. 0: unknown. */
  readonly etcdQuota: number;
  /** The file system with the data of etcd. */
  readonly etcdDisk: Disk | undefined;
  /** The history of changes, as the master stores it. Empty if it has none. */
  readonly history: string;
  /** `KIND:SHA256 ` for each key that masters share. */
  readonly sharedKeys: string;
  /** The version of containerd; empty when not installed. */
  readonly versions: Readonly<Record<string, string>>;
  readonly certificates: readonly NodeCertificate[];
  /** Whether `hakube drill` stopped this master, and the timer that starts it again is still running. */
  readonly restorePending: boolean;
  /** HTTP status of `/readyz` by `HOST:PORT`; 0: no answer. */
  readonly readyz: ReadonlyMap<string, number>;
  /** Fingerprint of this API server's certificate; empty when it has none. */
  readonly ownFingerprint: string;
  /** Fingerprints of the certificates that answered behind the load balancer. */
  readonly seenFingerprints: readonly string[];
  /** Whether this machine has the load balancer's address, as with keepalived. */
  readonly hasVirtualAddress: boolean;
  /** Its last backup of etcd: `newest` has the name of a snapshot, and `error` a message. */
  readonly snapshots: Readonly<Record<string, string>>;
  readonly userKubeconfigs: readonly UserKubeconfig[];
}

/** A file system. */
export interface Disk {
  readonly freeBytes: number;
  /** Where it is mounted. */
  readonly path: string;
}

/** A kubeconfig that an earlier hakube made for a login user. */
export interface UserKubeconfig {
  readonly user: string;
  /** undefined: it has expired, or its CA was replaced. */
  readonly validUntil: Date | undefined;
}

/** What a master's etcd waited for while it answered a read. */
export interface EtcdWaits {
  /** Duration of the read. All durations are in seconds. */
  readonly duration: number;
  /** Duration of all writes to its log on the disk. */
  readonly disk: number;
  readonly diskWrites: number;
  /** How long its threads waited for a processor, added up. */
  readonly processor: number;
}

export interface NodeCertificate {
  readonly path: string;
  /** undefined: the file is not a certificate. */
  readonly notAfter: Date | undefined;
  /** For how many days it was issued. */
  readonly lifetimeDays?: number | undefined;
}

/** Parses a master's answer. Invalid lines are ignored. */
export function parseMasterState(answer: StateAnswer<"status">["master"]): MasterState {
  const answers = parsePairs(answer.answers, " ");
  const fingerprints = (which: "own" | "seen") =>
    answers.filter(([key, text]) => key === which && text !== "").map(([, text]) => sha256(text));
  return {
    etcdWaits: parseEtcdWaits(answer.etcdWaits),
    etcdQuota: Number(answer.etcdQuota) || 0,
    etcdDisk: parseDisks(answer.etcdDisk ?? "")[0],
    history: answer.history?.trim() ?? "",
    sharedKeys: answer.sharedKeys,
    versions: Object.fromEntries(parsePairs(answer.versions, " ")),
    certificates: parsePairs(answer.certificates, "\t").map(([path, text]) => ({
      path,
      notAfter: certificateEnd(text),
      lifetimeDays: certificateLifetime(text),
    })),
    restorePending: answer.restore.trim() === "active",
    readyz: parseReadyz(answer),
    ownFingerprint: fingerprints("own")[0] ?? "",
    seenFingerprints: fingerprints("seen"),
    hasVirtualAddress: answer.virtualAddress.trim() !== "",
    snapshots: Object.fromEntries(parsePairs(answer.snapshots, " ")),
    userKubeconfigs: parsePairs(answer.userKubeconfigs, "\t")
      .filter(([user]) => userName.test(user))
      .map(([user, text]) => ({ user, validUntil: parseNotAfter(text) })),
  };
}

/** The name becomes part of a command that people paste. */
const userName = /^\w[\w.@-]{0,63}$/;

/** @returns the HTTP status of `/readyz` by `HOST:PORT`; 0: no answer */
export function parseReadyz(
  { apiServers }: Pick<StateAnswer<"status">["master"], "apiServers">,
): ReadonlyMap<string, number> {
  return new Map(parsePairs(apiServers, " ").map(([host, status]) => [host, Number(status) || 0]));
}

/** @param text two lines of counters */
function parseEtcdWaits(text: string): EtcdWaits | undefined {
  const [before = [], after = []] = text.split("\n").map((line) => line.split(" ").map(Number));
  const [duration, disk, diskWrites, processor] = after.map((value, index) =>
    value - (before[index] ?? Number.NaN)
  );
  const waits = z.object({
    duration: z.number(),
    disk: z.number(),
    diskWrites: z.number(),
    processor: z.number(),
  });
  return waits.safeParse({ duration, disk, diskWrites, processor }).data;
}

/** Splits each line at the first separator. */
export function parsePairs(text: string, separator: string): [string, string][] {
  return text.split("\n").flatMap((line): [string, string][] => {
    const at = line.indexOf(separator);
    return at > 0 ? [[line.slice(0, at), line.slice(at + 1).trim()]] : [];
  });
}

/** @param text as openssl writes it: `notAfter=Nov 27 10:00:00 2027 GMT` */
function parseNotAfter(text: string): Date | undefined {
  const match = /^notAfter=([A-Z][a-z]{2} {1,2}\d{1,2} \d\d:\d\d:\d\d \d{4} GMT)$/.exec(text);
  const date = new Date(match?.[1] ?? Number.NaN);
  return Number.isNaN(date.getTime()) ? undefined : date;
}

/** @param base64 of a certificate as DER or PEM. @returns undefined if it is something else */
export function certificateEnd(base64: string): Date | undefined {
  try {
    const end = new Date(new X509Certificate(Buffer.from(base64, "base64")).validTo);
    return Number.isNaN(end.getTime()) ? undefined : end;
  } catch {
    return undefined;
  }
}

/** Like {@link certificateEnd}, for the days for which a certificate was issued. */
export function certificateLifetime(base64: string): number | undefined {
  try {
    return lifetimeDays(certificateDetails(Buffer.from(base64, "base64")));
  } catch {
    return undefined;
  }
}

/** The masters that answered, by name. */
export type MasterStates = ReadonlyMap<string, MasterState>;

/** The names of the masters whose state passes a test. */
export function mastersWhere(
  masters: MasterStates,
  test: (master: MasterState) => boolean,
): string[] {
  return [...masters].filter(([, master]) => test(master)).map(([name]) => name);
}

/** Returns the best HTTP status that any master got from `/readyz` at this address; 0: no answer. */
export function bestReadyz(masters: MasterStates, hostAndPort: string): number {
  const answers = [...masters.values()].map(({ readyz }) => readyz.get(hostAndPort) ?? 0);
  return answers.includes(200) ? 200 : Math.max(0, ...answers);
}

/** Fingerprints of the certificates that answered through the load balancer. */
export function balancedFingerprints(masters: MasterStates): ReadonlySet<string> {
  return new Set(masters.values().flatMap(({ seenFingerprints }) => seenFingerprints));
}

/** Parses the output of `df`, and lists each file system once. Its path becomes part of a command that people paste. */
export function parseDisks(text: string): Disk[] {
  const lines = text.matchAll(/^ *(\d+) (\/[\w./-]{0,100})$/gm).take(10);
  return [...new Map(lines.map(([, free, path = ""]) => [path, Number(free)]))]
    .map(([path, freeBytes]) => ({ path, freeBytes }));
}
