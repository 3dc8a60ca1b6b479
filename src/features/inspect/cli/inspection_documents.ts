import * as z from "zod";
import { jsonDocument } from "../../../json_document.ts";

const stepShape = z.object({
  name: z.string().describe("Name of the step in the script and the journal."),
  kind: z.enum(["step", "await", "hook"])
    .describe(
      "`step` checks the machine first and only acts if needed, `await` waits, `hook` always runs.",
    ),
  deadlineSeconds: z.int().describe("Time limit for the step."),
  does: z.string().describe("What the step does."),
  decides: z.string().optional().describe("Who decides what it does, unless it is only the node."),
  hook: z.string().optional().describe("Name or path of the hook in the definition."),
  files: z.array(z.object({
    path: z.string().describe("Path on the node."),
    mode: z.string().describe("File mode, for example `0644`."),
    content: z.string().describe("Content of the file. It contains no secrets."),
  })).describe("Files that the step writes."),
  secrets: z.array(z.object({
    path: z.string().describe("Path on the node."),
    mode: z.string().describe("File mode, for example `0600`."),
    owner: z.string().describe("Owner of the file: `root` or `etcd`."),
    source: z.string().describe("Path in the assets, or how the secret is generated."),
  })).describe("Certificates, keys and credentials that the step installs."),
});

const scriptShape = z.object({
  path: z.string().describe("Path relative to the assets directory."),
  sha256: z.string().describe("SHA-256 of the current script, in hex."),
  lines: z.int().describe("Number of lines."),
  isRendered: z.boolean().describe("Whether the file in the assets is up to date."),
});

const nodeShape = z.object({
  nodeName: z.string().describe("Name of the node."),
  role: z.enum(["master", "worker"]).describe("Role of the node."),
  privateIP: z.string().describe("`privateIP` of the node in the definition."),
  publicIP: z.string().describe("`publicIP` of the node in the definition."),
  ssh: z.object({
    host: z.string().describe("Address for the login."),
    port: z.int().optional().describe("Absent: from `~/.ssh/config`, or 22."),
    user: z.string().optional().describe("Absent: from `~/.ssh/config`, or the default."),
    jumpHost: z.string().optional().describe("Absent: from `~/.ssh/config`, or none."),
  }).describe("How hakube logs in, as the definition says."),
  labels: z.record(z.string(), z.string()).describe("Labels of the node in the definition."),
  script: scriptShape.describe("Boot script of the node."),
  steps: z.array(stepShape).describe("Steps in the order of execution."),
  transientSecrets: z.array(z.object({
    bundlePath: z.string().describe("Path in the bundle."),
    source: z.string().describe("How the secret is generated."),
  })).describe("Secrets that the node only gets for this run."),
});

const holders = {
  nodes: z.array(z.string()).describe("Nodes that get it. Empty if it stays on this machine."),
};

const certificateShape = z.object({
  path: z.string().describe("Path relative to the assets directory."),
  commonName: z.string().describe("CN of the subject."),
  organization: z.string().optional().describe("O of the subject."),
  names: z.array(z.string()).describe("DNS names and IP addresses."),
  issuer: z.string().optional().describe("CA that issues the certificate. Absent for a CA."),
  usages: z.array(z.enum(["serverAuth", "clientAuth"])).describe("Extended key usages."),
  validityHours: z.int().describe("Validity of a new certificate."),
  change: z.string().optional().describe("What the next render changes. Absent if nothing."),
  notAfter: z.iso.datetime().optional().describe(
    "Expiry date. Absent if the certificate does not exist yet, or not on this machine.",
  ),
  daysLeft: z.int().optional().describe("Days until it expires."),
  ...holders,
  keyNodes: z.array(z.string()).describe("Nodes that also get the key."),
});

export const inspectionDocument = jsonDocument("Inspection", {
  commands: ["inspect"],
  meaning: "What install will do on each node. It contains no secrets.",
}, {
  clusterName: z.string().describe("Name of the cluster."),
  kubernetesVersion: z.string().describe("Kubernetes version."),
  etcdVersion: z.string().describe("etcd version."),
  containerdVersion: z.string().describe("containerd version."),
  assets: z.object({
    directory: z.string().describe("Assets directory."),
    filesToRender: z.int().describe("Number of files that are out of date."),
  }).describe("State of the assets."),
  nodes: z.array(nodeShape).describe("The selected nodes."),
  changes: z.array(z.object({
    nodes: z.array(z.string()).describe("Nodes with these changes."),
    packages: z.array(z.string()).describe("Packages, with the version if it is fixed."),
    services: z.array(z.string()).describe("Units of systemd."),
    ports: z.array(z.string()).describe("Ports, each with the program that listens."),
    kernel: z.array(z.string()).describe("Modules and settings of the kernel."),
    files: z.array(z.string()).describe("Paths. Those of directories end with a slash."),
  })).describe("What changes on the machines. Hooks can change more."),
  cluster: z.object({
    before: z.array(stepShape).meta({
      description: "Always empty: no step runs before the nodes start.",
      deprecated: true,
    }),
    after: z.array(stepShape).describe("After all nodes are done."),
  }).describe("Steps that run once per cluster, on one master."),
  addons: z.array(z.object({
    name: z.string().describe("Name of the add-on."),
    kind: z.enum(["chart", "manifest"]).describe("Helm installs a chart, and kubectl a manifest."),
    namespace: z.string().describe("Its namespace."),
    directory: z.string().describe("Its files, relative to the assets directory."),
    url: z.string().optional().describe("What a master downloads. Absent if it is in the assets."),
    version: z.string().optional().describe("Only for a chart by name."),
    sha256: z.string().optional().describe("SHA-256 of the download."),
    secretFile: z.string().optional().describe("As in the definition."),
    once: z.boolean().describe("Whether hakube only installs it."),
  })).describe("Add-ons, in the order in which one master applies them."),
  certificates: z.array(certificateShape).describe("Certificates that hakube issues, CAs first."),
  secrets: z.array(z.object({
    path: z.string().describe("Path relative to the assets directory."),
    exists: z.boolean().describe("Whether the secret was already created."),
    ...holders,
  })).describe("Secrets in the assets. Only the names are listed."),
});
