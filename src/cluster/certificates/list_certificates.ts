/**
 * This folder lists the certificates in the assets and on the nodes, and decides which ones are due for renewal.
 */

import * as z from "zod";
import type { CheckedAssets } from "../../assets/check_assets.ts";
import {
  certificateDetails,
  daysUntil,
  lifetimeDays,
} from "../../assets/pki/certificate_details.ts";
import { nodePaths } from "../../spec/node_paths.ts";
import { type ClusterSpec, getNodeSpec } from "../../spec/spec.ts";
import type { Answers } from "../facts/facts.ts";

export const certificateSchema = z.object({
  node: z.string().optional()
    .describe("The node that has the certificate. Absent if it is in the assets."),
  path: z.string().describe("Path on the node, or below the assets directory."),
  purpose: z.string().describe("What it is used for, for example `etcd peer`."),
  renewal: z.enum(["render", "renew", "kubelet", "none"]).describe(
    "What renews it. `render`: `hakube render` and `hakube certs renew`; `renew`: `hakube certs renew`; " +
      "`kubelet`: the kubelet; `none`: it cannot be renewed.",
  ),
  commonName: z.string().optional()
    .describe("Common name of the subject. Absent if the file is damaged."),
  notAfter: z.iso.datetime().optional()
    .describe("When it expires. Absent if the file is damaged."),
  daysLeft: z.int().optional().describe(
    "Days until it expires. Negative if it has expired. Absent if the file is damaged.",
  ),
  lifetimeDays: z.int().optional()
    .describe("For how many days it was issued. Absent if the file is damaged."),
});

/** A certificate in the assets or on a node, and when it expires. */
export type ListedCertificate = Readonly<z.infer<typeof certificateSchema>>;

/** Lists the certificates of the assets, CAs first. */
export async function listAssetCertificates(
  spec: ClusterSpec,
  assets: Pick<CheckedAssets, "read">,
  now: Date,
): Promise<ListedCertificate[]> {
  return await Promise.all([...assetCertificateUses(spec)].map(async ([path, use]) => {
    const pem = new TextDecoder().decode(await assets.read(path));
    return describeCertificate({ node: undefined, path, pem }, use, now);
  }));
}

/** Lists the certificates on nodes, in the order of `nodeNames`. */
export function listNodeCertificates(
  nodeNames: readonly string[],
  { answers }: Answers<"certificates">,
  now: Date,
): ListedCertificate[] {
  return nodeNames.flatMap((node) =>
    (answers.get(node)?.files ?? [])
      // A kubeconfig may refer to a certificate file instead of containing the certificate.
      .filter(({ pem }) => pem !== "")
      .map(({ path, pem }) =>
        describeCertificate({ node, path, pem }, nodeCertificateUse(path), now)
      )
  );
}

export interface CertificateFile {
  /** undefined: it is in the assets. */
  readonly node: string | undefined;
  readonly path: string;
  readonly pem: string;
}

/** Describes the certificate in a file. The file may be damaged. */
export function describeCertificate(
  { node, path, pem }: CertificateFile,
  { purpose, renewal }: CertificateUse,
  now: Date,
): ListedCertificate {
  const details = readDetails(pem);
  return {
    node,
    path,
    purpose,
    renewal,
    commonName: details?.commonName,
    notAfter: details?.notAfter.toISOString(),
    daysLeft: details === undefined ? undefined : daysUntil(details.notAfter, now),
    lifetimeDays: details && lifetimeDays(details),
  };
}

/** Finds certificates with fewer days left, including damaged ones. */
export function expiringSoon(
  certificates: readonly ListedCertificate[],
  warnDays: number,
): ListedCertificate[] {
  return certificates.filter(({ daysLeft }) => daysLeft === undefined || daysLeft < warnDays);
}

function readDetails(pem: string): ReturnType<typeof certificateDetails> | undefined {
  try {
    return certificateDetails(pem);
  } catch {
    return undefined;
  }
}

/** The purpose of a certificate, and what renews it. */
export type CertificateUse = Pick<ListedCertificate, "purpose" | "renewal">;

const { kubernetesPKI, etcdPKI } = nodePaths;
const caUse = (name: string): CertificateUse => ({ purpose: `${name} CA`, renewal: "none" });
const renewed = (purpose: string): CertificateUse => ({ purpose, renewal: "renew" });

/** By path on a node. */
const usesOnNodes: Readonly<Record<string, CertificateUse>> = {
  [`${kubernetesPKI}/ca.crt`]: caUse("Kubernetes"),
  [nodePaths.signingCA]: caUse("Kubernetes"),
  [`${kubernetesPKI}/front-proxy-ca.crt`]: caUse("front proxy"),
  [`${kubernetesPKI}/etcd/ca.crt`]: caUse("etcd"),
  [`${etcdPKI}/ca.crt`]: caUse("etcd"),
  [`${kubernetesPKI}/apiserver.crt`]: renewed("API server"),
  [`${kubernetesPKI}/apiserver-kubelet-client.crt`]: renewed("API server to kubelets"),
  [`${kubernetesPKI}/apiserver-etcd-client.crt`]: renewed("API server to etcd"),
  [`${kubernetesPKI}/front-proxy-client.crt`]: renewed("front proxy client"),
  [`${etcdPKI}/server.crt`]: renewed("etcd server"),
  [`${etcdPKI}/peer.crt`]: renewed("etcd peer"),
  "/etc/kubernetes/admin.conf": renewed("administrator"),
  "/etc/kubernetes/controller-manager.conf": renewed("controller manager"),
  "/etc/kubernetes/scheduler.conf": renewed("scheduler"),
  "/var/lib/kubelet/pki/kubelet.crt": renewed("kubelet"),
  "/var/lib/kubelet/pki/kubelet-client-current.pem": {
    purpose: "kubelet to API server",
    renewal: "kubelet",
  },
};

/** Looks up what a certificate file on a node is used for. */
export function nodeCertificateUse(path: string): CertificateUse {
  return usesOnNodes[path] ?? { purpose: "not managed by hakube", renewal: "none" };
}

/** Returns the use of every certificate in the assets, by its path there. */
export function assetCertificateUses(spec: ClusterSpec): Map<string, CertificateUse> {
  const names = { etcd: "etcd", kubernetes: "Kubernetes", "front-proxy": "front proxy" };
  const uses = new Map<string, CertificateUse>(
    spec.cas.map(({ certificatePath, name }) => [certificatePath, caUse(names[name])]),
  );
  for (const { nodeName } of spec.definition.masters) {
    for (const { source, installAs } of getNodeSpec(spec, nodeName).secrets) {
      if (source.kind !== "asset" || installAs === undefined) continue;
      if (!spec.certificates.some(({ certificatePath }) => certificatePath === source.path)) {
        continue;
      }
      const { purpose } = nodeCertificateUse(installAs.path);
      uses.set(source.path, { purpose, renewal: "render" });
    }
  }
  return uses;
}
