import assert from "node:assert/strict";
import { Administrator } from "../../cluster/administrator.ts";
import { HakubeProcess } from "../../cluster/hakube_process.ts";
import { cache, machines, masters, onMachine } from "../../cluster/lab.ts";
import type { Chance } from "../../../support/property/chance.ts";
import { print } from "../../runner/print.ts";
import { newDefinition, oldDefinition } from "../operations/old_release.ts";
import {
  assertHealthy,
  type LabSettings,
  untilHealthyStatus,
  withSettings,
} from "../operations/running_cluster.ts";
import { type ClientReport, SteadyClient } from "../operations/steady_client.ts";

/** The time limit of a command, in milliseconds. */
const commandLimit = 30 * 60_000;

/** A cluster that is used for hours: a client writes, reads and watches the whole time. */
export class SoakCluster {
  #settings: LabSettings = {};
  #client: SteadyClient | undefined;

  private constructor(readonly admin: Administrator, private definition: object) {}

  /** Creates machines. The cluster starts with the older release, so that it can be upgraded. */
  static async create(): Promise<SoakCluster> {
    const admin = await Administrator.withFreshMachines();
    return new SoakCluster(admin, await oldDefinition(admin.key));
  }

  /** Installs the cluster, and starts the client. */
  async install(): Promise<void> {
    const { admin } = this;
    await this.render();
    await this.hakube("install", "--accept-new-host-keys");
    const kubeconfig = ["kubeconfig", "--output", "kubeconfig", "--ttl", "30d"];
    await admin.succeed(...kubeconfig);
    await untilHealthyStatus(admin, 600);
    this.#client = await SteadyClient.start(`${admin.directory}/kubeconfig`);
  }

  /** Whether the definition has the newest versions in the lab. */
  async isCurrent(): Promise<boolean> {
    const version = (definition: object) => (definition as LabVersion).kubernetesVersion;
    return version(this.definition) === version(await newDefinition(this.admin.key));
  }

  /** Changes the versions in the definition to the newest ones. */
  async useNewestVersions(): Promise<void> {
    this.definition = await newDefinition(this.admin.key);
    await this.render();
  }

  /** Changes settings in the definition. */
  async changeSettings(settings: LabSettings): Promise<void> {
    this.#settings = settings;
    await this.render();
  }

  async render(): Promise<void> {
    await this.admin.define(withSettings(this.definition, this.#settings));
    await this.admin.succeed("render");
  }

  /** Runs a command that prints its progress. */
  async hakube(...args: readonly string[]): Promise<void> {
    const process = new HakubeProcess(this.admin.directory, args);
    const timer = setTimeout(() => void process.kill(), commandLimit);
    try {
      await process.expectExitCode(0);
    } finally {
      clearTimeout(timer);
    }
  }

  /** Runs a command. One time in three, hakube is killed at a random moment, and started again. */
  async hakubeKilledByChance(chance: Chance, ...args: readonly string[]): Promise<void> {
    if (chance.next() < 1 / 3) {
      const seconds = chance.between(2, 60);
      const process = new HakubeProcess(this.admin.directory, args);
      await Promise.race([process.exit(), sleep(seconds)]);
      await process.kill();
      await print(`  hakube ${args[0]} was killed after ${seconds.toFixed(0)} s, or had finished`);
    }
    await this.hakube(...args);
  }

  /** Waits until the cluster has recovered, and asserts that it is healthy. */
  async assertIntact(): Promise<void> {
    await untilHealthyStatus(this.admin, 600);
    await assertHealthy(this.admin, masters, Object.keys(machines).length);
    await this.admin.succeed("verify");
  }

  /** @returns what the client measured since the last report */
  async report(): Promise<ClientReport> {
    assert.ok(this.#client);
    return await this.#client.report();
  }

  /** Stops the client. */
  async stop(): Promise<void> {
    await this.#client?.stop();
  }

  /** Copies the logs of all machines to the administrator's directory. */
  async collectLogs(): Promise<void> {
    for (const name of Object.keys(machines)) {
      const target = `${this.admin.directory}/machines/${name}`;
      await Deno.mkdir(target, { recursive: true });
      const journal = await onMachine(name, "journalctl", "--no-pager", "--lines=50000");
      await Deno.writeTextFile(`${target}/journal.log`, journal.stdout + journal.stderr);
      const logs = ["pods", "hakube"].map((log) => `${cache}/machines/${name}/var/log/${log}`);
      await new Deno.Command("cp", { args: ["--recursive", ...logs, target] }).output();
    }
  }
}

interface LabVersion {
  readonly kubernetesVersion: string;
}

/** Waits for this many seconds. */
export async function sleep(seconds: number): Promise<void> {
  await new Promise((resolve) => setTimeout(resolve, seconds * 1000));
}
