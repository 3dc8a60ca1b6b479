import assert from "node:assert/strict";
import { type Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { addMachines, inNetwork, labDefinition, masters, onMachine } from "../../cluster/lab.ts";
import { until } from "../../../support/until.ts";
import { keepalivedCluster, virtualIp } from "./cluster_shapes.ts";
import { assertHealthy, now, onEach } from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import { longestGap, type Scenario } from "./scenario.ts";

/** Tests the virtual IP while masters change. */
export const virtualIpScenarios: readonly Scenario[] = [
  {
    id: "replace-virtual-ip-holder",
    title: "Replace the master that has the virtual IP",
    what:
      "One `apply --remove-nodes` replaces it while its machine keeps running. The API must not be unavailable " +
      "from outside for more than 10 seconds. Then keepalived starts there again, and must not take the address",
    cluster: keepalivedCluster,
    leaves: "nothing",
    run: replaceHolder,
  },
];

async function replaceHolder(admin: Administrator, addMetric: AddMetric): Promise<void> {
  await onEach(["m0", "m1"], "systemctl stop keepalived");
  await until(30, "m2 to take the virtual IP", async () => {
    const found = await holders(masters);
    return found === "m2" ? undefined : `it is on: ${found}`;
  });
  await onEach(["m0", "m1"], "systemctl start keepalived");
  await addMachines(`${admin.key}.pub`, ["m3"]);
  const remaining = ["m0", "m1", "m3"];
  const definition = await labDefinition(admin.key, [...remaining, "w0", "w1"]);
  await admin.define({ ...definition, ...keepalivedCluster.changes });
  await admin.succeed("render");
  assert.equal(await holders(masters), "m2");

  const apply = ["apply", "--remove-nodes", "--accept-new-host-keys", "--yes"];
  const outage = await longestOutage(() => admin.succeed(...apply));
  addMetric("longest time without an answer from the API", outage);
  assert.ok(outage <= 10, `${outage} s`);
  await assertHealthy(admin, remaining, 5);

  // As if the machine had been off during its removal. Without its check, it takes the address within four seconds.
  await onEach(["m2"], "systemctl start keepalived");
  for (const end = now() + 20; now() < end;) {
    assert.match(await holders([...masters, "m3"]), /^m[013]$/);
  }
  await onEach(["m2"], "systemctl is-active keepalived");
  assert.match((await admin.hakube(...apply)).stderr, /already matches the definition/);
}

/** The names of those machines that have the virtual IP. */
async function holders(names: readonly string[]): Promise<string> {
  const show = ["ip", "-oneline", "address", "show", "to", `${virtualIp}/32`];
  const shown = await Promise.all(names.map((name) => expectSuccess(onMachine(name, ...show))));
  return names.filter((_, index) => shown[index] !== "").join(" ");
}

/** Asks the API during `work`, each time after a new ARP lookup, so that a second holder would get requests too. */
async function longestOutage(work: () => Promise<unknown>): Promise<number> {
  const request = `sleep 0.3; ip neighbor flush to ${virtualIp}; ` +
    `curl --silent --fail --insecure --noproxy '*' --max-time 3 https://${virtualIp}:6443/readyz`;
  const answers = [now()];
  let isOver = false;
  const ask = async (): Promise<void> => {
    while (!isOver) if ((await inNetwork(["sh", "-c", request])).code === 0) answers.push(now());
  };
  await Promise.all([work().finally(() => isOver = true), ask()]);
  return longestGap([...answers, now()]);
}
