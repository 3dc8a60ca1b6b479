import { Administrator } from "../cluster/administrator.ts";
import { labDefinition, labProgram, machines } from "../cluster/lab.ts";
import { carryPack, offlineMachines } from "../cluster/offline_site.ts";
import { OutsideNetwork } from "../cluster/outside_network.ts";
import { offlineName } from "./bench_goals.ts";
import type { BenchPrograms } from "./bench_programs.ts";
import { measure, type Measurement, type Samples } from "./measure.ts";

/** Installs three masters and two workers in the lab twice: from its mirror, and from a pack. Needs a lab that is built. */
export async function benchOffline({ chosen }: BenchPrograms): Promise<Samples> {
  const install = async (admin: Administrator): Promise<Measurement[]> => {
    await admin.succeed("render");
    const command = [labProgram, "net", ...chosen, "install", "--yes", "--accept-new-host-keys"];
    return [await measure(command, admin.directory, Deno.env.toObject())];
  };
  const samples = new Map<string, Measurement[]>();
  {
    await using admin = await Administrator.withFreshMachines();
    samples.set(offlineName("mirror"), await install(admin));
  }
  await using admin = await Administrator.make();
  {
    await using outside = await OutsideNetwork.start();
    await carryPack(outside, admin, await labDefinition(admin.key));
    await offlineMachines(admin, Object.keys(machines), outside);
  }
  return samples.set(offlineName("pack"), await install(admin));
}
