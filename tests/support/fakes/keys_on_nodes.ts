import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { pemEntries } from "../../../src/assets/accepted_keys.ts";
import { sha256 } from "../../../src/assets/digest.ts";
import { splitCertificates } from "../../../src/assets/pki/certificate_details.ts";
import { namesOf } from "../../../src/definition/cluster_definition.ts";
import { nodePaths } from "../../../src/spec/node_paths.ts";
import { getNodeSpec } from "../../../src/spec/spec.ts";
import { hakubeVersion } from "../../../src/version.ts";
import { inEffectAnswer } from "./nodes_in_effect.ts";
import type { SimulatedCluster } from "./simulated_cluster.ts";

const pki = nodePaths.kubernetesPKI;

/** Each certificate that a master shows, and the file by which all masters check it. */
const trust = [
  ["/etc/etcd/pki/peer.crt", "/etc/etcd/pki/ca.crt"],
  ["/etc/etcd/pki/server.crt", `${pki}/etcd/ca.crt`],
  [`${pki}/apiserver-etcd-client.crt`, "/etc/etcd/pki/ca.crt"],
  [`${pki}/front-proxy-client.crt`, `${pki}/front-proxy-ca.crt`],
] as const;

/** Lets simulated nodes keep the secrets that they get, so that they can answer without the assets. */
export class KeysOnNodes {
  /** By `NODE:PATH`. */
  readonly files = new Map<string, string>();
  /** The runs after which one master would have refused another. */
  readonly outages: string[] = [];
  /** The cluster's SSH key that a run has left as the only one, by node. */
  readonly sshKeys = new Map<string, string>();
  /** How many more runs succeed. The next one installs its files, and fails. */
  runsLeft = Infinity;
  /** The one that has installed the nodes. */
  hakubeVersion: string = hakubeVersion;

  private constructor(readonly cluster: SimulatedCluster) {}

  static async of(cluster: SimulatedCluster, { keepsChanges = true } = {}): Promise<KeysOnNodes> {
    const keys = new KeysOnNodes(cluster);
    for (const name of cluster.nodes.keys()) {
      for (const [path, bytes] of (await cluster.bootFiles(name)).secrets) {
        keys.files.set(`${name}:/${path}`, new TextDecoder().decode(bytes));
      }
    }
    cluster.ownState = (name) => keys.#state(name);
    if (keepsChanges) cluster.onRun = (bundle) => keys.#receive(bundle);
    return keys;
  }

  read(name: string, path: string): string {
    return this.files.get(`${name}:${path}`) ?? "";
  }

  /** Deletes the assets. @param kept matches the paths that stay */
  loseAssets(kept = /^$/): void {
    const { files } = this.cluster.files;
    for (const path of files.keys()) {
      if (path.startsWith("/site/assets/") && !kept.test(path)) files.delete(path);
    }
  }

  get #masters(): string[] {
    return namesOf(this.cluster.plan.definition.masters).filter((name) =>
      this.cluster.nodes.has(name)
    );
  }

  #receive(bundle: ReadonlyMap<string, string>): boolean {
    const { node, phase, publicKey, removeOld } = JSON.parse(bundle.get("run.json") ?? "");
    for (const [path, text] of bundle) {
      if (path.startsWith("secrets/")) this.files.set(path.replace("secrets", `${node}:`), text);
    }
    if (removeOld === "yes") this.sshKeys.set(node, publicKey);
    if (!this.#trustEachOther()) this.outages.push(`${node} ${phase}`);
    return this.runsLeft-- !== 0;
  }

  #trustEachOther(): boolean {
    const distinct = (
      path: string,
    ): string[] => [...new Set(this.#masters.map((name) => this.read(name, path)))];
    return trust.every(([leaf, ca]) =>
      distinct(ca).every((file) =>
        distinct(leaf).every((pem) => splitCertificates(file).map(issuer).includes(issuer(pem)))
      )
    );
  }

  #state(name: string): ReturnType<SimulatedCluster["ownState"]> {
    const read = (file: string): string => this.read(name, `${pki}/${file}`);
    const ca = read("ca.crt") || this.read(this.#masters[0] ?? "", `${pki}/ca.crt`);
    const node = this.cluster.nodes.get(name);
    if (node === undefined) return {};
    const recovery = {
      kubernetesCA: read("ca.crt"),
      kubernetesCAKey: read("ca.key"),
      etcdCA: read("etcd/ca.crt"),
      frontProxyCA: read("front-proxy-ca.crt"),
      serviceAccountKey: read("sa.key"),
      serviceAccountPublicKeys: read("sa.pub"),
      encryption: this.read(name, nodePaths.encryptionConfig),
      script: node.script,
    };
    const sharedKeys = Object.entries({
      "kubernetes": pemEntries(recovery.kubernetesCA),
      "etcd": pemEntries(recovery.etcdCA),
      "front-proxy": pemEntries(recovery.frontProxyCA),
      "service-account": pemEntries(recovery.serviceAccountPublicKeys),
      "encryption": recovery.encryption.match(/(?<= secret: "?)[\w+/=]+/g) ?? [],
    }).flatMap(([kind, entries]) => entries.map((entry) => `${kind}:${sha256(entry)} `)).join("");
    const settings = {
      ...inEffectAnswer(name, node),
      given:
        getNodeSpec(node.settings, name).files.find(({ path }) => path === nodePaths.kubeadmInit)
          ?.content ?? "",
      cluster: "",
      kubelet: "",
      kubeProxy: "",
    };
    return {
      facts: {
        caSha256: sha256(splitCertificates(ca)[0] ?? ""),
        sharedKeys,
        hakubeVersion: this.hakubeVersion,
      },
      answers: { recovery, settings },
    };
  }
}

/** The authority key identifier (2.5.29.35). That of a CA names its own key. */
function issuer(pem: string): string {
  const hex = Buffer.from(pemEntries(pem)[0] ?? "", "base64").toString("hex");
  return /0603551d23.{12}(.{40})/.exec(hex)?.[1] ?? assert.fail("no key identifier");
}
