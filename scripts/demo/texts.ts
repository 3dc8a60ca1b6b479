import { formatCount } from "../../src/text.ts";
import type { BuildNeed, Obstacle } from "./choose_way.ts";
import type { DemoOptions } from "./demo_options.ts";

/** Explains what the demo is about to do. */
export function introduction(
  { masters, workers }: Pick<DemoOptions, "masters" | "workers">,
): string[] {
  const nodes = [
    formatCount(masters, "master"),
    ...(workers === 0 ? [] : [formatCount(workers, "worker")]),
  ];
  return [
    `Creating a Kubernetes cluster: ${nodes.join(" and ")}.`,
    "They run in containers on this machine, in their own network.",
    "",
  ];
}

/**
 * Explains why the demo does not use the public package servers.
 * @param unreachable those that do not answer; none if the user asked for a mirror
 */
export function mirrorReason(unreachable: readonly string[]): string[] {
  const reason = unreachable.length === 0
    ? ["  As you chose, the nodes install from a mirror on this machine."]
    : [
      "  Nodes normally download Kubernetes from public servers. These do not answer:",
      `    ${unreachable.join(", ")}`,
      "  So the nodes install from a mirror on this machine instead.",
    ];
  return ["", ...reason, ""];
}

/** Says what the demo must build for its mirror, and how long that takes. */
export function buildNotice(build: BuildNeed, isPrebuilt: boolean): string[] {
  if (build === "mirror") {
    return ["  The demo must first pack the mirror's programs. That takes a minute or two.", ""];
  }
  if (build !== "programs") return [];
  if (isPrebuilt) {
    return [
      "  To fill the mirror, the demo downloads Kubernetes from conda-forge, and",
      "  compiles etcd, containerd, CoreDNS and flannel. That takes about 15 minutes",
      "  on 2 CPU cores. The next demo uses the same mirror, and does not build again.",
    ];
  }
  return [
    "  To fill the mirror, the demo compiles Kubernetes, etcd and containerd from",
    "  their source code. That takes about 30 minutes on 2 CPU cores, and 3 GiB of",
    "  memory. The next demo uses the same mirror, and does not build again.",
  ];
}

/** Follows the advice that `hakube install` prints for a new cluster. */
export const adviceNotice =
  "  Those commands are for your own clusters. The demo does not need them.";

/**
 * Suggests commands to try in the finished cluster.
 * @param removeCommand the command that removes the demo
 */
export function nextSteps(
  seconds: number,
  { masters, workers }: Pick<DemoOptions, "masters" | "workers">,
  removeCommand: string,
): string[] {
  const node = workers > 0 ? "w0" : "m0";
  return [
    `The cluster is ready after ${Math.round(seconds)} seconds. Try these commands:`,
    "",
    "  cd demo",
    ...commandTable([
      ["./kubectl get pods --all-namespaces", "list the pods in the cluster"],
      ["./hakube status", "check the health of the cluster"],
      ["less assets/scripts/m0.sh", "read the script that installed m0"],
      [`./hakube logs ${node}`, `show the installation log of ${node}`],
      [`./hakube ssh ${node}`, `open a shell on ${node}`],
    ]),
    ...(masters < 3 ? [] : [
      "",
      "Test high availability:",
      "",
      ...commandTable([
        ["./machines kill m0", "cut the power of the first master"],
        ["./kubectl get nodes", "works again after about 10 seconds"],
        ["./machines start m0", "start the master; it rejoins"],
        ["./hakube drill", "stop each master, measure the downtime"],
      ]),
    ]),
    "",
    "To remove the demo, return to this directory and run:",
    "",
    `  ${removeCommand}`,
  ];
}

function commandTable(rows: readonly (readonly [command: string, effect: string])[]): string[] {
  return rows.map(([command, effect]) => `  ${command.padEnd(38)} ${effect}`);
}

/**
 * Explains why the demo cannot create a cluster.
 * @param problems one phrase per problem
 * @param help what the user can do about them
 */
export function notPossible(problems: readonly string[], help: string): string[] {
  return [
    "",
    "The demo cannot create a cluster on this machine:",
    "",
    ...problems.map((problem) => `  - ${problem}`),
    "",
    help,
  ];
}

/** Explains how to continue after an interruption or a failure. */
export function resumeHint(demoCommand: string, removeCommand: string): string[] {
  const width = Math.max(demoCommand.length, removeCommand.length) + 2;
  return [
    "Nothing was removed. You can continue, or remove the demo:",
    "",
    `  ${demoCommand.padEnd(width)} continue where it stopped`,
    `  ${removeCommand.padEnd(width)} remove the demo`,
  ];
}

const requirements: Readonly<Record<Obstacle, string>> = {
  system: "Linux",
  distribution: "Debian 12-13 or Ubuntu 22.04-26.04",
  root: "root",
};

/** Explains the files of the sample, which the demo shows where it cannot create a cluster. */
export function sampleOnly(obstacle: Obstacle, demoCommand: string): string[] {
  return [
    "",
    "These are the certificates, SSH keys and scripts of a sample cluster.",
    `No cluster was created: the demo needs ${requirements[obstacle]}.`,
    "",
    ...(obstacle === "root" ? ["To create one, run:", "", `  sudo ${demoCommand}`, ""] : []),
    "To use virtual machines instead, install Vagrant and run:",
    "",
    "  cd infra-providers/vagrant",
    "  vagrant up",
    "",
    "Then follow infra-providers/vagrant/README.md.",
  ];
}
