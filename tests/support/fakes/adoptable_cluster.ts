import { stringify } from "yaml";
import { kubeadmMachine } from "../samples/kubeadm_machine.ts";
import { SimulatedCluster } from "./simulated_cluster.ts";
import { validHostKey } from "./valid_definition.ts";

/** A cluster that answers like one of kubeadm, and a definition with only its first master. */
export async function adoptableCluster(
  machine: Parameters<typeof kubeadmMachine>[0] = {},
  configuration: object = {},
): Promise<SimulatedCluster> {
  const cluster = await SimulatedCluster.install();
  const pki = async (path: string) =>
    new TextDecoder().decode(await cluster.files.read(`/site/assets/pki/${path}`));
  const nodes = [...cluster.nodes.values()].map(({ definition }) => definition);
  const { etcdVersion } = cluster.plan.definition;
  const documents = {
    cluster: stringify({
      clusterName: "old",
      controlPlaneEndpoint: "10.88.0.9:6443",
      etcd: { local: { dataDir: "/var/lib/etcd" } },
      networking: {
        dnsDomain: "cluster.local",
        podSubnet: "10.244.0.0/16",
        serviceSubnet: "10.96.0.0/12",
      },
      ...configuration,
    }),
    kubelet: "cgroupDriver: systemd",
    kubeProxy: "",
  };
  const items = [
    ["kubeadm-config", { ClusterConfiguration: documents.cluster }],
    ["kubelet-config", { kubelet: documents.kubelet }],
  ].map(([name, data]) => ({ kind: "ConfigMap", metadata: { name }, data }));
  cluster.answers = {
    keys: {
      kubernetesCA: await pki("kubernetes/ca.crt"),
      kubernetesCAKey: await pki("kubernetes/ca.key"),
      etcdCA: await pki("etcd/ca.pem"),
      etcdCAKey: await pki("etcd/ca-key.pem"),
      frontProxyCA: await pki("kubernetes/front-proxy-ca.crt"),
      frontProxyCAKey: await pki("kubernetes/front-proxy-ca.key"),
      serviceAccountKey: await pki("kubernetes/sa.key"),
    },
    adoption: kubeadmMachine({
      etcdVersion: JSON.stringify({ etcdserver: etcdVersion }),
      masters: "node/m0\nnode/m1\nnode/m2\n",
      ...machine,
    }),
    settings: { manifests: "compared", controlPlane: "", given: "", network: "", ...documents },
    stored: { objects: JSON.stringify({ items }), upgrading: "" },
  };
  const [first, ...others] = nodes.map(({ nodeName, privateIP }) => ({
    nodeName,
    privateIP,
    sshHostKey: validHostKey,
  }));
  cluster.files.directories.set("/other", 0o755);
  cluster.files.edit(
    "/other/cluster.json",
    JSON.stringify({
      masters: [first],
      workers: others,
      ignorePreflight: ["sources", "etcd-disk", "load-balancer"],
    }),
  );
  return cluster;
}
