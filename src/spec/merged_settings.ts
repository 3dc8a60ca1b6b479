import { posix } from "node:path";
import type { ClusterDefinition, JsonObject } from "../definition/cluster_definition.ts";
import { canonicalFlag } from "../definition/flag_names.ts";
import { valueAt } from "../definition/json_path.ts";
import { isObject } from "../json.ts";
import { initDocuments } from "./kubeadm_documents.ts";
import { nodePaths } from "./node_paths.ts";
import { findRelease } from "./release_catalog.ts";

/** Where a configuration file of the API server comes from. `own`: the user puts it on the masters. */
export type FileSource = "hakube" | "own" | "none";

/** What the API servers do after the settings below `kubeadm` have been merged into hakube's. */
export interface ApiServerSettings {
  readonly encryption: FileSource;
  /** The log's path on the masters, or `-` for the output of the pod. Undefined if no log is kept. */
  readonly auditLog: string | undefined;
  /** Without a policy, the API server records nothing. */
  readonly auditPolicy: FileSource;
  readonly hasAuditWebhook: boolean;
  /** Undefined if they are in a file that hakube cannot read. */
  readonly authorizers: readonly string[] | undefined;
  readonly hasNodeRestriction: boolean;
}

/** Describes the merged ClusterConfiguration, so that `validate` and `inspect` see what kubeadm gets. */
export function apiServerSettings(definition: ClusterDefinition): ApiServerSettings {
  const apiServer = mergedApiServer(definition);
  const values = (name: string) => argumentValues(apiServer["extraArgs"], name);
  const items = (name: string) => values(name).flatMap((value) => value.split(","));
  const files = (name: string) => values(name).map((path) => mountedFile(apiServer, path));
  const modes = values("authorization-mode").length > 0 ? items("authorization-mode") : undefined;
  const enabled = items("enable-admission-plugins");
  const hasFile = values("authorization-config").some((path) => path !== "");
  return {
    encryption: fileSource(
      files("encryption-provider-config"),
      definition.encryptionAtRest,
      nodePaths.encryptionConfig,
    ),
    auditLog: auditLog(files("audit-log-path")),
    auditPolicy: fileSource(files("audit-policy-file"), definition.audit, nodePaths.auditPolicy),
    hasAuditWebhook: values("audit-webhook-config-file").some((path) => path !== ""),
    authorizers: hasFile ? undefined : authorizers(modes, values("authorization-config")),
    hasNodeRestriction: values("admission-control").length === 0 &&
      (enabled.length === 0 || enabled.includes("NodeRestriction")) &&
      !items("disable-admission-plugins").some((name) => name.includes("NodeRestriction")),
  };
}

/**
 * All values of an argument. Checks must accept each of them: some flags add them up, and some releases of kubeadm sort
 * them, so the last one does not always win.
 */
export function argumentValues(list: unknown, name: string): string[] {
  return entries(list)
    .filter((entry) => canonicalFlag(entry["name"]) === name)
    .map((entry) => `${entry["value"] ?? ""}`);
}

/** The objects in a list of a kubeadm document. */
export function entries(list: unknown): Record<string, unknown>[] {
  return Array.isArray(list) ? list.filter(isObject) : [];
}

/** The part of the merged ClusterConfiguration for the API server. */
export function mergedApiServer(definition: ClusterDefinition): JsonObject {
  const release = findRelease(definition.kubernetesVersion);
  const [master] = definition.masters;
  if (release === undefined || master === undefined) throw new Error("the definition is invalid");
  const [, cluster] = initDocuments(definition, release, master);
  return valueAt(cluster, ["apiServer"]) as JsonObject;
}

/** kubeadm leaves out its own modes if `authorization-config` is there. Without modes, the API server allows everything. */
function authorizers(modes: readonly string[] | undefined, files: readonly string[]): string[] {
  const named = (modes ?? (files.length > 0 ? [] : ["Node", "RBAC"])).filter((mode) => mode !== "");
  return named.length === 0 ? ["AlwaysAllow"] : named;
}

interface MountedFile {
  /** In the pod. */
  readonly path: string;
  /** Undefined if none of `extraVolumes` has the file. */
  readonly hostPath: string | undefined;
  readonly isWritable: boolean;
}

function mountedFile(apiServer: JsonObject, written: string): MountedFile {
  const path = written === "" ? "" : posix.normalize(written);
  // Of the volumes with one name, kubeadm uses the last.
  const volumes = new Map(entries(apiServer["extraVolumes"]).map((one) => [one["name"], one]));
  const [deepest, next] = [...volumes.values()]
    .map((volume) => ({ volume, mount: posix.join(`${volume["mountPath"]}`, "/") }))
    .filter(({ mount }) => `${path}/`.startsWith(mount))
    .sort((one, other) => other.mount.length - one.mount.length);
  const source = deepest?.volume["hostPath"];
  // A pod cannot have two volumes at one path.
  if (deepest === undefined || deepest.mount === next?.mount || !`${source}`.startsWith("/")) {
    return { path, hostPath: undefined, isWritable: false };
  }
  const hostPath = posix.join(`${source}`, path.slice(deepest.mount.length));
  return { path, hostPath, isWritable: deepest.volume["readOnly"] !== true };
}

/** @param isInstalled whether hakube puts its file on the masters, at `installedPath` */
function fileSource(
  files: readonly MountedFile[],
  isInstalled: boolean,
  installedPath: string,
): FileSource {
  const isMissing = ({ path, hostPath }: MountedFile) =>
    path === "" || isDevice(hostPath ?? path) ||
    (isInstalled && path === installedPath && hostPath === undefined);
  if (files.length === 0 || files.some(isMissing)) return "none";
  const isHakubes = isInstalled && files.every(({ hostPath }) => hostPath === installedPath);
  return isHakubes ? "hakube" : "own";
}

/** A file outside of the volumes is lost whenever the API server starts again. */
function auditLog(files: readonly MountedFile[]): string | undefined {
  const places = files.map(({ path, hostPath, isWritable }) => {
    if (["-", "/dev/stdout", "/dev/stderr"].includes(path)) return "-";
    return path !== "" && isWritable && !isDevice(hostPath ?? "") ? hostPath : undefined;
  });
  return places.includes(undefined) ? undefined : places.at(-1);
}

function isDevice(path: string): boolean {
  return path.startsWith("/dev/");
}
