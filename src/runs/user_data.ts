import { gzipSync } from "node:zlib";
import { createKubeconfig, kubeconfigText } from "../assets/kubeconfig.ts";
import { renderUserData } from "../assets/scripts/render_user_data.ts";
import { readTemplates } from "../assets/templates.ts";
import type { ClusterDefinition } from "../definition/cluster_definition.ts";
import { formatEndpoint } from "../definition/endpoint.ts";
import type { Ports } from "../ports.ts";
import { autoscalingUser } from "../spec/autoscaling.ts";
import { newWorkerSpec } from "../spec/cluster_spec.ts";
import type { ClusterSpec } from "../spec/spec.ts";
import { bundleSecrets, type SecretSources } from "./bundle.ts";

/** What clouds accept, in bytes. EC2 takes a file that gzip has compressed, but Hetzner only takes text. */
export const userDataLimits = { ec2: 16 * 1024, hetzner: 32 * 1024 } as const;

/** User data for cloud-init. */
export interface UserData {
  readonly text: string;
  /** ISO 8601. */
  readonly expires: string;
  /** In bytes, after gzip. */
  readonly compressedSize: number;
}

/**
 * Creates the user data with which machines join by themselves. It contains what `install` sends to a worker, but its
 * credential can only request certificates.
 * @param mustBeShort prefers Hetzner if the user data can fit only one of the limits
 */
export async function createUserData(
  spec: ClusterSpec,
  ttlHours: number,
  sources: SecretSources & { readonly ports: Pick<Ports, "clock" | "files" | "random"> },
  mustBeShort = false,
): Promise<UserData> {
  const { definition } = spec;
  const { assets, ports } = sources;
  const secrets = await bundleSecrets(spec, newWorkerSpec(definition).secrets, sources);
  const credential = await createKubeconfig(assets, {
    clusterName: definition.clusterName,
    server: `https://${formatEndpoint(definition.masterLoadBalancerAddress)}`,
    user: autoscalingUser,
    group: autoscalingUser,
    ttlHours,
  }, ports);
  const decoder = new TextDecoder();
  const files = new Map([...secrets].map(([path, bytes]) => [path, decoder.decode(bytes)]));
  files.set("credential.conf", kubeconfigText(credential));
  const end = new Date(ports.clock.now().getTime() + ttlHours * 3_600_000);
  const expires = (credential.expiresEarly ?? end).toISOString();
  const templates = await readTemplates(ports.files);
  const render = (isCompressed: boolean): UserData => {
    const text = renderUserData(spec, templates, { expires, files }, isCompressed);
    return { text, expires, compressedSize: gzipSync(text, { level: 9 }).length };
  };
  const [short, plain] = [render(true), render(false)];
  const fitsEc2 = ({ compressedSize }: UserData): boolean => compressedSize <= userDataLimits.ec2;
  const isPlain = fitsEc2(plain) && (isForEc2(definition) || !fitsEc2(short));
  return isPlain && !mustBeShort ? plain : short;
}

/** Whether the machines can only be on EC2. */
export function isForEc2({ hooks }: ClusterDefinition): boolean {
  return hooks.preinstall?.reference === "aws";
}
