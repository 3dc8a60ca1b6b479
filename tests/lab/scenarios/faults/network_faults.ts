import assert from "node:assert/strict";
import { lab, machines, onMachine } from "../../cluster/lab.ts";
import { onEach } from "../operations/running_cluster.ts";
import type { Fault } from "./fault.ts";
import { LabSite } from "./lab_site.ts";
import { killSessions, onceFor, stepStarts } from "./on_event.ts";

/** A command that makes a machine lose 5 % of the packets that it receives. */
export const losePackets = "nft add table inet loss && " +
  "nft add chain inet loss input '{ type filter hook input priority 0; }' && " +
  "nft add rule inet loss input iifname != lo numgen random mod 100 '<' 5 drop";

/** Disconnects a machine from the network, or connects it again. */
export async function setCable(machine: string, state: "up" | "down"): Promise<void> {
  await lab("net", "ip", "link", "set", `vb-${machine}`, state);
}

/** Network and SSH faults. */
export const networkFaults: readonly Fault[] = [
  {
    id: "connection-cut-in-every-step",
    what: "The SSH connection breaks in every step on every node",
    seen: "hakube reconnects, while the node continues",
    inject: async () => {
      await using site = await LabSite.create();
      const cut = onceFor(async ({ node = "" }) => void await killSessions(node, "KILL"));
      const install = site.install([], cut.onEvent);
      await install.expectExitCode(0);
      await cut.done();
      const lost = install.events.filter(({ event }) => event === "connection-lost").length;
      assert.ok(lost > 20, `only ${lost} lost connections`);
      await site.assertHealthy();
    },
  },
  {
    id: "sshd-stops-answering",
    what: "A master's SSH server stops responding, but the connection stays open",
    seen: "hakube reconnects after one minute",
    inject: async (chance) => {
      await using site = await LabSite.create();
      const [silent = "m1"] = chance.choose(["m0", "m1", "m2"], 1);
      const stop = onceFor(
        async () => void await killSessions(silent, "STOP"),
        stepStarts(silent, "packages"),
      );
      const install = site.install([], stop.onEvent);
      await install.expectExitCode(0);
      await stop.done();
      assert.ok(
        install.events.some(({ event, node }) => event === "reconnected" && node === silent),
      );
      await killSessions(silent, "KILL");
      await site.assertHealthy();
    },
  },
  {
    id: "packet-loss",
    what: "5 % packet loss on all machines",
    seen: "The installation takes longer",
    inject: async () => {
      await using site = await LabSite.create();
      await onEach(Object.keys(machines), losePackets);
      await site.install().expectExitCode(0);
      await site.assertHealthy();
    },
  },
  {
    id: "cable-pulled",
    what:
      "A master is disconnected from the network until the connection times out, then connected again",
    seen: "hakube reconnects",
    inject: async (chance) => {
      await using site = await LabSite.create();
      const [master = "m1"] = chance.choose(["m0", "m1", "m2"], 1);
      const pull = onceFor(
        () => setCable(master, "down"),
        stepStarts(master, "images"),
      );
      const plug = onceFor(
        () => setCable(master, "up"),
        ({ node, event }) => node === master && event === "connection-lost",
      );
      await site.install([], (event) => {
        pull.onEvent(event);
        plug.onEvent(event);
      }).expectExitCode(0);
      await pull.done();
      await plug.done();
      await site.assertHealthy();
    },
  },
  {
    id: "host-key-changed",
    what: "A worker's SSH host key changes during the installation",
    seen: "Exit code 5. `install` reattaches once you accept the key",
    inject: async () => {
      await using site = await LabSite.create();
      const newHostKey = "rm /etc/ssh/ssh_host_ed25519_key* && ssh-keygen -q -t ed25519 -N '' " +
        "-f /etc/ssh/ssh_host_ed25519_key && systemctl restart ssh";
      const change = onceFor(
        async () => {
          await onMachine("w1", "sh", "-c", newHostKey);
          await killSessions("w1", "KILL");
        },
        stepStarts("w1", "packages"),
      );
      const install = site.install([], change.onEvent);
      await install.expectExitCode(5);
      await change.done();
      assert.match(
        JSON.stringify(install.events),
        /host key of w1 .* has changed.*SHA256:.*SHA256:/,
      );
      await site.forgetHostKey("w1");
      await site.install().expectExitCode(0);
      await site.assertHealthy();
    },
  },
];
