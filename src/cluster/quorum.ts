import * as z from "zod";
import { type EtcdMember, fullMessage, isFull } from "./facts/etcd_members.ts";

/** An etcd member, as far as changes to the members depend on it. */
export type Member =
  & Pick<EtcdMember, "name" | "peerUrl" | "isLearner" | "isHealthy">
  & Partial<Pick<EtcdMember, "status" | "isRunning">>;

/** `stop`: the member is away for a while; `restart`: it is back at once; `remove`: it leaves etcd. */
export type MemberAction = "stop" | "restart" | "remove";

export const quorumSchema = z.object({
  voters: z.int().describe("Number of voting members."),
  healthy: z.int().describe("Number of healthy voting members."),
  needed: z.int().describe("Number of healthy voting members needed for quorum."),
  tolerated: z.int()
    .describe("How many more members can fail without losing quorum. Negative: see `state`."),
  answering: z.int().describe("Number of voting members that answer, with or without quorum."),
  state: z.enum(["ok", "slow", "no leader", "lost"]).describe(
    "`ok`: enough members are healthy; `slow`: enough members run, but most answer too late; " +
      "`no leader`: enough members run, but they have not elected a leader; `lost`: most members are down.",
  ),
});

export type Quorum = Readonly<z.infer<typeof quorumSchema>>;

/** @param members all etcd members, including learners */
export function computeQuorum(members: readonly Member[]): Quorum {
  const voters = members.filter(({ isLearner }) => !isLearner);
  const healthy = voters.filter(({ isHealthy }) => isHealthy).length;
  const answering = voters.filter(({ isHealthy, isRunning }) => isHealthy || isRunning);
  const needed = majority(voters.length);
  const counts = { voters: voters.length, healthy, needed, answering: answering.length };
  return { ...counts, tolerated: healthy - needed, state: quorumState(counts, voters) };
}

function quorumState(
  { healthy, needed, answering }: Pick<Quorum, "healthy" | "needed" | "answering">,
  voters: readonly Member[],
): Quorum["state"] {
  if (healthy >= needed) return "ok";
  // Not even one member can answer a read without quorum.
  if (healthy > 0) return "slow";
  if (answering < needed) return "lost";
  // Members forget their leader two seconds after they lost it. One that does not report its status may still follow it.
  const leaderless = voters.filter(({ status }) => status !== undefined && !status.leader).length;
  return leaderless > largestFollowing(voters) ? "no leader" : "slow";
}

/** How many members name the same leader. */
function largestFollowing(voters: readonly Member[]): number {
  const leaders = voters.flatMap(({ status }) => status?.leader ?? []);
  return Math.max(
    0,
    ...[...Map.groupBy(leaders, (leader) => leader).values()].map((same) => same.length),
  );
}

/**
 * What to tell users if too few members are healthy. All commands use these words, because "no quorum" leads people to
 * `hakube etcd recover`, which loses data if etcd is only slow.
 * @returns undefined when etcd works
 */
export function quorumProblem(
  { voters, healthy, needed, answering, state }: Quorum,
): string | undefined {
  switch (state) {
    case "ok":
      return undefined;
    case "slow":
      return `etcd is slow: ${voters - healthy} of ${voters} members did not answer a read ` +
        "within 3 seconds";
    case "no leader":
      return `etcd has no leader, although ${answering} of ${voters} members run: they are too slow, or cannot reach ` +
        "each other";
    case "lost":
      return `etcd has no quorum: ${answering} of ${voters} members ${
        answering === 1 ? "answers" : "answer"
      }, ` +
        `${needed} are needed`;
  }
}

/** @returns what to do about a {@link quorumProblem} */
export function quorumHints(members: readonly Member[] | undefined): string[] {
  return [
    "to find the cause: hakube status DEFINITION",
    ...(members !== undefined && computeQuorum(members).state === "lost"
      ? ["if most masters are lost permanently: hakube etcd recover DEFINITION MASTER"]
      : []),
  ];
}

/**
 * Checks whether etcd keeps quorum when something is done to a member. The node checks the same rule again while it
 * holds the lock (`has_quorum_after` in `lib/shared/members.sh`).
 * @param peerUrl of the member; an unknown URL never affects quorum
 * @returns why not, in one sentence with the numbers; undefined when etcd keeps quorum
 */
export function quorumViolation(
  action: MemberAction,
  peerUrl: string,
  members: readonly Member[],
): string | undefined {
  const quorum = computeQuorum(members);
  const { voters, healthy } = quorum;
  const target = members.find((member) => !member.isLearner && member.peerUrl === peerUrl);
  const problem = quorumProblem(quorum);
  if (problem !== undefined) return problem;
  // Changes need a lock in etcd, and most of them write to the cluster.
  if (isFull(members)) return fullMessage;
  if (target === undefined) return undefined;
  // With one or two members, every restart causes some seconds of downtime. That cannot be avoided, so it is allowed.
  if (action === "restart" && voters <= 2) return undefined;
  const left = healthy - (target.isHealthy ? 1 : 0);
  const leftVoters = action === "remove" ? voters - 1 : voters;
  const leftNeeded = majority(leftVoters);
  if (leftVoters > 0 && left >= leftNeeded) return undefined;
  return `etcd would lose quorum if you ${action} "${target.name}": ${left} of ${leftVoters} members ` +
    `would be healthy, ${leftNeeded} are needed`;
}

/**
 * {@link quorumViolation} for several members that are removed one after another.
 * @returns why not; undefined when etcd keeps quorum after every removal
 */
export function removalViolation(
  peerUrls: readonly string[],
  members: readonly Member[],
): string | undefined {
  let left = members;
  for (const peerUrl of peerUrls) {
    const violation = quorumViolation("remove", peerUrl, left);
    if (violation !== undefined) return violation;
    left = left.filter((member) => member.peerUrl !== peerUrl);
  }
  return undefined;
}

function majority(voters: number): number {
  return Math.floor(voters / 2) + 1;
}
