import { runProgram } from "../../../support/run_program.ts";
import { Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { enterLab, masters, onMachine } from "../../cluster/lab.ts";
import { endProgramsOnInterruption } from "../../runner/interruption.ts";
import { print } from "../../runner/print.ts";
import { findPrograms } from "../bench_programs.ts";
import { samplesTable } from "../bench_tables.ts";
import { Comparison } from "../goals/comparison.ts";
import { installWithHakube } from "../installations.ts";
import { defineLargePack, measureUpload } from "../large_pack.ts";
import { DistantLink } from "../link/distant_link.ts";
import { measurementOf, timed } from "../measure.ts";
import { countPrograms } from "./count_programs.ts";

/**
 * `deno task bench profile [commands | transfers]` shows where the work of hakube goes. It needs root and a lab that is
 * built. `commands` also needs bpftrace.
 */

/** The programs of each probe and action, summed over five nodes, and the round trips of each command. */
async function profileCommands(): Promise<void> {
  await using admin = await Administrator.withFreshMachines();
  await admin.succeed("render");
  await using link = await DistantLink.start();
  for (
    const command of [
      "install --accept-new-host-keys",
      "install",
      "status",
      "apply",
      "etcd snapshot",
    ]
  ) {
    const table = await countPrograms(() => admin.succeed(...command.split(" ")));
    await print(`\nhakube ${command}: ${await link.roundTrips()} round trips\n\n${table}`);
  }
}

/** The binary and the source can have different versions of Deno, whose ciphers differ much in speed. */
async function profileTransfers(): Promise<void> {
  const { binary, source } = await findPrograms();
  const ways = Object.entries({ ...binary && { binary }, source }).flatMap(([runtime, program]) =>
    ["ssh2", "openssh"].map((transport) => ({
      name: `${runtime}, ${transport}`,
      program,
      option: `--ssh-transport=${transport}`,
    }))
  );
  const results = new Comparison(1);
  {
    await using admin = await Administrator.withFreshMachines(masters);
    await defineLargePack(admin, 4);
    for (const { name, program, option } of ways) {
      await results.add(`pack of 400 MB, ${name}`, await measureUpload(admin, program, option));
    }
  }
  await using admin = await Administrator.withFreshMachines(["m0"]);
  await installWithHakube(admin);
  await expectSuccess(onMachine("m0", "bash", "-ec", fillEtcd));
  for (const { name, program, option } of ways) {
    const command = [...program, "etcd", "snapshot", option];
    const result = await runProgram([...enterLab, ...timed(command)], { cwd: admin.directory });
    await results.add(`snapshot of 200 MB, ${name}`, measurementOf(command, result));
  }
  await print(`\n${samplesTable(results.samples)}`);
}

const fillEtcd = `cd /etc/etcd/pki
for key in {1..200}; do
  head --bytes=1MB /dev/urandom |
    /usr/local/bin/etcdctl --endpoints=https://127.0.0.1:2379 --cacert=ca.crt --cert=server.crt --key=server.key put /fill/$key
done`;

const profile = new Map([["commands", profileCommands], ["transfers", profileTransfers]]).get(
  Deno.args.join(" ") || "commands",
);
if (profile === undefined) {
  await print("usage: deno task bench profile [commands | transfers]");
  Deno.exit(2);
}
endProgramsOnInterruption();
await profile();
