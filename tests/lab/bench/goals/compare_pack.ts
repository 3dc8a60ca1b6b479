import { hakubeCommand } from "../../../../scripts/hakube_command.ts";
import { Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { addressOf, masters, onMachine } from "../../cluster/lab.ts";
import { type Goal, ratioGoal } from "../bench_goals.ts";
import { defineLargePack, measureUpload } from "../large_pack.ts";
import { bytesFromAdministrator, limitAdministrator } from "../link/slow_link.ts";
import { median } from "../median.ts";
import { Comparison, plainSshOptions } from "./comparison.ts";

const [own, plain] = ["pack of 2 GB to three masters", "pack of 2 GB to one master, scp"];

/** Brings a pack to three empty masters, over a connection with 200 Mbit/s. */
export async function comparePack(comparison: Comparison): Promise<Goal[]> {
  await using admin = await Administrator.withFreshMachines(masters);
  const size = await defineLargePack(admin);
  await limitAdministrator(200);
  const shares: number[] = [];
  for (let run = 0; run < comparison.runs; run++) {
    const scp = ["scp", ...plainSshOptions, "site.tar", `ubuntu@${addressOf("m0")}:/var/tmp/`];
    await comparison.take(plain, scp, admin.directory);
    await expectSuccess(onMachine("m0", "rm", "/var/tmp/site.tar"));
    const before = await bytesFromAdministrator();
    await comparison.add(own, await measureUpload(admin, hakubeCommand()));
    shares.push((await bytesFromAdministrator() - before) / size);
  }
  return [
    {
      what: `${own}: bytes sent / its size`,
      unit: "x",
      atMost: 1.05,
      measured: () => median(shares),
    },
    ratioGoal(`${own} / scp to one`, own, plain, 1.5),
    comparison.memoryGoal(own),
  ];
}
