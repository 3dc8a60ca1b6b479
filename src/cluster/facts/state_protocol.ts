import { Buffer } from "node:buffer";
import * as z from "zod";
import { gunzipText } from "../../formats/gunzip_text.ts";
import type { SshConnection } from "../../ports.ts";
import { firewallAnswer } from "../../preflight/preflight_protocol.ts";
import type { RemoteScript } from "../../runs/remote_script.ts";
import { type AnswerTypes, RequestSession } from "../../runs/request_session.ts";

/**
 * The protocol between hakube and `lib/sessions/state.sh`: one line per message. The output of programs on the node is
 * base64-encoded, and parsed by the module that knows the program.
 */

/** In bytes. This is enough for a cluster of thousands of nodes, whose lists are compressed. */
const maxAnswerLength = 16 * 2 ** 20;

/** Output of a program; empty when it failed. */
export const output = z.base64()
  .transform((text) => Buffer.from(text, "base64").toString("utf8"));

/** In bytes. A node and its pods in `kube-system` need about 20 KiB. */
const maxListLength = 128 * 2 ** 20;

/** A list of the Kubernetes API in JSON; empty or incomplete when the request failed. */
const apiList = z.base64()
  .transform((text) => gunzipText(Buffer.from(text, "base64"), maxListLength) ?? "");

const etcd = z.object({
  /** `etcdctl member list`, JSON. */
  members: output,
  /** `etcdctl endpoint health` of all members, JSON. */
  health: output,
  /** `etcdctl endpoint status` of all members, JSON. */
  statuses: output,
  /** The client URLs that accept connections, one per line. */
  listening: output,
});

const master = z.object({
  /** What etcd has waited for, before and after it answered a read. Only in `status`; see `etcd_waits`. */
  etcdWaits: output,
  etcdQuota: output,
  /** `FREE-BYTES MOUNT-POINT`, below a heading. Older libraries do not send it. */
  etcdDisk: output.optional(),
  /** See `src/runs/history.ts`. Older libraries do not send it. */
  history: output.optional(),
  /** See `shared_keys.sh`. */
  sharedKeys: output,
  /** `PROGRAM VERSION`, one per line. */
  versions: output,
  /** `FILE`, a tab, and its first certificate in base64, one per line. */
  certificates: output,
  /** State of the timer that `hakube drill` sets; empty if there is none. */
  restore: output,
  /** `HOST:PORT STATUS` of `/readyz`, one per line, including the load balancer. */
  apiServers: output,
  /** `own BASE64` for this API server's certificate, `seen BASE64` for each one behind the load balancer. */
  answers: output,
  /** The load balancer's address, if this machine has it; otherwise empty. */
  virtualAddress: output,
  /** `newest NAME` and `error MESSAGE`, if the master backs up etcd. See `snapshot_state`. */
  snapshots: output,
  /** `USER`, a tab, and `notAfter=DATE` if the certificate is valid, one per line. */
  userKubeconfigs: output,
});

const cluster = z.object({
  nodes: apiList,
  /** Those of `kube-system`. */
  pods: apiList,
  /** The API server's messages if it refuses new pods. */
  podRefusals: output,
});

/** A worker may be compromised, and hakube keeps the answers of all nodes. Real ones have a few KiB. */
const shortOutput = z.string().max(2 ** 18).pipe(output);

/** A worker leaves it out. */
const masterOutput = shortOutput.prefault("");

/** The settings on a master. All are empty on a worker. */
const ownSettings = z.object({
  /** Output of `kubeadm upgrade diff`: what kubeadm would change in the manifests of this master. */
  manifests: masterOutput,
  /** The manifests of the API server, the controller manager and the scheduler, each after the character 0x1e. */
  controlPlane: masterOutput,
  /** The documents that hakube has given to kubeadm on this master. */
  given: masterOutput,
  /** See `last_network`. */
  network: masterOutput,
});

/** The answer to each request. */
export const stateAnswers = {
  etcd,
  master,
  status: z.object({ etcd, master, cluster }),
  in_effect: ownSettings.extend({
    /** Output of `systemctl show`. */
    units: shortOutput,
    /** See `describe_files`. */
    files: shortOutput,
    /** `/var/lib/kubelet/config.yaml`. */
    kubelet: shortOutput,
    /** `/var/lib/kubelet/kubeadm-flags.env`. */
    kubeletFlags: shortOutput,
    /** See `kubelet_policies`. The library of an earlier release leaves it out. */
    kubeletPolicies: shortOutput.prefault(""),
    /** `KEY VALUE` for each of hakube's kernel settings that has another value, one per line. */
    sysctls: shortOutput,
    /** The certificate that the kubelet shows to API servers, in base64. */
    kubeletCertificate: shortOutput,
    /** See `running_control_plane`. */
    running: masterOutput,
    /** `sha256sum` of what the last boot script would write for keepalived. */
    keepalived: masterOutput,
    /** The same for the scripts of hakube's services, one per line. */
    services: shortOutput,
    /** Empty unless ufw or firewalld may be turned on. */
    hasFirewall: shortOutput.optional(),
    /** The addresses for which hakube has added rules, one per line. */
    firewallSources: shortOutput.optional(),
    /** See `wrong_keys`. */
    wrongKeys: masterOutput,
    /** See `host_entries`. The library of an earlier release leaves it out. */
    host: shortOutput.prefault(""),
    /** `/etc/etcd/etcd.env`. */
    etcd: masterOutput,
    /** `NAME installed VERSION`, one per line. A library without it does not know the request `exits` either. */
    packages: shortOutput.optional(),
    /** The certificate with which the kubelet logs in, in base64. */
    kubeletLogin: shortOutput.optional(),
    /** `FREE-BYTES MOUNT-POINT`, one per line, below a heading. */
    disks: shortOutput.optional(),
  }),
  /** See `service_errors` and `pod_errors`. */
  exits: z.object({ log: shortOutput }),
  accepted: firewallAnswer,
  stored: z.object({
    /** A list in JSON: kubeadm's ConfigMaps, the workloads of CoreDNS and kube-proxy, and the endpoints of CoreDNS. */
    objects: output,
    /** The target version of a `kubeadm upgrade apply` that did not finish; usually empty. */
    upgrading: output,
  }),
  /** A list in JSON: the workloads and ConfigMaps in the namespace of the pod network. */
  pod_network: z.object({ objects: output }),
  versions: z.object({
    /** Version in the API server's manifest on this node; empty on workers. */
    apiServer: output,
    /** Like `nodes` of `status`; empty on workers, and when the API server does not answer. */
    nodes: apiList,
    /** `sha256sum` of etcd's configuration files. */
    etcdFiles: output,
  }),
  certificates: z.object({
    files: z.array(z.object({
      /** Absolute path on the node. Without spaces, so that it cannot look like a message in a list. */
      path: output.pipe(z.string().regex(/^\/\S{1,300}$/)),
      /** Empty when the file contains no certificate. */
      pem: output,
    })).max(1000),
  }),
  settings: ownSettings.extend({
    /** The ClusterConfiguration, KubeletConfiguration and KubeProxyConfiguration in the cluster. */
    cluster: output,
    kubelet: output,
    kubeProxy: output,
  }),
  /** About a cluster that kubeadm created. */
  adoption: z.object({
    /** The manifest of etcd's static pod; empty if there is none. */
    etcd: output,
    /** etcd's answer to `/version`, JSON. */
    etcdVersion: output,
    /** Its answer to `/members`, JSON. */
    etcdMembers: output,
    /** The drop-ins of the service that will replace the pod. */
    etcdDropIns: output,
    /** The names in the API server's certificate, as openssl prints them. */
    apiNames: output,
    /** For each manifest: the character 0x1e, a line with the name of its file, and its text. */
    staticPods: output,
    /** Not empty if the directory of the request exists. */
    patches: output,
    /** `/var/lib/kubelet/config.yaml`. */
    kubelet: output,
    /** The command line of the running kubelet, with a null character after each word. */
    kubeletCommand: output,
    /** Of the package. */
    kubectlVersion: output,
    /** All settings of containerd, TOML: as they are, with the configuration of the request, and without any. */
    containerd: output,
    containerdAfter: output,
    containerdDefaults: output,
    /** How many pods CoreDNS should have. */
    dnsReplicas: output,
    /** `node/NAME` of each master, one per line. */
    masters: output,
    /** `NAMESPACE/NAME`, one per line. */
    workloads: output,
  }),
  /** Certificates and keys as PEM; empty if the master does not have them. */
  keys: z.object({
    kubernetesCA: output,
    kubernetesCAKey: output,
    etcdCA: output,
    etcdCAKey: output,
    frontProxyCA: output,
    frontProxyCAKey: output,
    serviceAccountKey: output,
  }),
  /** What a master has got from the assets. A text is empty if it does not have the file. */
  recovery: z.object({
    kubernetesCA: shortOutput,
    kubernetesCAKey: shortOutput,
    etcdCA: shortOutput,
    frontProxyCA: shortOutput,
    serviceAccountKey: shortOutput,
    serviceAccountPublicKeys: shortOutput,
    /** The API server's EncryptionConfiguration. */
    encryption: shortOutput,
    /** The last boot script. */
    script: output,
  }),
  ready: master.pick({ apiServers: true }),
  /** See `lib/sessions/state/workloads.sh`. */
  workloads: z.object({ nodes: output, pods: output, budgets: output, volumes: output }),
};

export type StateRequest = keyof typeof stateAnswers;

export type StateAnswer<Request extends StateRequest> = z.infer<(typeof stateAnswers)[Request]>;

/** @param text of `lib/sessions/state.sh` */
export function stateProgram(text: string): RemoteScript {
  return { name: "hakube-state", text, args: [], greeting: '{"hakube":"state","protocol":1}' };
}

/** Seconds to wait for an answer. Programs on the node that query dead members give up much earlier. */
const answerSeconds = 60;

/**
 * Starts `lib/sessions/state.sh` on a node.
 * @param text of `lib/sessions/state.sh`
 * @param answers the schemas of the requests that it will get
 * @throws ConnectionError `sudo` when we cannot become root there, `lost`
 */
export async function openStateSession<Answers extends AnswerTypes = typeof stateAnswers>(
  connection: SshConnection,
  text: string,
  nodeName: string,
  answers: AnswerTypes = stateAnswers,
): Promise<RequestSession<Answers>> {
  const script = {
    program: stateProgram(text),
    answers: answers as Answers,
    answerSeconds,
    maxAnswerLength,
  };
  return await RequestSession.open(connection, script, nodeName);
}
