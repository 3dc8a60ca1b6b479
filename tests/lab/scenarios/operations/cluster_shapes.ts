import { externalLoadBalancer, loadBalancer, machines, masters } from "../../cluster/lab.ts";
import type { ClusterShape } from "./scenario.ts";

/** The clusters that several scenarios share. */

/** What users get: three masters and two workers, with a load balancer on each node. */
export const defaultCluster: ClusterShape = { names: Object.keys(machines) };

/** For changes that restart something on each node. A second worker would only make them slower. */
export const oneWorkerCluster: ClusterShape = { names: [...masters, "w0"] };

export const oneMasterCluster: ClusterShape = { names: ["m0", "w0"] };

export const externalCluster: ClusterShape = { ...defaultCluster, changes: externalLoadBalancer };

export const virtualIp = loadBalancer.replace(/\d+$/, "8");

export const keepalivedCluster: ClusterShape = {
  ...defaultCluster,
  changes: { masterLoadBalancerAddress: virtualIp, loadBalancer: { type: "keepalived" } },
};

/** One master and one worker. Its etcd is quick to fill. */
export const twoNodeCluster: ClusterShape = {
  names: ["m0", "w0"],
  changes: {
    etcd: { quotaBytes: "128Mi" },
  },
};
