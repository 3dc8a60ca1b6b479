import { HakubeProcess } from "../cluster/hakube_process.ts";

/** What the tests with virtual machines share. These are slow. */

/** A command that prints the system, its kernel and the type of its control groups, which is `cgroup2fs` for version 2. */
export const describeSystem =
  '. /etc/os-release; echo "$PRETTY_NAME, $(uname -r), $(stat -fc %T /sys/fs/cgroup)"';

/** kubeadm's own time limits could be too short. */
export const longTimeouts = {
  controlPlaneComponentHealthCheck: "20m0s",
  kubeletHealthCheck: "15m0s",
  kubernetesAPICall: "40m0s",
  tlsBootstrap: "20m0s",
};

/** Keys of a definition for these machines. Linux as a program hangs with several processors, so they have one. */
export const slowSettings = {
  ignorePreflight: ["cpus"],
  kubeadm: {
    initConfiguration: { timeouts: longTimeouts },
    joinConfiguration: { timeouts: longTimeouts },
    ignorePreflightErrors: ["NumCPU"],
  },
};

/** Runs `hakube install` in a directory, and prints how long each step takes. */
export async function installVisibly(
  directory: string,
  ...options: readonly string[]
): Promise<void> {
  const args = ["install", ...options];
  const installation = new HakubeProcess(directory, args, (event) => {
    if (event.event !== "step-ended") return;
    print(`${event.node} ${event.step}: ${event.result}, ${event.seconds?.toFixed(1)} s`);
  });
  await installation.expectExitCode(0);
}

/** Prints a result of a test. */
export function print(text: string): void {
  // deno-lint-ignore no-console -- the times are a result of these tests
  console.log(text.trim());
}
