import { writeRecoveredAssets } from "../../../src/features/recover/write_assets.ts";
import { nodePaths } from "../../../src/spec/node_paths.ts";
import { offlinePorts } from "../../support/fakes/cli_context.ts";
import { KeysOnNodes } from "../../support/fakes/keys_on_nodes.ts";
import { SimulatedCluster } from "../../support/fakes/simulated_cluster.ts";
import { byCall, type Provocation } from "../../support/in_process/provocation.ts";

const pki = nodePaths.kubernetesPKI;
const masters = ["m0", "m1", "m2"];

/** Runs a command in a clone that has no keys. */
function afterLoss(
  title: string,
  prepare: (nodes: KeysOnNodes) => unknown,
  words = ["assets", "recover"],
): Provocation {
  return {
    title,
    async provoke() {
      const cluster = await SimulatedCluster.install();
      const nodes = await KeysOnNodes.of(cluster);
      nodes.loseAssets(/\.json$/);
      await prepare(nodes);
      const { code, stderr } = await cluster.hakube(...words);
      const { stdout } = await cluster.hakube(...words, "--json");
      return { text: stderr, code, kind: JSON.parse(stdout).error };
    },
  };
}

/** Errors of `hakube assets recover`. */
export const lostAssetsErrors: readonly Provocation[] = [
  afterLoss("empty machines", ({ cluster }) => masters.forEach((name) => cluster.wipe(name))),
  afterLoss(
    "another name in the definition",
    ({ cluster }) => cluster.define({ clusterName: "other" }),
  ),
  afterLoss("a master lacks a key", ({ files }) => files.delete(`m1:${pki}/ca.key`)),
  afterLoss(
    "the masters disagree",
    (nodes) => nodes.files.set(`m1:${pki}/etcd/ca.crt`, nodes.read("m1", `${pki}/ca.crt`)),
  ),
  afterLoss(
    "no master has the key for Secrets",
    ({ files }) => masters.forEach((name) => files.delete(`${name}:${nodePaths.encryptionConfig}`)),
  ),
  afterLoss(
    "the clone has another CA",
    (nodes) =>
      nodes.cluster.files.edit(
        "/site/assets/pki/kubernetes/ca.crt",
        nodes.read("m0", `${pki}/etcd/ca.crt`),
      ),
  ),
  afterLoss(
    "install before the recovery has finished",
    ({ cluster }) => cluster.hakube("assets", "recover", "--keys-only", "--yes"),
    ["install"],
  ),
  byCall("someone imports the assets while the plan is shown", async () => {
    const { plan: spec, files } = await SimulatedCluster.install();
    const record = {
      clusterName: "lab",
      clusterId: "",
      etcdClusterId: "",
      initialisedAt: "",
      initialisedBy: "",
    };
    const before = { manifest: undefined, cluster: undefined };
    const recovered = { spec, record, before, files: new Map(), lostCAs: {} };
    await writeRecoveredAssets(recovered, "/site/assets", offlinePorts(files));
  }),
];
