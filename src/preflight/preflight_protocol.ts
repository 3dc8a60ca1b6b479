import * as z from "zod";
import type { SshConnection } from "../ports.ts";
import { RequestSession } from "../runs/request_session.ts";
import { cleanLine } from "../safe_text.ts";

/**
 * The protocol between hakube and `lib/preflight/main.sh`: one line per request and per answer. Answers are validated,
 * because a machine may be compromised.
 */

/** A single line, because a second one could look like a message of hakube. */
const shortText = z.string().max(200).transform(cleanLine);

/** The active firewall of a node, and what it accepts. */
export const firewallAnswer = z.object({
  firewall: z.enum(["", "ufw", "firewalld"]),
  rules: z.array(shortText).max(2000),
});
const count = z.number().int().min(0).max(1e15).nullable();

const machineProfile = z.object({
  hostname: shortText,
  /** Empty if there is none. The same applies to `productUuid`. */
  machineId: shortText,
  productUuid: shortText,
  /** From os-release: `debian`, `ubuntu`, … */
  osId: shortText,
  osVersion: shortText,
  /** `bookworm`; empty on systems with dnf. */
  osCodename: shortText,
  packageManager: z.enum(["apt", "dnf"]),
  /** Debian's name for it: `amd64`. */
  architecture: shortText,
  kernel: shortText,
  container: z.boolean(),
  systemd: z.boolean(),
  cgroup: z.union([z.literal(1), z.literal(2)]),
  /** The controllers of cgroup v2, separated by spaces; empty for v1. */
  cgroupControllers: shortText,
  /** The value of `kernel.apparmor_restrict_unprivileged_unconfined`; empty without AppArmor. */
  apparmorRestriction: shortText,
  /** Whether the kernel has AppArmor's profile for runc. */
  runcHasProfile: z.boolean(),
  /** The mount points of directories from which programs have to run, but cannot. */
  noexec: z.array(shortText).max(10),
  missingCommands: z.array(shortText).max(100),
  missingModules: z.array(shortText).max(100),
  cpus: count,
  memoryKB: count,
  availableKB: count,
  swapKB: count,
  swapUsedKB: count,
  disks: z.array(z.object({ path: shortText, sizeKB: count, availableKB: count })).max(10),
  /** `yes`, `no`, or empty if unknown. The same applies to `ntpSynchronized`. */
  ntp: shortText,
  ntpSynchronized: shortText,
  addresses: z.array(z.object({
    interface: shortText,
    address: shortText,
    prefix: count,
    mac: shortText,
  })).max(100),
  /** The name servers that pods get. */
  nameServers: z.array(shortText).max(100),
  /** Who listens on the requested ports, for example on `tcp/6443`. */
  listeners: z.array(z.object({ port: shortText, address: shortText, process: shortText })).max(
    1000,
  ),
  caSha256: z.string().regex(/^([0-9a-f]{64})?$/),
  joined: z.boolean(),
  etcdData: z.boolean(),
  /** Whether hakube has run a script there. */
  journal: z.boolean(),
  etcdClusterId: z.string().regex(/^\d{0,20}$/),
  etcdVersion: shortText,
  /** The relevant installed packages, as `NAME VERSION`. */
  packages: z.array(shortText).max(100),
  /** Why apt cannot read its list of sources; usually empty. */
  aptError: shortText,
  activeUnits: z.array(shortText).max(100),
  cniFiles: z.array(shortText).max(100),
  dpkgInterrupted: z.boolean(),
  aptBusy: z.boolean(),
});

/** What preflight found out about a machine. */
export type MachineProfile = z.infer<typeof machineProfile>;

const probeResult = z.object({
  state: z.enum(["open", "refused", "timeout", "unreachable"]),
  /** The node that answered with our token; empty if none did. */
  node: z.string().max(63),
});

/** The result of connecting to an address. */
export type ProbeResult = z.infer<typeof probeResult>;

const fetchResult = z.object({
  status: z.number().int().min(0).max(999),
  /** The server that was asked last, after all redirects. */
  server: shortText,
  message: shortText,
});

/** The HTTP status of a download. If there was no answer, the status is 0 and `message` says why. */
export type FetchResult = z.infer<typeof fetchResult>;

const fileDownload = fetchResult.extend({
  /** The first 256 KiB, in base64. */
  content: z.string(),
});

/** A small file that a node has downloaded. */
export type FileDownload = z.infer<typeof fileDownload>;

/** How many requests `exchange` sends at once. curl reads all CAs for each, which counts toward their timeouts. */
export const maxExchanges = 8;

const exchange = fetchResult.extend({
  /** The headers that the client reads, in base64. */
  headers: z.string().max(12_000),
  /** The start of the body, in base64. */
  content: z.string(),
});

/** The answer of a server to one request, without following a redirect. */
export type Exchange = z.infer<typeof exchange>;

const listDownload = fetchResult.extend({
  /** How many packages the list has, for all architectures. */
  listed: count,
  /** The requested ones, as `NAME VERSION`. */
  found: z.array(shortText).max(2000),
});

/** Users paste these commands, so a node must not add others. */
const firewallCommand = z.string().max(200).regex(
  /^(ufw (route )?allow [\w ./:]+|firewall-cmd --zone=[\w/-]+ --add-(source=[\da-f.:/]+|rich-rule='[\w ./:=-]+'))$/,
);

/** The schema of the answer to each request. */
export const answers = {
  clock: z.object({ clock: z.number().min(0).max(1e11) }),
  facts: machineProfile,
  fsync: z.object({
    fsync: z.object({
      writes: z.number().int().min(1).max(10_000),
      p99Microseconds: z.number().int().min(0).max(1e10),
    }).nullable(),
    error: shortText.optional(),
  }),
  /** In these four, null means that curl is not installed. */
  fetch: z.object({ fetch: z.array(fetchResult).max(100).nullable() }),
  exchange: z.object({ exchanges: z.array(exchange).max(maxExchanges).nullable() }),
  get: z.object({ download: fileDownload.nullable() }),
  versions: z.object({ download: listDownload.nullable() }),
  /** The installed keys are in base64, and empty if the node has none. */
  keys: machineProfile.pick({ osId: true, osVersion: true, osCodename: true, architecture: true })
    .extend({ kubernetesPackages: z.string(), containerdPackages: z.string() }),
  absent: z.object({ packages: z.array(shortText).max(100) }),
  /** `answered`: whether the node could ask all its sources. */
  offered: z.object({ packages: z.array(shortText).max(100), answered: z.boolean() }),
  kernel: z.object({ missing: z.array(shortText).max(100) }),
  disk: z.object({ state: shortText.optional(), device: shortText.optional() }),
  resolve: z.object({ address: z.string().regex(/^[0-9a-f.:]{0,45}$/) }),
  listen: z.object({ listen: z.array(shortText).max(100) }),
  /** null: the node could not open connections. */
  probe: z.object({ probe: z.array(probeResult).max(10_000).nullable() }),
  /** In bytes; 0: unknown. */
  mtu: z.object({
    sent: z.number().int().min(0).max(65_535),
    arrived: z.number().int().min(0).max(65_535),
  }),
  /** VRRP groups in the network: an ID and the address of a member. */
  routers: z.object({ found: z.array(z.string().regex(/^\d{1,3} [\d.]{7,15}$/)).max(100) }),
  /** The active firewall, and what it accepts. */
  accepted: firewallAnswer,
  forget: z.object({ forget: z.literal(true) }),
  /** `error`: why a rule could not be added; usually empty. */
  firewall: z.object({ commands: z.array(firewallCommand).max(100), error: shortText }),
} as const;

/** A running preflight script that waits for requests. */
export type PreflightSession = RequestSession<typeof answers>;

/** Timeout of an answer. Each measurement on the node has a shorter one. */
const answerSeconds = 30;

/** In bytes. In a cluster of hundreds of nodes, a node connects to thousands of ports. */
const maxAnswerLength = 2 ** 20;

/**
 * Starts the preflight script on a node.
 * @param text of `lib/preflight/main.sh`
 * @throws ConnectionError `sudo` when the script cannot run as root, `lost`
 */
export async function openPreflight(
  connection: SshConnection,
  text: string,
  nodeName: string,
): Promise<PreflightSession> {
  const program = { name: "hakube-preflight", text, args: [], greeting: '{"hakube":"preflight"' };
  const script = { program, answers, answerSeconds, maxAnswerLength };
  return await RequestSession.open(connection, script, nodeName);
}
