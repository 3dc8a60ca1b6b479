import type { ClusterDefinition } from "../definition/cluster_definition.ts";
import { nodePaths } from "./node_paths.ts";
import type { Credentials } from "./site/mirror_access.ts";
import { proxyEnvironment } from "./site/proxy.ts";
import type { FileSpec, SecretSpec } from "./spec.ts";

/** Minutes that a master gives the one before it to take a snapshot. */
const turnMinutes = 30;

/** The timer that backs up etcd, on each master. The script that it starts is `lib/services/scheduled_snapshot.sh`. */
export function snapshotFiles({ snapshots }: ClusterDefinition): FileSpec[] {
  if (snapshots === undefined) return [];
  const file = (path: string, content: string): FileSpec => ({
    step: "snapshots",
    path,
    mode: "0644",
    content,
  });
  const { ca } = snapshots.s3;
  return [
    file(nodePaths.snapshotTimer, timer),
    file(nodePaths.snapshotService, service),
    ...(ca === undefined ? [] : [file(nodePaths.s3CA, ca)]),
  ];
}

const timer = `# Written by hakube.
[Unit]
Description=Back up etcd to S3 when it is due

[Timer]
OnActiveSec=1min
OnUnitInactiveSec=10min

[Install]
WantedBy=timers.target
`;

const service = `# Written by hakube.
[Unit]
Description=Back up etcd to S3

[Service]
Type=oneshot
ExecStart=${nodePaths.snapshotScript}
# A transfer that hangs must not stop the schedule.
TimeoutStartSec=2h
Nice=10
IOSchedulingClass=idle
`;

/** The configuration of curl for S3, which contains the credentials. */
export function s3Secret({ snapshots }: ClusterDefinition): SecretSpec[] {
  if (snapshots === undefined) return [];
  const { credentialsFile } = snapshots.s3;
  return [{
    source: { kind: "s3-configuration", credentialsFile },
    bundlePath: nodePaths.s3Configuration.slice(1),
    installAs: {
      step: "snapshots",
      path: nodePaths.s3Configuration,
      mode: "0600",
      owner: "root",
    },
  }];
}

/**
 * The options with which curl signs requests to S3. They are in a file, because all users of a machine can read the
 * arguments of its programs.
 * @param caPath the file with the server's CA, if the definition has one
 */
export function s3Configuration(
  definition: ClusterDefinition,
  { user, password }: Credentials,
  caPath: string = nodePaths.s3CA,
): string {
  const { s3 } = definition.snapshots ?? {};
  if (s3 === undefined) throw new Error("the definition has no snapshots");
  const environment = new Map(proxyEnvironment(definition));
  const proxy = environment.get(`${new URL(s3.url).protocol.slice(0, -1)}_proxy`);
  const options = {
    "user": `${user}:${password}`,
    "aws-sigv4": `aws:amz:${s3.region}:s3`,
    ...(s3.ca === undefined ? {} : { cacert: caPath }),
    ...(proxy === undefined ? {} : { proxy, noproxy: environment.get("no_proxy") ?? "" }),
  };
  return Object.entries(options)
    .map(([name, value]) => `${name} = "${value.replaceAll(/["\\]/g, "\\$&")}"\n`).join("");
}

/** A URL at which S3 may list the snapshots. */
export interface BucketList {
  readonly url: string;
  /** With a slash at the end, or empty. */
  readonly folder: string;
}

/** The path of the URL starts with the bucket, unless the bucket is part of the host name. Only the server knows. */
export function bucketLists({ snapshots }: Pick<ClusterDefinition, "snapshots">): BucketList[] {
  if (snapshots === undefined) return [];
  const { origin, pathname } = new URL(snapshots.s3.url);
  const [first, ...rest] = pathname.split("/").filter((part) => part !== "");
  if (first === undefined) return [{ url: origin, folder: "" }];
  const folder = rest.map((part) => `${part}/`).join("");
  return [{ url: `${origin}/${first}`, folder }, { url: origin, folder: `${first}/${folder}` }];
}

/**
 * The configuration of curl for a download from the bucket.
 * @param caPath the file with the server's CA, if the definition has one
 */
export function s3Download(
  definition: ClusterDefinition,
  credentials: Credentials,
  url: string,
  caPath: string,
): string {
  return `url = "${url}"\n` +
    `header = "x-amz-content-sha256: UNSIGNED-PAYLOAD"\n` +
    s3Configuration(definition, credentials, caPath);
}

/**
 * The order in which the masters take snapshots. It starts after the master that has taken the last one.
 * @returns how many minutes this master leaves a due snapshot to the others, by the master of the last snapshot;
 *   `none` if there is no snapshot yet
 */
export function snapshotTurns(
  { masters }: Pick<ClusterDefinition, "masters">,
  nodeName: string,
): [last: string, minutes: number][] {
  const names = masters.map((master) => master.nodeName);
  const own = names.indexOf(nodeName);
  return ["none", ...names].map((last, next) => {
    return [last, turnMinutes * ((own - next + names.length) % names.length)];
  });
}
