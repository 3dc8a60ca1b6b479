import type { Member, MemberAction } from "../../../src/cluster/quorum.ts";

/**
 * Members from a text: `+` is healthy, `-` is down, `l` is a healthy learner, `s` follows a leader but answers too late,
 * `r` runs without a leader, `h` hangs. The first one is the target.
 */
export function guardedMembers(text: string): Member[] {
  return [...text].map((sign, index) => ({
    name: `m${index}`,
    peerUrl: `https://10.0.0.${index}:2380`,
    isLearner: sign === "l",
    isHealthy: sign === "+" || sign === "l",
    isRunning: sign !== "-",
    status: sign === "s" ? { ...status, leader: "1f" } : sign === "r" ? status : undefined,
  }));
}

const status = {
  version: "3.7.3",
  isLeader: false,
  dbSize: 2 ** 31,
  raftTerm: "2",
  raftIndex: "1",
  raftAppliedIndex: "1",
  errors: [],
} satisfies Member["status"];

/** What each member reports if etcd is full. */
export const fullStatus: Member["status"] = {
  ...status,
  errors: ["memberID:1890848352444409594  alarm:NOSPACE"],
};

/** Action, members, and the expected message; undefined: the action is allowed. */
export const guardTable: readonly (readonly [MemberAction, string, RegExp | undefined])[] = [
  ["stop", "+", /0 of 1 members would be healthy, 1 are needed/],
  ["stop", "++", /1 of 2 members would be healthy, 2 are needed/],
  ["stop", "+++", undefined],
  ["stop", "++-", /1 of 3 members would be healthy, 2 are needed/],
  ["stop", "-++", undefined],
  ["stop", "+++++", undefined],
  ["stop", "++++-", undefined],
  ["stop", "+++--", /2 of 5 members would be healthy, 3 are needed/],
  ["stop", "++--", /is slow: 2 of 4 members did not answer/],
  ["stop", "+--", /is slow: 2 of 3 members did not answer/],
  ["stop", "l++", undefined],
  ["stop", "-+", /is slow: 1 of 2 members did not answer/],
  ["stop", "++++", undefined],
  ["stop", "+++-", /2 of 4 members would be healthy, 3 are needed/],
  ["stop", "--+++", undefined],
  ["stop", "---++", /is slow: 3 of 5 members did not answer/],
  ["stop", "l", /no quorum: 0 of 0/],
  ["stop", "---", /no quorum: 0 of 3 members answer, 2 are needed/],
  ["stop", "sss", /is slow: 3 of 3 members did not answer/],
  ["stop", "ss-", /is slow: 3 of 3/],
  ["stop", "s--", /no quorum: 1 of 3 members answers, 2 are needed/],
  ["stop", "rr-", /no leader, although 2 of 3 members run/],
  ["restart", "+", undefined],
  ["restart", "++", undefined],
  ["restart", "+-", /is slow: 1 of 2 members did not answer/],
  ["restart", "+++", undefined],
  ["restart", "++-", /restart .* 1 of 3/],
  ["restart", "-+", /is slow: 1 of 2 members did not answer/],
  ["restart", "-++", undefined],
  ["restart", "--+", /is slow: 2 of 3 members did not answer/],
  ["restart", "+++-", /2 of 4 members would be healthy, 3 are needed/],
  ["restart", "+++--", /2 of 5 members would be healthy, 3 are needed/],
  ["restart", "l++", undefined],
  ["remove", "+", /0 of 0 members would be healthy/],
  ["remove", "++", undefined],
  ["remove", "-+", /is slow: 1 of 2 members did not answer/],
  ["remove", "+++", undefined],
  ["remove", "-++", undefined],
  ["remove", "++-", /1 of 2 members would be healthy, 2 are needed/],
  ["remove", "--+++", undefined],
  ["remove", "+++--", /2 of 4 members would be healthy, 3 are needed/],
  ["remove", "l+", undefined],
  ["remove", "+l", /0 of 0 members would be healthy/],
  ["remove", "+-", /is slow: 1 of 2 members did not answer/],
  ["remove", "+++-", undefined],
  ["remove", "++++-", undefined],
  ["remove", "++--", /is slow: 2 of 4 members did not answer/],
  ["remove", "---++", /is slow: 3 of 5 members did not answer/],
];
