import assert from "node:assert/strict";
import { SimulatedCluster } from "../support/fakes/simulated_cluster.ts";
import { validHostKey } from "../support/fakes/valid_definition.ts";

Deno.test("apply shows new workers that are clones the command for a new machine ID", async () => {
  const cluster = await SimulatedCluster.install();
  cluster.machines = { machineId: "0123456789abcdef0123456789abcdef" };
  await cluster.edit({
    workers: [0, 1, 2].map((number) => ({
      nodeName: `w${number}`,
      privateIP: `10.88.0.2${number}`,
      sshHostKey: validHostKey,
    })),
  });
  const { stderr } = await cluster.hakube("apply", "--dry-run");
  assert.match(stderr, /\[machine-id\]/);
  assert.match(stderr, /^ +systemd-id128 new .* \/var\/lib\/dbus\/machine-id && reboot$/m);
});
