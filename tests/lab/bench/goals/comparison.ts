import { runProgram } from "../../../support/run_program.ts";
import { enterLab } from "../../cluster/lab.ts";
import { print } from "../../runner/print.ts";
import { type Goal, maxMegabytes, maxMemory } from "../bench_goals.ts";
import { busySeconds } from "../busy_seconds.ts";
import { type Measurement, measurementOf, timed } from "../measure.ts";

/** The measurements of one run of the benchmark. */
export class Comparison {
  readonly samples = new Map<string, Measurement[]>();

  constructor(readonly runs: number) {}

  /** Prints a measurement at once, so that a later failure does not lose it. */
  async add(name: string, one: Measurement): Promise<void> {
    this.samples.set(name, [...this.samples.get(name) ?? [], one]);
    await print(`${name}: ${one.wall.toFixed(2)} s, ${one.cpu.toFixed(1)} processor seconds`);
  }

  /** Measures a command in the lab's network, with the processor time of the whole host. */
  async take(name: string, command: readonly string[], cwd: string): Promise<void> {
    const busy = await busySeconds();
    const result = await runProgram([...enterLab, ...timed(command)], { cwd });
    await this.add(name, { ...measurementOf(command, result), cpu: await busySeconds() - busy });
  }

  /** The goal for the highest memory use in these measurements. */
  memoryGoal(name: string): Goal {
    const measured = (): number | undefined => maxMemory(this.samples, name);
    return { what: `${name}: memory`, unit: "MB", atMost: maxMegabytes, measured };
  }
}

/** For OpenSSH in an administrator's directory. */
export const plainSshOptions: readonly string[] = [
  ...["-F", "none", "-i", "key", "-oBatchMode=yes", "-oLogLevel=ERROR"],
  ...["-oStrictHostKeyChecking=no", "-oUserKnownHostsFile=/dev/null"],
];
