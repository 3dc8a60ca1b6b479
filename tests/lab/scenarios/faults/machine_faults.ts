import assert from "node:assert/strict";
import { lab, onMachine } from "../../cluster/lab.ts";
import type { Fault } from "./fault.ts";
import { LabSite } from "./lab_site.ts";
import { onceFor } from "./on_event.ts";
import { PowerCuts } from "./power_cuts.ts";

/** Names of the machines in the table. */
const labels: Readonly<Record<string, string>> = {
  m0: "The first master",
  m1: "Another master",
  m2: "The third master",
  w0: "A worker",
  w1: "Another worker",
};

/** Power and disk faults. */
export const machineFaults: readonly Fault[] = [
  ...["m0", "m1", "w0"].map((machine): Fault => ({
    id: `power-cut-of-${machine}`,
    what: `${labels[machine]} loses power in every step, and starts again each time`,
    seen: "Only the interrupted step starts again",
    inject: async () => {
      await using site = await LabSite.create();
      const cuts = new PowerCuts(machine, 20);
      await site.install([], cuts.onEvent).expectExitCode(0);
      await cuts.done();
      assert.ok(cuts.count >= 7, `${cuts.count} power cuts`);
      await site.assertHealthy();
    },
  })),
  {
    id: "power-cut-in-kubeadm-init",
    what: "The first master loses power during `kubeadm init`",
    seen: "hakube cleans up and runs it again",
    inject: async () => {
      await using site = await LabSite.create();
      // At this point, the control plane's files exist, but the cluster is not yet marked as initialized.
      const cut = onceFor(
        async () => {
          await lab("kill", "m0");
          await lab("start", "m0");
        },
        ({ node, line }) => node === "m0" && line?.startsWith("[kubelet-start] Starting") === true,
      );
      await site.install([], cut.onEvent).expectExitCode(0);
      await cut.done();
      await site.assertHealthy();
    },
  },
  {
    id: "disk-full-on-a-node",
    what: "A worker's disk is full while it pulls images",
    seen: "Exit code 6. The others finish, and the next `install` continues",
    inject: async () => {
      await using site = await LabSite.create();
      const small =
        "mkdir -p /var/lib/containerd && mount -t tmpfs -o size=400k small /var/lib/containerd";
      assert.equal((await onMachine("w0", "sh", "-c", small)).code, 0);
      const install = site.install(["--ignore-preflight", "disk-space"]);
      await install.expectExitCode(6);
      const failed = install.events.filter(({ result }) => result === "failed");
      assert.deepEqual(failed.map(({ node }) => node), ["w0"]);
      // A restart removes the small disk.
      await lab("kill", "w0");
      await lab("start", "w0");
      await site.install().expectExitCode(0);
      await site.assertHealthy();
    },
  },
  {
    id: "node-switched-off",
    what: "A worker is switched off",
    seen: "Exit code 5. The others finish",
    inject: async () => {
      await using site = await LabSite.create();
      await lab("kill", "w1");
      await site.install().expectExitCode(5);
      await lab("start", "w1");
      await site.install(["w1"]).expectExitCode(0);
      await site.assertHealthy();
    },
  },
];
