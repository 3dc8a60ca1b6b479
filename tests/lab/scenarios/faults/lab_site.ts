import assert from "node:assert/strict";
import { Administrator, etcdctl, expectSuccess } from "../../cluster/administrator.ts";
import { type HakubeEvent, HakubeProcess } from "../../cluster/hakube_process.ts";
import { cache, machines, masters } from "../../cluster/lab.ts";
import { assertSecretsInPlace } from "../../cluster/secrets_in_place.ts";
import { until } from "../../../support/until.ts";

/** Fresh machines in the lab, with rendered assets and an administrator. */
export class LabSite implements AsyncDisposable {
  readonly directory: string;
  readonly #admin: Administrator;

  private constructor(admin: Administrator) {
    this.#admin = admin;
    this.directory = admin.directory;
  }

  static async create(): Promise<LabSite> {
    const admin = await Administrator.withFreshMachines();
    try {
      await admin.succeed("render");
      return new LabSite(admin);
    } catch (error) {
      await admin[Symbol.asyncDispose]();
      throw error;
    }
  }

  install(args: readonly string[] = [], onEvent?: (event: HakubeEvent) => void): HakubeProcess {
    const install = ["install", "--accept-new-host-keys", ...args];
    return new HakubeProcess(this.directory, install, onEvent);
  }

  /** Removes a machine's known host key, so that the next one is accepted. */
  async forgetHostKey(name: string): Promise<void> {
    await this.#admin.succeed("known-hosts", "forget", name);
  }

  /** @throws AssertionError if a node is unhealthy, a completed step ran again, or a secret was left behind */
  async assertHealthy(): Promise<void> {
    const kubeconfig = ["kubeconfig", "--output", `kubeconfig`, "--force"];
    await this.#admin.succeed(...kubeconfig);
    await until(60, "all nodes Ready", () => this.#admin.findNodeProblem());
    const members = await expectSuccess(etcdctl("m0", "member", "list"));
    assert.equal(members.match(/, started, .*, false$/gm)?.length, masters.length, members);
    await until(120, "all system pods Running", () => this.#admin.findPodProblem());
    for (const name of Object.keys(machines)) await assertNoStepRepeated(name);
    await assertSecretsInPlace(this.directory);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#admin[Symbol.asyncDispose]();
  }
}

/** IDs of runs for the whole cluster. They may change something again when a node joins. */
const clusterRunId = /-cluster(-\d+)?$/;

/** Asserts that no completed step changed something again. */
async function assertNoStepRepeated(name: string): Promise<void> {
  const path = `${cache}/machines/${name}/var/lib/hakube/journal.jsonl`;
  const journal = await Deno.readTextFile(path);
  const done = new Set<string>();
  for (const line of journal.trim().split("\n")) {
    // A power cut may have left half a line.
    const record = parse(line);
    if (record?.event !== "done" || record.step === undefined) continue;
    if (clusterRunId.test(record.runId ?? "")) continue;
    assert.ok(
      record.result !== "changed" || !done.has(record.step),
      `${record.step} on ${name} was complete, but changed something again:\n${journal}`,
    );
    if (record.result !== "failed") done.add(record.step);
  }
  assert.ok(done.size >= 7, `${name}: ${[...done]}`);
}

interface JournalLine {
  readonly runId?: string;
  readonly event?: string;
  readonly step?: string;
  readonly result?: string;
}

function parse(line: string): JournalLine | undefined {
  try {
    return JSON.parse(line);
  } catch {
    return undefined;
  }
}
