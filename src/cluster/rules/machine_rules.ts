import { namesOf } from "../../definition/cluster_definition.ts";
import { etcd, masters } from "../facts/facts.ts";
import { type MasterStates, mastersWhere } from "../facts/master_state.ts";
import type { MirrorStatus, SnapshotStatus } from "../cluster_status.ts";
import { lostWorkerHint } from "../lost_workers.ts";
import { isRemoved } from "../removed_nodes.ts";
import { readAgainHint, UnansweredError } from "../required_facts.ts";
import { findingIf, type Rule, rule, type RuleFinding } from "./rule.ts";
import { isExampleRecipient } from "../../definition/example_recipients.ts";

const switchOn = "switch on the machines that are off, and run the same command again";

/** The rules about what hakube itself runs on the machines: logins, drills, backups and mirrors. */
export const machineRules: readonly Rule[] = [
  rule({
    id: "unreachable",
    reads: { etcd },
    blocks: ["restart", "new-keys", "stop", "defrag"],
    isLasting: true,
    hint: switchOn,
    find: ({ failures, etcd }, { spec }) =>
      namesOf(spec.definition.masters).flatMap((node) => {
        if (isRemoved(failures, node)) return [];
        const message = failures.get(node)?.message;
        if (failures.get(node) instanceof UnansweredError) {
          return [{ node, message: `${message}`, hint: readAgainHint }];
        }
        // A master whose member is healthy is not lost. It may have another address than an old definition says.
        const isDown = etcd.kind === "known" &&
          !etcd.value.some(({ name, isHealthy }) => name === node && isHealthy);
        const hint = isDown
          ? `${switchOn}; if ${node} is lost: hakube reset DEFINITION ${node}`
          : undefined;
        return message === undefined ? [] : [{ node, message, hint }];
      }),
  }),
  // Monitoring may only be allowed to log in to the masters. They report whether a worker is Ready.
  rule({
    id: "worker-unchecked",
    reads: {},
    blocks: ["restart", "new-keys"],
    isLasting: true,
    find: ({ failures }, { spec }) =>
      namesOf(spec.definition.workers).flatMap((node) => {
        const reason = failures.get(node)?.message;
        const message = `its services and settings are not checked: ${reason}`;
        const isNote = !(failures.get(node) instanceof UnansweredError);
        return findingIf(reason !== undefined && !isRemoved(failures, node), {
          node,
          message,
          isNote,
          hint: lostWorkerHint(node),
        });
      }),
  }),
  rule({
    id: "restore-pending",
    reads: { masters },
    blocks: ["stop"],
    find: ({ masters }) =>
      mastersWhere(masters, ({ restorePending }) => restorePending).map((node) => (
        { node, message: "was stopped by hakube drill, and will start again automatically" }
      )),
  }),
  rule({
    id: "unfinished-restore",
    reads: {},
    blocks: [],
    find: (_, { record: { repairs = [] } = {} }) =>
      findingIf(repairs.length > 0, {
        message: `the restored data is not updated yet (${repairs.join(", ")}); ` +
          "to finish the restore: hakube apply DEFINITION",
      }),
  }),
  rule({
    id: "example-recipient",
    reads: {},
    blocks: [],
    find: (_, { spec: { definition: { snapshots, recipients } } }) => [
      ...findingIf(isExampleRecipient(snapshots?.recipient), {
        message:
          "the backups in S3 are useless, because snapshots.recipient is an example key that you cannot decrypt; " +
          "put in your own public key, and run: hakube apply DEFINITION",
      }),
      ...findingIf(recipients.some(isExampleRecipient), {
        message:
          "recipients has an example key, which is useless for a backup and may belong to a stranger; " +
          "put in your own public key, and run: hakube render DEFINITION",
      }),
    ],
  }),
  rule({
    id: "snapshot-failed",
    reads: { masters },
    blocks: [],
    find: ({ masters }, { spec }) =>
      [...masters].flatMap(([node, { snapshots: { error } }]) =>
        findingIf(spec.definition.snapshots !== undefined && error !== undefined, {
          node,
          message: `cannot back up etcd: ${error}`,
        })
      ),
  }),
  rule({
    id: "no-snapshot",
    reads: { masters },
    blocks: [],
    find: ({ masters }, { spec, now }) =>
      findingIf(
        spec.definition.snapshots !== undefined && masters.size > 0 &&
          newestSnapshot(masters, now) === undefined,
        {
          message: "the definition has snapshots, but there is none in S3; to set them up: " +
            "hakube apply DEFINITION",
        },
      ),
  }),
  rule({
    id: "snapshot-old",
    reads: { masters },
    blocks: [],
    find({ masters }, { spec, now }) {
      const every = spec.definition.snapshots?.everySeconds ?? Infinity;
      const age = newestSnapshot(masters, now)?.ageSeconds ?? 0;
      const hours = (seconds: number) => `${Math.floor(seconds / 3600)} hours`;
      return findingIf(age > every + maxDelaySeconds, {
        message: `the newest snapshot in S3 is ${hours(age)} old, but the masters ` +
          `should take one every ${hours(every)}`,
      });
    },
  }),
  rule({
    id: "mirror",
    reads: {},
    blocks: [],
    find: (_, { mirrors = [] }) => mirrors.flatMap(findBrokenMirror),
  }),
  rule({
    id: "no-pack",
    reads: {},
    blocks: [],
    find(_, { mirrors = [] }) {
      const known = mirrors.filter(({ state }) => state !== "unknown");
      return findingIf(known.length > 0 && known.every(({ packs }) => packs.length === 0), {
        message:
          "no master that answers has a pack, so nodes cannot get images or packages from them; " +
          "to upload it: hakube apply DEFINITION",
      });
    },
  }),
];

/** Masters that are down delay the next snapshot. */
const maxDelaySeconds = 2 * 3600;

/** Returns the newest snapshot in S3 that a master knows. */
export function newestSnapshot(masters: MasterStates, now: Date): SnapshotStatus | undefined {
  return [...masters.values()].flatMap(({ snapshots }) => {
    const name = snapshots["newest"] ?? "";
    const [, ...parts] = /-(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z-.*\.db\.age$/.exec(name) ?? [];
    const [year, month, day, hour, minute, second] = parts;
    const takenAt = new Date(`${year}-${month}-${day}T${hour}:${minute}:${second}Z`);
    const ageSeconds = (now.getTime() - takenAt.getTime()) / 1000;
    return Number.isNaN(ageSeconds) ? [] : [{ name, takenAt: takenAt.toISOString(), ageSeconds }];
  }).toSorted((one, other) => one.ageSeconds - other.ageSeconds)[0];
}

function findBrokenMirror({ node, state, packs }: MirrorStatus): RuleFinding[] {
  const hint = "; run: hakube apply DEFINITION";
  if (state === "not uploaded") {
    // With an earlier pack, nodes still get what they have needed so far.
    return [{ node, message: `it lacks the definition's pack${hint}`, isNote: packs.length > 0 }];
  }
  if (state === "down") return [{ node, message: `its mirror does not answer${hint}` }];
  return findingIf(state === "damaged", { node, message: `its mirror has lost files${hint}` });
}
