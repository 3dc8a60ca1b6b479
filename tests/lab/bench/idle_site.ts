import { dirname } from "node:path";
import { denoClock } from "../../../src/adapters/deno_clock.ts";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { denoRandom } from "../../../src/adapters/deno_random.ts";
import { checkAssets, type CheckedAssets } from "../../../src/assets/check_assets.ts";
import { writeClusterRecord } from "../../../src/assets/cluster_record.ts";
import { clusterSettings } from "../../../src/assets/cluster_settings.ts";
import { issueNodeCertificate } from "../../../src/assets/kubernetes_ca.ts";
import { splitCertificates } from "../../../src/assets/pki/certificate_details.ts";
import {
  controlPlanePrograms,
  programNames,
} from "../../../src/cluster/facts/control_plane_flags.ts";
import { mapLimit } from "../../../src/concurrency.ts";
import { bundleSecrets } from "../../../src/runs/bundle.ts";
import { nodePaths } from "../../../src/spec/node_paths.ts";
import type { ClusterSpec, NodeSpec } from "../../../src/spec/spec.ts";
import { expectSuccess } from "../cluster/administrator.ts";
import { inEffectAnswer } from "../../support/fakes/nodes_in_effect.ts";
import type { InstallSite } from "../../support/ssh/install_site.ts";
import type { NodeNamespace } from "../../support/node/node_namespace.ts";
import { standIns } from "./stand_ins.ts";

const ports = { files: denoFiles, clock: denoClock, random: denoRandom };

/** The user and group `etcd` on the nodes. */
const etcdId = 64_999;

interface NodeFile {
  readonly path: string;
  readonly content: string;
  readonly mode?: string;
  readonly owner?: string;
}

/**
 * Makes the nodes of a site look like a healthy cluster that matches its definition. They get their real boot script,
 * files and keys, and stand-ins for the programs that would know more.
 */
export async function pretendInstalled(site: InstallSite): Promise<void> {
  const { spec } = site;
  const directory = `${site.directory}/assets`;
  // The nodes share the processors of this machine, so a login can take longer than `status` waits.
  await Deno.mkdir(`${site.directory}/.ssh`);
  await Deno.writeTextFile(`${site.directory}/.ssh/config`, "ConnectTimeout 120\n");
  await site.succeed("render", "cluster.json");
  await writeClusterRecord(ports, directory, {
    clusterName: spec.definition.clusterName,
    clusterId: "bench",
    etcdClusterId: "1234",
    initialisedAt: ports.clock.now().toISOString(),
    initialisedBy: "bench",
    settings: clusterSettings(spec),
  });
  const assets = await checkAssets(spec, directory, ports, { allowEdited: false });
  await mapLimit(spec.nodes, 8, async (nodeSpec) => {
    const namespace = site.node(nodeSpec.node.nodeName);
    const files = [
      ...nodeSpec.files,
      ...await secretFiles(spec, nodeSpec, assets),
      ...await otherFiles(spec, nodeSpec, assets),
    ];
    for (const file of files) await writeFile(namespace, file);
    await expectSuccess(namespace.shell(`
      set -e
      echo etcd:x:${etcdId}:${etcdId}::/: >>/etc/passwd
      mount --bind /run/sys /proc/sys`));
  });
}

async function secretFiles(
  spec: ClusterSpec,
  { secrets }: NodeSpec,
  assets: CheckedAssets,
): Promise<NodeFile[]> {
  const installed = secrets.filter(({ installAs }) => installAs !== undefined);
  const bytes = await bundleSecrets(spec, installed, { assets, ports, credentials: new Map() });
  return installed.flatMap(({ installAs, bundlePath }) =>
    installAs ? { ...installAs, content: new TextDecoder().decode(bytes.get(bundlePath)) } : []
  );
}

/** What the launcher, kubeadm, the kernel and the packages would provide. */
async function otherFiles(
  spec: ClusterSpec,
  nodeSpec: NodeSpec,
  assets: CheckedAssets,
): Promise<NodeFile[]> {
  const { definition } = spec;
  const { node } = nodeSpec;
  const script = await assets.script(node.nodeName);
  const { kubernetesVersion } = definition;
  const answer = inEffectAnswer(node.nodeName, { installed: spec, script, kubernetesVersion });
  const pair = await issueNodeCertificate(assets, definition, node, ports);
  const [certificate = ""] = splitCertificates(pair);
  const manifests = answer.controlPlane.split("\x1e").slice(1);
  const onMaster = [
    { path: "/etc/kubernetes/admin.conf", content: "" },
    { path: `${nodePaths.kubernetesPKI}/apiserver.key`, content: pair },
    { path: `${nodePaths.kubernetesPKI}/apiserver.crt`, content: certificate },
    ...controlPlanePrograms.map((program, index) => ({
      path: `/etc/kubernetes/manifests/${programNames[program]}.yaml`,
      content: manifests[index] ?? "",
    })),
  ];
  return [
    { path: nodePaths.lastScript, content: script },
    { path: nodePaths.kubeletKubeconfig, content: "" },
    { path: nodePaths.kubeletConfiguration, content: answer.kubelet },
    { path: nodePaths.kubeletCertificate, content: certificate },
    ...(node.role === "master" ? onMaster : []),
    ...kernelSettings(nodeSpec),
    ...Object.entries(standIns(spec, node, answer.units))
      .map(([name, content]) => ({ path: `/usr/local/bin/${name}`, content, mode: "0755" })),
  ];
}

/** The nodes share the kernel of this machine, so each one gets a directory that takes the place of `/proc/sys`. */
function kernelSettings({ files }: NodeSpec): NodeFile[] {
  const text = files.find(({ path }) => path.startsWith("/etc/sysctl.d/"))?.content ?? "";
  return [...text.matchAll(/^-?([\w.-]+) *= *(.+)$/gm)].map(([, key = "", value]) => ({
    path: `/run/sys/${key.replaceAll(".", "/")}`,
    content: `${value}\n`,
  }));
}

async function writeFile(
  { directory }: NodeNamespace,
  { path, content, mode = "0644", owner }: NodeFile,
): Promise<void> {
  const file = directory + path;
  await Deno.mkdir(dirname(file), { recursive: true });
  await Deno.writeTextFile(file, content);
  await Deno.chmod(file, parseInt(mode, 8));
  if (owner === "etcd") await Deno.chown(file, etcdId, etcdId);
  // Before the services have started.
  await Deno.utime(file, 0, 0);
}
