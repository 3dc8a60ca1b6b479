import * as z from "zod";
import type { DeepReadonly } from "../../deep_readonly.ts";
import type { NodeDefinition } from "../../definition/cluster_definition.ts";
import { parseJson } from "../../formats/read_json.ts";
import { peerUrl } from "../../spec/etcd_environment.ts";
import type { StateAnswer } from "./state_protocol.ts";

export const etcdMemberSchema = z.object({
  id: z.string().describe("Member ID in hexadecimal, as etcdctl prints it."),
  name: z.string().describe("Empty if the member has not started yet."),
  peerUrl: z.string().describe("URL for other members: `https://10.0.0.10:2380`."),
  clientUrl: z.string().describe("URL for clients. Empty if the member has not started yet."),
  isLearner: z.boolean().describe("Learners do not vote."),
  isHealthy: z.boolean().describe("Whether the member answered a read that needs quorum."),
  isRunning: z.boolean().describe(
    "Whether the member accepts connections. It may be too slow to answer them.",
  ),
  status: z.object({
    version: z.string().describe("Version of etcd."),
    isLeader: z.boolean().describe("Whether the member is the leader."),
    leader: z.string().optional().describe(
      "ID of the leader that the member follows, in hexadecimal. Absent if it knows none.",
    ),
    dbSize: z.int().describe("Size of the database in bytes."),
    dbSizeQuota: z.int().optional().describe(
      "The size in bytes at which etcd refuses changes. Absent before etcd 3.6.",
    ),
    raftTerm: z.string().describe("64-bit number, as a string."),
    raftIndex: z.string().describe("Last entry in the member's log. 64-bit number, as a string."),
    raftAppliedIndex: z.string()
      .describe("Last entry that was applied to the database. 64-bit number, as a string."),
    errors: z.array(z.string()).describe("Errors that the member reports, for example alarms."),
  }).optional().describe("What the member reports about itself. Absent if it does not answer."),
});

export type EtcdMember = DeepReadonly<z.infer<typeof etcdMemberSchema>>;

/** {@link parseEtcdJson} returns 64-bit numbers as strings. */
const number = z.union([z.string(), z.number()]).transform(String);

const memberList = z.object({
  members: z.array(z.object({
    ID: number.pipe(z.string().regex(/^\d{1,20}$/)),
    name: z.string().default(""),
    peerURLs: z.array(z.string()).default([]),
    clientURLs: z.array(z.string()).default([]),
    isLearner: z.boolean().default(false),
  })).min(1),
});

const healthList = z.array(z.object({
  endpoint: z.string(),
  health: z.boolean(),
  error: z.string().default(""),
}));

/** If etcd is full, `etcdctl endpoint health` fails although each member has answered its read. */
const onlyFull = /^Active Alarm\(s\): (NOSPACE ?)+$/;

const statusList = z.array(z.object({
  Endpoint: z.string(),
  Status: z.object({
    header: z.object({ member_id: number }),
    version: z.string(),
    dbSize: z.number().default(0),
    dbSizeQuota: z.number().optional(),
    leader: number.pipe(z.string().regex(/^\d{1,20}$/)).default("0"),
    raftIndex: number.default("0"),
    raftTerm: number.default("0"),
    raftAppliedIndex: number.default("0"),
    errors: z.array(z.string()).nullish().transform((errors) => errors ?? []),
  }),
}));

/**
 * Parses the member list of one etcd member.
 * @returns undefined when that member did not answer
 */
export function parseEtcdMembers(answer: StateAnswer<"etcd">): EtcdMember[] | undefined {
  const list = memberList.safeParse(parseEtcdJson(answer.members)).data;
  if (list === undefined) return undefined;
  const healthy = new Set(
    (healthList.safeParse(parseEtcdJson(answer.health)).data ?? [])
      .filter(({ health, error }) => health || onlyFull.test(error)).map(({ endpoint }) =>
        endpoint
      ),
  );
  const listening = new Set(answer.listening.split("\n"));
  const statuses = statusList.safeParse(parseEtcdJson(answer.statuses)).data ?? [];
  return list.members.map(({ ID, name, peerURLs, clientURLs, isLearner }) => {
    const [[peerUrl = ""], [clientUrl = ""]] = [peerURLs, clientURLs];
    const found = statuses.find(({ Endpoint }) => clientUrl !== "" && Endpoint === clientUrl);
    return {
      id: BigInt(ID).toString(16),
      name,
      peerUrl,
      clientUrl,
      isLearner,
      isHealthy: healthy.has(clientUrl),
      isRunning: found !== undefined || (clientUrl !== "" && listening.has(clientUrl)),
      status: found === undefined ? undefined : memberStatus(found.Status),
    };
  });
}

function memberStatus(
  { header, leader, ...status }: z.infer<typeof statusList>[number]["Status"],
): EtcdMember["status"] {
  if (leader === "0") return { ...status, isLeader: false };
  return { ...status, isLeader: leader === header.member_id, leader: BigInt(leader).toString(16) };
}

/** Whether an error that a member reports is etcd's alarm for a full database. */
export function isSpaceAlarm(error: string): boolean {
  return error.includes("alarm:NOSPACE");
}

/** Whether etcd is full. Then it refuses all changes, but still answers reads. */
export function isFull(members: readonly Pick<EtcdMember, "status">[]): boolean {
  return members.some(({ status }) => status?.errors.some(isSpaceAlarm));
}

/** What to tell users if etcd {@link isFull}. */
export const fullMessage =
  "etcd is full and refuses all changes; to free space: hakube etcd defrag";

/** A text in quotes, or a number that is too large for a double. */
const textOrLargeNumber = /"[^"\\]*(?:\\.[^"\\]*)*"|\d{16,}/g;

/** Parses JSON and returns numbers that are too large for a double as strings: etcd's IDs have 64 bits. */
export function parseEtcdJson(text: string): unknown {
  return parseJson(
    text.replaceAll(textOrLargeNumber, (found) => found.startsWith('"') ? found : `"${found}"`),
  );
}

/** The etcd members, as the member on one master lists them. */
export interface MemberList {
  readonly node: Pick<NodeDefinition, "privateIP">;
  /** undefined: etcd on this master does not answer. */
  readonly members: readonly EtcdMember[] | undefined;
}

/**
 * Picks the list that is most likely to be current. A healthy member has quorum, so its list is current. Any other may
 * return a stale list, because it was cut off, removed, or left out when the cluster was recovered.
 * @returns undefined when no member answered
 */
export function mostCurrentMemberList(
  lists: readonly MemberList[],
): readonly EtcdMember[] | undefined {
  const ranked = lists.flatMap(({ node, members }) => {
    if (members === undefined) return [];
    const healthy = members.filter(({ isHealthy }) => isHealthy);
    return [{
      members,
      hasQuorum: healthy.some((member) => member.peerUrl === peerUrl(node)),
      healthy: healthy.length,
      answering: members.filter(({ status }) => status !== undefined).length,
    }];
  });
  return ranked.toSorted((one, other) =>
    Number(other.hasQuorum) - Number(one.hasQuorum) ||
    other.healthy - one.healthy ||
    other.answering - one.answering
  )[0]?.members;
}

/** A member that follows a leader has quorum. One that runs but does not even report its status is slow too. */
export function isSlow({ isHealthy, isRunning, status }: EtcdMember): boolean {
  return !isHealthy && isRunning && (status === undefined || status.leader !== undefined);
}
