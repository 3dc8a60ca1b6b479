import { ProgramFiles, runInProcess } from "../../support/fakes/cli_context.ts";
import { FixedClock } from "../../support/fakes/fixed_clock.ts";
import { validDefinition } from "../../support/fakes/valid_definition.ts";
import {
  recordSettings,
  replaceEtcdCluster,
  writeClusterRecord,
} from "../../../src/assets/cluster_record.ts";
import { byCall, byCommand, type Provocation } from "../../support/in_process/provocation.ts";
import { type DownloadDeps, DownloadDirectory } from "../../../src/pack/download_directory.ts";

const cluster = "/site/cluster.json";
const assets = "/site/assets";
const pki = `${assets}/pki`;

function definition(overrides: Record<string, unknown> = {}): string {
  const plain = { hooks: undefined, snapshots: undefined, dockerVersion: undefined };
  return JSON.stringify(validDefinition({ ...plain, ...overrides }));
}

/** Renders assets, then changes them. */
function rendered(
  change: (files: ProgramFiles) => Promise<unknown> | void,
): () => Promise<{ files: ProgramFiles }> {
  return async () => {
    const files = new ProgramFiles();
    files.edit(cluster, definition());
    await runInProcess(["render", cluster], { files });
    await change(files);
    return { files };
  };
}

const clusterRecord = {
  clusterName: "lab",
  clusterId: "0",
  etcdClusterId: "1",
  initialisedAt: "2026-11-23T12:00:00Z",
  initialisedBy: "master0",
};

async function markInstalled(files: ProgramFiles): Promise<void> {
  await writeClusterRecord({ files, clock: new FixedClock() }, assets, clusterRecord);
}

/** Leaves only the files that Git does not ignore. */
async function removeSecrets(files: ProgramFiles): Promise<void> {
  for (const [path, { mode }] of files.files) if (mode === 0o600) await files.remove(path);
}

type Change = (files: ProgramFiles) => Promise<unknown> | void;

function changeAllAddresses(files: ProgramFiles): void {
  const masters = [{ nodeName: "master0", privateIP: "10.89.0.11" }];
  files.edit(cluster, definition({ masters, workers: [] }));
}

/** A title, the command that reports the error, and the change that causes it. */
const changes: readonly (readonly [title: string, command: string, change: Change])[] = [
  [
    "the assets of another cluster",
    "render",
    (files) => files.edit(cluster, definition({ clusterName: "b" })),
  ],
  [
    "the definition changed after render",
    "install",
    (files) => files.edit(cluster, definition({ audit: false })),
  ],
  ["settings that cannot change in a running cluster", "render", async (files) => {
    const settings = { podNetworkCIDR: "10.32.0.0/12", encryptionAtRest: true };
    await markInstalled(files);
    await recordSettings({ files, clock: new FixedClock() }, assets, settings);
    files.edit(cluster, definition({ podNetworkCIDR: "10.64.0.0/12", encryptionAtRest: false }));
  }],
  ["a renamed node in a running cluster", "render", async (files) => {
    await markInstalled(files);
    // Without a name, it would be worker0 now.
    files.edit(cluster, definition({ workers: ["10.88.0.21"] }));
  }],
  ["other addresses before the installation", "render", changeAllAddresses],
  ["two clusters with one name in one directory", "render", async (files) => {
    await markInstalled(files);
    changeAllAddresses(files);
  }],
  ["the files of hakube-installer", "render", async (files) => {
    for (const name of ["manifest.json", ".gitignore"]) await files.remove(`${assets}/${name}`);
  }],
  ["install before render", "install", (files) => files.remove(`${assets}/manifest.json`)],
  ["a damaged manifest", "render", (files) => files.edit(`${assets}/manifest.json`, "{")],
  [
    "a manifest from a newer hakube",
    "render",
    (files) => files.edit(`${assets}/manifest.json`, '{"formatVersion": 99}'),
  ],
  ["a cluster of hakube 0.1.0 without its manifest", "render", async (files) => {
    files.edit(cluster, definition({ kubernetesVersion: undefined }));
    files.edit(`${assets}/cluster.json`, JSON.stringify(clusterRecord));
    await files.remove(`${assets}/manifest.json`);
  }],
  [
    "a cluster record from a newer hakube",
    "render",
    (files) => files.edit(`${assets}/cluster.json`, '{"hakubeVersion": "99.0.0"}'),
  ],
  [
    "a damaged cluster record",
    "render",
    (files) => files.edit(`${assets}/cluster.json`, "{}"),
  ],
  ["another hakube is using the assets", "render", (files) => files.tryLock(`${assets}/.lock`)],
  [
    "an edited boot script",
    "install",
    (files) => files.edit(`${assets}/scripts/worker0.sh`, "echo\n"),
  ],
  ["two edited boot scripts", "install", (files) => {
    files.edit(`${assets}/scripts/worker0.sh`, "echo\n");
    files.edit(`${assets}/scripts/worker1.sh`, "echo\n");
  }],
  [
    "a changed certificate",
    "install",
    (files) => files.edit(`${pki}/etcd/etcd-master0-peer.pem`, "junk"),
  ],
  ["a missing file", "install", (files) => files.remove(`${pki}/etcd/etcd-master0-peer.pem`)],
  ["keys that other users can read", "install", async (files) => {
    await files.setMode(`${pki}/etcd/ca-key.pem`, 0o644);
    await files.setMode(`${pki}/kubernetes/ca.key`, 0o644);
    await files.setMode(`${pki}/kubernetes/encryption.key`, 0o640);
  }],
  [
    "a damaged encryption key",
    "render",
    (files) => files.edit(`${pki}/kubernetes/encryption.key`, "x"),
  ],
  [
    "an invalid CA certificate",
    "render",
    (files) => files.edit(`${pki}/etcd/ca.pem`, "x"),
  ],
  [
    "an invalid CA key",
    "render",
    (files) => files.edit(`${pki}/etcd/ca-key.pem`, "x"),
  ],
  [
    "a CA key that does not match its certificate",
    "render",
    (files) => files.edit(`${pki}/etcd/ca-key.pem`, files.text(`${pki}/kubernetes/ca.key`)),
  ],
  ["a CA certificate that cannot sign", "render", (files) => {
    files.edit(`${pki}/etcd/ca.pem`, files.text(`${pki}/etcd/etcd-master0-peer.pem`));
    files.edit(`${pki}/etcd/ca-key.pem`, files.text(`${pki}/etcd/etcd-master0-peer-key.pem`));
  }],
  ["a directory instead of a file", "render", async (files) => {
    await files.remove(`${pki}/kubernetes/encryption.key`);
    files.directories.set(`${pki}/kubernetes/encryption.key`, 0o700);
  }],
  ["a symbolic link instead of a directory", "render", (files) => {
    const stat = files.stat.bind(files);
    const link = { kind: "symlink", mode: 0o777, size: 0 } as const;
    files.stat = (path) => path === `${assets}/scripts` ? Promise.resolve(link) : stat(path);
  }],
  ["a CA certificate without its key", "render", (files) => files.remove(`${pki}/etcd/ca-key.pem`)],
  [
    "an invalid service account key",
    "render",
    (files) => files.edit(`${pki}/kubernetes/sa.key`, "x"),
  ],
  ["an invalid SSH key", "render", (files) => files.edit(`${pki}/ssh/worker0_ed25519`, "x")],
  ["a clone without private keys", "render", removeSecrets],
  ["a running cluster's clone without private keys", "install", async (files) => {
    await markInstalled(files);
    await removeSecrets(files);
  }],
  ["a missing secret of a running cluster", "render", async (files) => {
    await markInstalled(files);
    await files.remove(`${pki}/kubernetes/encryption.key`);
  }],
];

/** Missing, damaged and unsuitable assets. */
export const assetsErrors: readonly Provocation[] = [
  byCommand(
    "keys in the working directory that may be the cluster's",
    ["render", cluster],
    async () => {
      const files = new ProgramFiles();
      files.edit(cluster, definition());
      await files.makeDirectory("assets/pki", 0o700);
      return { files };
    },
  ),
  ...changes.map(([title, command, change]) =>
    byCommand(title, [command, cluster], rendered(change))
  ),
  byCommand("a secret in a manifest", ["render", cluster], () => {
    const files = new ProgramFiles();
    const addons = [{ name: "web", manifest: "./web.yaml", secretFile: "./secret.yaml" }];
    files.edit(cluster, JSON.stringify({ ...JSON.parse(definition()), addons }));
    for (const name of ["web", "secret"]) {
      files.edit(
        `/site/${name}.yaml`,
        "{ apiVersion: v1, kind: Password, metadata: { name: a } }\n",
      );
    }
    return Promise.resolve({ files });
  }),
  byCall("a link in place of the downloads of a pack", () => {
    const files = new ProgramFiles();
    files.stat = () => Promise.resolve({ kind: "symlink", mode: 0o777, size: 1 });
    return DownloadDirectory.open("site.tar.parts", { files } as unknown as DownloadDeps);
  }),
  byCommand("new secrets for a running cluster", [
    ...["render", cluster, "--overwrite-secrets"],
  ], rendered(markInstalled)),
  byCall("the assets belong to another etcd cluster", async () => {
    const { files } = await rendered(markInstalled)();
    await writeClusterRecord({ files, clock: new FixedClock() }, assets, {
      ...clusterRecord,
      etcdClusterId: "2",
    });
  }),
  byCall("the assets changed during a restore", async () => {
    const { files } = await rendered(markInstalled)();
    const restored = { etcdClusterId: "3", etcdRevision: "1" };
    const before = { ...clusterRecord, etcdClusterId: "2" };
    await replaceEtcdCluster({ files, clock: new FixedClock() }, assets, before, restored);
  }),
  byCommand("export without assets", [
    ...["assets", "export", "/site/x.age", "--assets-dir", "/none"],
    ...["--recipient", "age1090zxhmgct6vny3d433sltn77qq2e25ksph54dwatk5tlpu9epsqwhkf2g"],
  ]),
  byCommand(
    "import of a file that is not an export",
    ["assets", "import", cluster],
    rendered(() => {}),
  ),
];
