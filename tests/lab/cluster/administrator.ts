import assert from "node:assert/strict";
import { stringify } from "yaml";
import { hakubeCommand } from "../../../scripts/hakube_command.ts";
import type { ProgramResult } from "../../support/run_program.ts";
import {
  cache,
  evidence,
  freshMachines,
  inNetwork,
  lab,
  labDefinition,
  machines,
  onMachine,
  run,
} from "./lab.ts";
import { Rig } from "../../support/rig.ts";
import { withYes } from "../../support/with_yes.ts";

/** One program that is hakube, in a directory and in the lab's network. */
class LabProgram extends Rig {
  constructor(
    private readonly command: readonly string[],
    private readonly settings: { readonly cwd: string; readonly seconds: number },
  ) {
    super();
  }

  hakube(...words: string[]): Promise<ProgramResult> {
    return inNetwork([...this.command, ...withYes(words)], this.settings);
  }
}

/** An administrator in the lab: a directory with an SSH key, a definition, hakube and kubectl. */
export class Administrator extends Rig implements AsyncDisposable {
  /** Variables that {@link hakube} gets in addition. */
  readonly environment: Record<string, string> = {};
  /** The words of each command of {@link hakube}. */
  readonly history: (readonly string[])[] = [];
  #definition: object = {};
  #format: "yaml" | "json" = "yaml";

  private constructor(readonly directory: string) {
    super();
  }

  /** Creates an administrator who has only an SSH key. */
  static async make(): Promise<Administrator> {
    const directory = await Deno.makeTempDir({ prefix: "hakube-e2e-" });
    const admin = new Administrator(directory);
    await expectSuccess(run("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", admin.key]));
    return admin;
  }

  /** Creates fresh machines, and an administrator who can log in to them. */
  static async withFreshMachines(names?: readonly string[]): Promise<Administrator> {
    const admin = await Administrator.make();
    await admin.define(await labDefinition(admin.key, names));
    await freshMachines(`${admin.key}.pub`, names);
    return admin;
  }

  /** The path of the SSH key. */
  get key(): string {
    return `${this.directory}/key`;
  }

  /** What {@link define} has written last. */
  get definition(): object {
    return this.#definition;
  }

  /** hakube finds this file by itself. */
  get definitionFile(): string {
    return `${this.directory}/cluster.${this.#format}`;
  }

  /** Writes the definition. Its format stays for later calls. The first release of hakube only reads JSON. */
  async define(definition: object, format = this.#format): Promise<void> {
    if (format !== this.#format) await Deno.remove(this.definitionFile);
    [this.#definition, this.#format] = [definition, format];
    const text = format === "json"
      ? JSON.stringify(definition, null, 2)
      : stringify(definition, { aliasDuplicateObjects: false, compat: "yaml-1.1" });
    await Deno.writeTextFile(this.definitionFile, text);
  }

  /** Replaces some keys of the definition. */
  async redefine(changes: object): Promise<void> {
    await this.define({ ...this.#definition, ...changes });
  }

  /** Runs hakube in the directory, for twenty minutes at most. It agrees to changes with `--yes`. */
  hakube(...args: string[]): Promise<ProgramResult> {
    this.history.push(args);
    const settings = { cwd: this.directory, seconds: 1200, env: this.environment };
    return inNetwork([...hakubeCommand(), ...withYes(args)], settings);
  }

  /**
   * Runs another hakube in the directory, for example an earlier release.
   * @param command the start of its command line
   * @param seconds the time limit of each command
   */
  withProgram(command: readonly string[], seconds = 1200): Rig {
    return new LabProgram(command, { cwd: this.directory, seconds });
  }

  /** Runs kubectl through the lab's load balancer, with the kubeconfig from hakube. */
  kubectl(...args: string[]): Promise<ProgramResult> {
    const kubeconfig = `--kubeconfig=${this.directory}/kubeconfig`;
    return inNetwork([`${cache}/bin/kubectl`, kubeconfig, "--request-timeout=5s", ...args]);
  }

  /** Applies a manifest. */
  async apply(manifest: string): Promise<void> {
    const kubeconfig = `--kubeconfig=${this.directory}/kubeconfig`;
    const apply = [`${cache}/bin/kubectl`, kubeconfig, "apply", "--filename=-"];
    await expectSuccess(inNetwork(apply, { stdin: manifest }));
  }

  /** Checks that all nodes are Ready. @returns the problem, or undefined */
  async findNodeProblem(count = Object.keys(machines).length): Promise<string | undefined> {
    const { code, stdout, stderr } = await this.kubectl("get", "nodes", "--no-headers");
    if (code !== 0) return stderr;
    const lines = stdout.trim().split("\n");
    if (lines.length !== count) return `${lines.length} nodes`;
    return lines.find((line) => !/^\S+ +Ready /.test(line));
  }

  /** Checks that all pods are running. @returns the problem, or undefined */
  async findPodProblem(): Promise<string | undefined> {
    const all = await this.kubectl("get", "pods", "--all-namespaces", "--no-headers");
    if (all.code !== 0) return all.stderr;
    return all.stdout.trim().split("\n").find((line) => !/ (\d+)\/\1 +Running /.test(line));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await evidence.saveAdministrator(this.directory);
    await lab("down");
    await Deno.remove(this.directory, { recursive: true });
  }
}

/** Requires a program to succeed. @returns its standard output */
export async function expectSuccess(result: Promise<ProgramResult>): Promise<string> {
  const { code, stdout, stderr } = await result;
  assert.equal(code, 0, `${stderr}${stdout}`);
  return stdout;
}

/** Runs etcdctl on a master, with the certificates that are there. */
export function etcdctl(master: string, ...args: string[]): Promise<ProgramResult> {
  const pki = "/etc/etcd/pki";
  const endpoint = "--endpoints=https://127.0.0.1:2379";
  const certificates = [`--cacert=${pki}/ca.crt`, `--cert=${pki}/server.crt`];
  const key = `--key=${pki}/server.key`;
  return onMachine(master, "/usr/local/bin/etcdctl", endpoint, ...certificates, key, ...args);
}
