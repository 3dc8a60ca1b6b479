import assert from "node:assert/strict";
import { join } from "node:path";
import { denoClock } from "../../../src/adapters/deno_clock.ts";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { readTemplates } from "../../../src/assets/templates.ts";
import type { ScriptName } from "../../../src/spec/scripts.ts";
import type { ClusterSpec, NodeSpec } from "../../../src/spec/spec.ts";
import { type RunRenderer, runRenderer } from "../node/local_scripts.ts";
import { Rendering } from "../in_process/rendering.ts";
import { outputOf, type ProgramResult } from "../run_program.ts";
import { EtcdMember, startEtcd } from "./etcd_member.ts";
import { labSpec, renderValidNow } from "./etcd_site.ts";
import { installedSecrets } from "./master_secrets.ts";
import { makeNodeNetwork } from "../node/node_network.ts";

/** Starts and stops etcd like systemd: `boot` starts it only if it is enabled. */
const systemctl = `#!/bin/bash
is_running() { [ -s /run/etcd.pid ] && kill -0 $(</run/etcd.pid) 2>/dev/null; }
start() {
  if is_running; then return 0; fi
  setsid bash -c '${startEtcd}' </dev/null >>/run/etcd.log 2>&1 &
  echo $! >/run/etcd.pid
}
stop() {
  if ! is_running; then return 0; fi
  kill -TERM $(</run/etcd.pid)
  while is_running; do sleep 0.05; done
}
case "$*" in
  'show --property=ActiveState --value etcd') if is_running; then echo active; else echo inactive; fi ;;
  'show --property=MainPID --value etcd') cat /run/etcd.pid ;;
  'is-enabled --quiet etcd') [ -e /etc/etcd-is-enabled ] ;;
  'disable --quiet --now etcd') rm -f /etc/etcd-is-enabled; stop ;;
  'enable --quiet etcd') : >/etc/etcd-is-enabled ;;
  'start --no-block etcd') start ;;
  'restart --no-block etcd') stop; start ;;
  boot) if [ -e /etc/etcd-is-enabled ]; then start; fi ;;
  *is-active*) exit 1 ;;
esac
`;

/** Options of etcdctl on a master. */
export const client = [
  "--endpoints=https://127.0.0.1:2379",
  "--command-timeout=5s",
  "--cacert=/etc/etcd/pki/ca.crt",
  "--cert=/etc/etcd/pki/server.crt",
  "--key=/etc/etcd/pki/server.key",
];

/** A master with a running etcd and hakube's scripts. */
export class Master {
  constructor(
    readonly spec: NodeSpec,
    readonly member: EtcdMember,
    readonly render: RunRenderer,
  ) {}

  get name(): string {
    return this.spec.node.nodeName;
  }

  /** Calls a function of a script. */
  async call(
    script: ScriptName,
    name: string,
    inputs: Readonly<Record<string, string>> = {},
  ): Promise<ProgramResult> {
    const encoder = new TextEncoder();
    const settings = JSON.stringify({ node: this.name, runId: "r", ...inputs }, null, 2);
    await this.member.addFile("/run/hakube/bundle/run.json", encoder.encode(settings));
    await this.member.addFile("/run/script.sh", encoder.encode(this.render(script, this.spec)));
    return await this.member.run("/bin/bash", "/run/script.sh", name);
  }

  async expectCall(...args: Parameters<Master["call"]>): Promise<void> {
    const { code, stdout, stderr } = await this.call(...args);
    assert.equal(code, 0, `${this.name} ${args[1]}: ${stdout}${stderr}`);
  }

  systemctl(...words: string[]): Promise<ProgramResult> {
    return this.member.run("/usr/local/bin/systemctl", ...words);
  }

  /** The ID of the etcd cluster that serves requests here; undefined when none does. */
  async clusterId(): Promise<string | undefined> {
    if ((await this.member.etcdctl(...client, "endpoint", "health")).code !== 0) return undefined;
    const status = await this.member.etcdctl(...client, "endpoint", "status", "--write-out=json");
    return /"cluster_id":(\d+)/.exec(status.stdout)?.[1];
  }

  async installCertificates(spec: ClusterSpec, assets: string): Promise<void> {
    for (const { path, bytes, mode } of await installedSecrets(spec, this.name, assets)) {
      await this.member.addFile(path, bytes, mode);
    }
  }
}

/** Three masters whose etcd members form a cluster. */
export class Masters implements AsyncDisposable {
  private constructor(
    readonly spec: ClusterSpec,
    readonly assets: string,
    /** Assets with the same CAs, whose other certificates have expired. */
    readonly expired: string,
    readonly all: readonly [Master, Master, Master],
    readonly stack: AsyncDisposableStack,
  ) {}

  static async start(): Promise<Masters> {
    await using stack = new AsyncDisposableStack();
    const directory = await Deno.makeTempDir({ prefix: "hakube-recover-" });
    stack.defer(() => Deno.remove(directory, { recursive: true }));
    const spec = await labSpec();
    const [assets, expired] = [join(directory, "assets"), join(directory, "expired")];
    const yearAgo = { ...denoClock, now: () => new Date(Date.now() - 367 * 86_400_000) };
    await Object.assign(new Rendering(denoFiles, expired), { clock: yearAgo }).render();
    await outputOf(["cp", "--recursive", expired, assets]);
    await renderValidNow(assets);
    const render = runRenderer(spec, await readTemplates(denoFiles));
    const nodes = spec.nodes.filter(({ node }) => node.role === "master");
    const network = stack.use(await makeNodeNetwork(nodes.map(({ node }) => node.privateIP)));
    const masters: Master[] = [];
    for (const node of nodes) {
      const member = stack.use(
        await EtcdMember.make(spec, node.node.nodeName, assets, network),
      );
      await member.shell(
        "echo etcd:x:997:997::/:/bin/false >>/etc/passwd; echo etcd:x:997: >>/etc/group",
      );
      const program = new TextEncoder().encode(systemctl);
      await member.addFile("/usr/local/bin/systemctl", program, 0o755);
      await member.addFile("/etc/systemd/system/etcd.service", new Uint8Array());
      masters.push(new Master(node, member, render));
    }
    const [m0, m1, m2] = masters;
    assert.ok(m0 && m1 && m2);
    const started = new Masters(spec, assets, expired, [m0, m1, m2], stack.move());
    await started.each((master) => master.systemctl("enable", "--quiet", "etcd"));
    await started.each((master) => master.systemctl("boot"));
    await started.assertOneCluster();
    await m0.member.etcdctl(...client, "put", "/hakube/initialised", "yes");
    return started;
  }

  async each<Result>(work: (master: Master) => Promise<Result>): Promise<Result[]> {
    return await Promise.all(this.all.map(work));
  }

  /** Waits until all masters serve requests, and asserts that they are in the same cluster. */
  async assertOneCluster(): Promise<void> {
    const end = Date.now() + 60_000;
    for (;;) {
      const ids = await this.each((master) => master.clusterId());
      if (!ids.includes(undefined)) return assert.equal(new Set(ids).size, 1, ids.join(" "));
      assert.ok(Date.now() < end, `etcd does not answer: ${ids.join(" ")}`);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stack.disposeAsync();
  }
}
