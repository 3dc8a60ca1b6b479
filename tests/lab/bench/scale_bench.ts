import { Buffer } from "node:buffer";
import { denoClock } from "../../../src/adapters/deno_clock.ts";
import { denoRandom } from "../../../src/adapters/deno_random.ts";
import { createKubeconfig, kubeconfigText } from "../../../src/assets/kubeconfig.ts";
import { localEndpoint } from "../../../src/definition/endpoint.ts";
import { apiProxyConfiguration } from "../../../src/spec/api_proxy.ts";
import { type Administrator, expectSuccess } from "../cluster/administrator.ts";
import { addressOf, cache, labProgram, onMachine, run } from "../cluster/lab.ts";
import { until } from "../../support/until.ts";
import { resolvedDefinition, resolvedNode } from "../../support/samples/resolved_definition.ts";
import { assetsIn } from "../../support/kubernetes/master_secrets.ts";
import { endProgramsOnInterruption } from "../runner/interruption.ts";
import { print } from "../runner/print.ts";
import { installCluster } from "../scenarios/operations/running_cluster.ts";
import { outputOf } from "../../support/run_program.ts";
import { ApiMetrics } from "./api_metrics.ts";
import { describeMachine } from "./bench_machine.ts";
import { markdownTable } from "./bench_tables.ts";

/**
 * `deno task bench scale [NODES...]` shows what each node costs a master.
 *
 * Hollow nodes join a cluster in the lab in steps, until a step fails or this machine has no more memory. They are
 * kubelets that only pretend to run pods (kubemark of Kubernetes), and the health checks of their load balancers. They
 * run on the machine w0.
 *
 * All of them use a single master, as if the others had failed. Needs root on Linux, and a host with nothing else to do.
 */

const steps = Deno.args.length > 0 ? Deno.args.map(Number) : [0, 50, 100, 200, 400, 800, 1600];
if (steps.some((count, index) => !(count > (steps[index - 1] ?? -1)))) {
  throw new Error("expected numbers of nodes in ascending order");
}
/** In addition to those of kube-proxy and flannel. */
const podsPerNode = 3;
/** How long each step measures the cluster without changes. */
const idleSeconds = 30;
/** The memory of a hollow node, and what this machine must keep. */
const megabytes = { node: 25, kept: 2000 } as const;

const machines = ["m0", "w0"];
const programs = ["kube-apiserver", "etcd", "kube-controller-manager"] as const;

/** A load balancer on each node, and pod addresses for 4096 nodes. */
const definition = {
  loadBalancer: { type: "local" },
  podNetworkCIDR: undefined,
};

/**
 * Starts a hollow node for each line with a name and a kubeconfig. The first one has the number $1. If a name is an address,
 * the kubelet reports it as that of the node.
 */
const startNodes = `mkdir -p /run/hollow && cat >/run/hollow/$1
systemd-run --quiet --property=TasksMax=infinity bash -c 'port=$((20000 + $1))
  while read -r name kubeconfig; do
    mkdir /run/hollow/$name
    base64 --decode <<<$kubeconfig >/run/hollow/$name/kubeconfig
    kubemark --morph=kubelet --name=$name --kubeconfig=/run/hollow/$name/kubeconfig --kubelet-port=$port \\
      --kubelet-read-only-port=0 --use-host-image-service=false >/dev/null 2>&1 &
    port=$((port + 1))
  done </run/hollow/$1
  wait' - "$1"`;

const startHealthChecks = `cat >/run/hollow/haproxy.cfg
systemctl stop hollow-checks 2>/dev/null
systemd-run --quiet --unit=hollow-checks haproxy -db -f /run/hollow/haproxy.cfg`;

/** Prints ticks and KiB of each program, the number of tracked connections, and the ticks of this machine. */
const readLoad = `for name; do
  process=/proc/$(pidof "$name")
  echo $(cut --delimiter=' ' --fields=14,15 $process/stat) $(awk '/^VmRSS/ { print $2 }' $process/status)
done
cat /proc/sys/net/netfilter/nf_conntrack_count
awk '{ print $2 + $3 + $4 + $7 + $8 + $9, $5 + $6; exit }' /proc/stat`;

interface Load {
  readonly metrics: ApiMetrics;
  /** Of {@link programs}. */
  readonly programs: readonly { readonly cpuSeconds: number; readonly megabytes: number }[];
  readonly connections: number;
  /** CPU time of this machine. */
  readonly machine: { readonly busy: number; readonly idle: number };
}

const header = [
  "nodes",
  "Ready after",
  "new pods run after",
  "99 % of requests within",
  "requests",
  "rejected",
  ...programs,
  "database",
  "connections",
  "this machine",
];

/** A cluster with hollow nodes. */
class HollowCluster {
  count = 0;

  constructor(private readonly admin: Administrator) {}

  /** Adds nodes and pods, then measures the master while nothing changes. @returns a row of the table */
  async measure(count: number): Promise<string[]> {
    const start = await this.#load();
    const ready = await this.#growTo(count);
    const running = await this.#runPods(`step-${count}`, podsPerNode * (count - this.count));
    this.count = count;
    const before = await this.#load();
    await delay(idleSeconds);
    const after = await this.#load();
    const increase = (name: string, since: Load) =>
      after.metrics.sum(name) - since.metrics.sum(name);
    const busy = after.machine.busy - before.machine.busy;
    return [
      `${count}`,
      `${ready.toFixed(0)} s`,
      `${running.toFixed(0)} s`,
      `${after.metrics.requestSeconds(0.99, start.metrics)} s`,
      `${(increase("apiserver_request_total", before) / idleSeconds).toFixed(0)}/s`,
      `${increase("apiserver_flowcontrol_rejected_requests_total", start)}`,
      ...after.programs.map(({ cpuSeconds, megabytes }, index) => {
        const used = cpuSeconds - (before.programs[index]?.cpuSeconds ?? NaN);
        return `${(100 * used / idleSeconds).toFixed(1)} %, ${megabytes.toFixed(0)} MB`;
      }),
      `${(after.metrics.sum("apiserver_storage_size_bytes") / 1e6).toFixed(1)} MB`,
      `${after.connections}`,
      `${(100 * busy / (busy + after.machine.idle - before.machine.idle)).toFixed(0)} %`,
    ];
  }

  /** @returns the seconds until all nodes were Ready, and had their part of the pod network */
  async #growTo(count: number): Promise<number> {
    const nodes: string[] = [];
    for (let index = this.count; index < count; index++) {
      const name = `100.64.${index >> 8}.${index & 255}`;
      nodes.push(`${name} ${Buffer.from(await this.#kubeconfig(name)).toString("base64")}\n`);
    }
    await sendToWorker(startNodes, nodes.join(""), `${this.count}`);
    await sendToWorker(startHealthChecks, healthChecks(count));
    const state = '{.status.conditions[?(@.type=="Ready")].status}{.spec.podCIDR}';
    const output = `jsonpath={range .items[*]}${state}{"\\n"}{end}`;
    return await slowly(600, `${count} nodes Ready`, async () => {
      const { stdout, stderr } = await this.admin.kubectl("get", "nodes", `--output=${output}`);
      const ready = stdout.split("\n").filter((node) => /^True\d/.test(node)).length;
      return ready === count + machines.length ? undefined : `${ready} nodes ${stderr}`;
    });
  }

  /** The kubeconfig that hakube gives a node for joining. */
  async #kubeconfig(name: string): Promise<string> {
    const kubeconfig = await createKubeconfig(assetsIn(`${this.admin.directory}/assets`), {
      clusterName: "lab",
      server: `https://${localEndpoint}`,
      user: `system:node:${name}`,
      group: "system:nodes",
      ttlHours: 2,
    }, { clock: denoClock, random: denoRandom });
    return kubeconfigText(kubeconfig);
  }

  /** @returns the seconds until all pods of a new Deployment were running */
  async #runPods(name: string, replicas: number): Promise<number> {
    const create = ["create", "deployment", name, "--image=none", `--replicas=${replicas}`];
    await expectSuccess(this.admin.kubectl(...create));
    const output = "--output=jsonpath={.status.availableReplicas}";
    return await slowly(600, `${replicas} new pods run`, async () => {
      const { code, stdout, stderr } = await this.admin.kubectl("get", "deployment", name, output);
      // Without pods, the number is missing.
      return code === 0 && Number(stdout) === replicas ? undefined : `${stdout} pods ${stderr}`;
    });
  }

  async #load(): Promise<Load> {
    const metrics = this.admin.kubectl("get", "--raw=/metrics", "--request-timeout=60s");
    const output = await expectSuccess(onMachine("m0", "bash", "-c", readLoad, "-", ...programs));
    const numbers = output.trim().split("\n").map((line) => line.split(" ").map(Number));
    const [[connections = NaN] = [], [busy = NaN, idle = NaN] = []] = numbers.slice(
      programs.length,
    );
    return {
      metrics: new ApiMetrics(await expectSuccess(metrics)),
      programs: numbers.slice(0, programs.length).map(([user = NaN, system = NaN, size = NaN]) => ({
        cpuSeconds: (user + system) / 100,
        megabytes: size * 1024 / 1e6,
      })),
      connections,
      machine: { busy, idle },
    };
  }
}

/** The settings of a load balancer that checks the master as often as those of all nodes together. */
function healthChecks(count: number): string {
  const masters = Array.from(
    { length: count },
    (_, index) => resolvedNode("master", `check${index}`, addressOf("m0")),
  );
  const masterLoadBalancerAddress = { host: "127.0.0.1", port: 8443 };
  return apiProxyConfiguration(
    resolvedDefinition({ masters, masterLoadBalancerAddress }),
    resolvedNode("worker", "w0", addressOf("w0")),
  );
}

/** Runs a script on w0. */
async function sendToWorker(script: string, stdin: string, ...args: string[]): Promise<void> {
  const command = ["exec", "w0", "bash", "-c", script, "-", ...args];
  await expectSuccess(run(labProgram, command, { stdin }));
}

/** Like `until`, but asks less often, because kubectl needs the processor too. */
async function slowly(...[seconds, state, findProblem]: Parameters<typeof until>): Promise<number> {
  return await until(seconds, state, async () => {
    await delay(2);
    return await findProblem();
  });
}

async function delay(seconds: number): Promise<void> {
  await new Promise((resolve) => setTimeout(resolve, 1000 * seconds));
}

/** @returns why it stopped */
async function measureSteps(rows: string[][]): Promise<string> {
  await using admin = await installCluster(machines, definition);
  // The new pods can only run on hollow nodes.
  await expectSuccess(admin.kubectl("cordon", "w0"));
  const copy = '"$1" exec w0 install --mode=755 /dev/stdin /usr/local/bin/kubemark <"$2"';
  await outputOf(["bash", "-c", copy, "-", labProgram, `${cache}/bin/kubemark`]);
  const cluster = new HollowCluster(admin);
  for (const count of steps) {
    const needed = megabytes.node * (count - cluster.count) + megabytes.kept;
    const available = Deno.systemMemoryInfo().available / 1e6;
    if (available < needed) {
      return `${count} nodes need ${needed} MB of free memory, but only ${
        available.toFixed(0)
      } MB are free`;
    }
    try {
      rows.push(await cluster.measure(count));
    } catch (error) {
      return `${error}`;
    }
    await print(markdownTable([header, ...rows]));
  }
  return "these were all steps";
}

endProgramsOnInterruption();
await outputOf([labProgram, "build", "--scale"]);
const rows: string[][] = [];
const reason = await measureSteps(rows);
await print(`${await describeMachine()}\nStopped: ${reason}`);
if (rows.length < Math.min(2, steps.length)) Deno.exitCode = 1;
