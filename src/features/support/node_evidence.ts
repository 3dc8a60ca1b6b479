import { Buffer } from "node:buffer";
import * as z from "zod";
import type { NodeDefinition } from "../../definition/cluster_definition.ts";
import type { SshConnection } from "../../ports.ts";
import { RequestSession } from "../../runs/request_session.ts";
import { logEnd, withoutHookOutput, withReadableRecords } from "./run_logs.ts";
import type { SupportArchive } from "./support_archive.ts";

const answer = z.object({ text: z.string(), code: z.int() });
const answers = { machine: answer, journal: answer, kernel: answer, pod: answer, runs: answer };

/** A file of the archive, and the request to `lib/sessions/support.sh` that fills it. */
interface NodeFile {
  readonly name: string;
  readonly about: string;
  readonly request: readonly [name: keyof typeof answers, ...args: string[]];
}

function journal(unit: string): NodeFile {
  return { name: `${unit}.log`, about: `the journal of ${unit}`, request: ["journal", unit] };
}

const ofAllNodes: readonly NodeFile[] = [
  { name: "machine.txt", about: "system, disks, addresses and services", request: ["machine"] },
  { name: "runs.log", about: "the logs of hakube's last runs", request: ["runs"] },
  journal("containerd"),
  journal("kubelet"),
  {
    name: "services.log",
    about: "the journal of keepalived and of hakube's services",
    request: ["journal", "keepalived", "hakube-*"],
  },
  { name: "kernel.log", about: "the warnings of the kernel", request: ["kernel"] },
];

const ofMasters: readonly NodeFile[] = [
  ...ofAllNodes,
  journal("etcd"),
  ...["kube-apiserver", "kube-controller-manager", "kube-scheduler"].map((program): NodeFile => ({
    name: `${program}.log`,
    about: `the log of ${program}`,
    request: ["pod", program],
  })),
];

function filesOf({ role }: Pick<NodeDefinition, "role">): readonly NodeFile[] {
  return role === "master" ? ofMasters : ofAllNodes;
}

/** The masters share this many bytes, and so do the workers. With the reports, that stays below GitHub's 25 MB. */
const bytesPerRole = 8 * 2 ** 20;

/** The limit for each log of a node. @param count of the nodes with this role in the archive */
export function maxLogBytes(role: NodeDefinition["role"], count: number): number {
  // One more is in `logs/` on this computer.
  const logs = count * (filesOf({ role }).length + 1);
  return Math.min(512 * 1024, Math.floor(bytesPerRole / logs));
}

/** What to read from a node. */
export interface NodeReading {
  /** The text of `lib/sessions/support.sh`. */
  readonly program: string;
  readonly maxBytes: number;
  readonly hookSteps: readonly string[];
  /** false: only the description of the machine. */
  readonly readsLogs: boolean;
}

/** Adds the files of a node to the archive. @throws ConnectionError; the files until then are in the archive */
export async function addNodeEvidence(
  archive: SupportArchive,
  node: NodeDefinition,
  connection: SshConnection,
  { program: text, maxBytes, hookSteps, readsLogs }: NodeReading,
): Promise<void> {
  const greeting = '{"hakube":"support","protocol":1}';
  await using session = await RequestSession.open(connection, {
    program: { name: "hakube-support", text, args: [], greeting },
    answers,
    answerSeconds: 45,
    maxAnswerLength: 2 * maxBytes + 100,
  }, node.nodeName);
  for (const { name, about, request: [request, ...args] } of filesOf(node)) {
    if (!readsLogs && request !== "machine") continue;
    const path = `nodes/${node.nodeName}/${name}`;
    const { text, code } = await session.ask(request, `${maxBytes}`, ...args);
    const end = logEnd(Buffer.from(text, "base64"), maxBytes);
    const content = request === "runs"
      ? withoutHookOutput({ ...end, text: withReadableRecords(end.text) }, hookSteps)
      : end.text;
    if (code !== 0) archive.addGap(path, `reading it ended with exit code ${code}`);
    archive.add({
      path,
      about: text === "" ? `${about} (empty)` : about,
      content,
      maxBytes,
      isShortened: end.isShortened,
    });
  }
}
