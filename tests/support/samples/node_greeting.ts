import type { NodeGreeting } from "../../../src/runs/launcher.ts";

/** The facts that the launcher reports about a new machine. @param overrides facts to replace */
export function nodeGreeting(overrides: Partial<NodeGreeting> = {}): NodeGreeting {
  return {
    hakube: "ready",
    protocol: 1,
    run: null,
    lastRun: null,
    lastChange: null,
    runs: [],
    etcdData: false,
    etcdHadQuorum: false,
    etcdPeerUrl: "",
    etcdClusterId: "",
    claim: undefined,
    etcdVersion: "",
    initialised: "no-etcd",
    removedNodes: [],
    controlPlane: false,
    joined: false,
    kubeletHasCertificate: false,
    caSha256: "",
    sharedKeys: "",
    changes: "",
    secretHistory: "",
    endedCertificates: [],
    kubeadmVersion: "",
    kubeletVersion: "",
    containerdVersion: "",
    scriptSha256: "",
    hakubeVersion: "",
    unfinished: false,
    clock: 1,
    ...overrides,
  };
}
