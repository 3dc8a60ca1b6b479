import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { parse } from "yaml";
import { denoClock } from "../../../src/adapters/deno_clock.ts";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { denoRandom } from "../../../src/adapters/deno_random.ts";
import { readTemplates } from "../../../src/assets/templates.ts";
import type { ClusterDefinition } from "../../../src/definition/cluster_definition.ts";
import { bundleSecrets } from "../../../src/runs/bundle.ts";
import type { ScriptName } from "../../../src/spec/scripts.ts";
import { getNodeSpec } from "../../../src/spec/spec.ts";
import { bootRenderer, runRenderer } from "../node/local_scripts.ts";
import { until } from "../until.ts";
import type { ProgramResult } from "../run_program.ts";
import { EtcdSite } from "./etcd_site.ts";
import { labProgram } from "../lab_program.ts";
import { assetsIn } from "./master_secrets.ts";

const intruder = await Deno.readTextFile(new URL("intruder.sh", import.meta.url));
const manifests = "/etc/kubernetes/manifests";

/** A master with a real API server and controller manager, which run as kubeadm configures them. */
export class ApiSite implements AsyncDisposable {
  readonly #servers: Promise<unknown>[] = [];

  private constructor(readonly site: EtcdSite, readonly scripts: readonly ScriptName[]) {}

  /** @param scripts whose functions `call` can run, in addition to those of the boot script */
  static async start(...scripts: readonly ScriptName[]): Promise<ApiSite> {
    return await ApiSite.startWith({}, ...scripts);
  }

  /** Like {@link start}, with other keys in the definition. */
  static async startWith(
    change: Partial<ClusterDefinition>,
    ...scripts: readonly ScriptName[]
  ): Promise<ApiSite> {
    const api = new ApiSite(await EtcdSite.start(change), scripts);
    try {
      await api.#prepare();
      await api.#serveAll();
      return api;
    } catch (error) {
      await api[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Runs bash commands on the master, in its network. */
  async shell(commands: string): Promise<ProgramResult> {
    const program = await this.site.member.connection().run(`{ ${commands}\n} 2>&1; echo " $?"`);
    const text = Buffer.concat(await Array.fromAsync(program.stdout)).toString();
    const end = text.lastIndexOf(" ");
    return {
      code: Number(text.slice(end)),
      stdout: text.slice(0, end),
      stderr: text.slice(0, end),
    };
  }

  /** Calls a function of the master's boot script or of another script. */
  async call(script: string, words: string): Promise<ProgramResult> {
    return await this.shell(`bash /run/${script}.sh ${words}`);
  }

  /** Runs a function of `intruder.sh` with the credentials that w0 gets for joining. */
  async intrude(words: string): Promise<ProgramResult> {
    return await this.shell(`bash /run/intruder.sh ${words}`);
  }

  /** Restarts etcd and both programs, so that they read their files again. */
  async restart(): Promise<void> {
    await this.#stop();
    await this.site.member.kill();
    await this.site.member.start();
    await this.#serveAll();
  }

  /** The kubeconfig that a node joins with. There is no load balancer here, so it uses the master's address. */
  async joinConfig(nodeName: string): Promise<Uint8Array> {
    const { spec, member } = this.site;
    const { host } = spec.definition.masterLoadBalancerAddress;
    const text = new TextDecoder().decode(await this.issued(nodeName, "discovery.conf"));
    return new TextEncoder().encode(text.replace(host, member.address));
  }

  /** A file that hakube creates for each run on a node. */
  async issued(nodeName: string, name: string): Promise<Uint8Array> {
    const { spec, directory } = this.site;
    const { secrets } = getNodeSpec(spec, nodeName);
    const wanted = secrets.filter(({ bundlePath }) => bundlePath === name);
    const sources = {
      assets: assetsIn(`${directory}/assets`),
      ports: { clock: denoClock, random: denoRandom },
      credentials: new Map(),
    };
    const bytes = (await bundleSecrets(spec, wanted, sources)).get(name);
    assert.ok(bytes);
    return bytes;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#stop();
    await this.site[Symbol.asyncDispose]();
  }

  async #stop(): Promise<void> {
    await this.site.member.shell("pkill kube-controller; pkill kube-apiserver");
    await Promise.all(this.#servers);
  }

  async #serveAll(): Promise<void> {
    for (const name of ["kube-apiserver", "kube-controller-manager"]) await this.#serve(name);
    await until(120, "the API server", async () => {
      const { code, stderr } = await this.call("master", "kubectl_admin get --raw=/readyz");
      return code === 0 ? undefined : stderr;
    });
  }

  async #prepare(): Promise<void> {
    const { spec, member } = this.site;
    const write = (path: string, text: string) =>
      member.addFile(path, new TextEncoder().encode(text));
    const [master] = spec.nodes;
    assert.ok(master);
    for (const { path, content } of master.files) await write(path, content);
    const templates = await readTemplates(denoFiles);
    await write("/run/master.sh", bootRenderer(spec, templates)(master, "ssh-ed25519 AAAA test"));
    const render = runRenderer(spec, templates);
    for (const script of this.scripts) {
      await write(`/run/${script}.sh`, render(script, master));
    }
    await write("/run/hakube/bundle/run.json", JSON.stringify({ runId: "r1" }, null, 2));
    await write("/run/intruder.sh", intruder);
    // The node has its own /etc, but openssl needs this file.
    await write("/etc/ssl/openssl.cnf", await Deno.readTextFile("/etc/ssl/openssl.cnf"));
    await member.addFile("/run/intruder/join.conf", await this.joinConfig("w0"));
    for (const name of ["kubeadm", "kubectl"]) {
      await this.shell(`ln -s '${await labProgram(name)}' /usr/local/bin/${name}`);
    }
    const config = "--config=/etc/hakube/kubeadm-init.yaml";
    for (const phase of ["certs all", "kubeconfig all", "control-plane all"]) {
      const { code, stdout } = await this.shell(`kubeadm init phase ${phase} ${config}`);
      assert.equal(code, 0, stdout);
    }
  }

  async #serve(name: string): Promise<void> {
    const { stdout } = await this.shell(`cat ${manifests}/${name}.yaml`);
    const [, ...options]: string[] = parse(stdout).spec.containers[0].command;
    const words = [await labProgram(name), ...options].map((word) => `'${word}'`).join(" ");
    this.#servers.push(
      this.shell(`mkdir -p /var/log/kubernetes/audit; ${words} >/run/${name}.log`),
    );
  }
}
