import assert from "node:assert/strict";
import { parse } from "yaml";
import { isObject } from "../../../src/json.ts";
import { expectSuccess } from "./administrator.ts";
import { onMachine } from "./lab.ts";

/**
 * Sections 1 to 4 of the CIS Kubernetes Benchmark 1.12, as kube-bench checks them. Of the manual checks, these are the ones
 * with a value to compare.
 */

/**
 * A check of a program's flag, or of a setting of the kubelet. A flag that is not set has the value "".
 */
type SettingCheck = readonly [id: string, program: string, name: string, accepted: RegExp];

const isSet = /./;
const isUnset = /^$/;
const isLocal = /^(127\.0\.0\.1.*)?$/;

const masterSettings: readonly SettingCheck[] = [
  ["1.1.11", "etcd", "data-dir", isSet],
  ["1.1.12", "etcd", "data-dir", isSet],
  ["1.2.1", "kube-apiserver", "anonymous-auth", /^false$/],
  ["1.2.2", "kube-apiserver", "token-auth-file", isUnset],
  ["1.2.3", "kube-apiserver", "enable-admission-plugins", /DenyServiceExternalIPs/],
  ["1.2.4", "kube-apiserver", "kubelet-client-certificate", isSet],
  ["1.2.4", "kube-apiserver", "kubelet-client-key", isSet],
  ["1.2.5", "kube-apiserver", "kubelet-certificate-authority", isSet],
  ["1.2.6", "kube-apiserver", "authorization-mode", /^(?!.*AlwaysAllow)./],
  ["1.2.7", "kube-apiserver", "authorization-mode", /\bNode\b/],
  ["1.2.8", "kube-apiserver", "authorization-mode", /\bRBAC\b/],
  ["1.2.9", "kube-apiserver", "enable-admission-plugins", /EventRateLimit/],
  ["1.2.10", "kube-apiserver", "enable-admission-plugins", /^(?!.*AlwaysAdmit)/],
  ["1.2.11", "kube-apiserver", "enable-admission-plugins", /AlwaysPullImages/],
  ["1.2.12", "kube-apiserver", "disable-admission-plugins", /^(?!.*ServiceAccount)/],
  ["1.2.13", "kube-apiserver", "disable-admission-plugins", /^(?!.*NamespaceLifecycle)/],
  ["1.2.14", "kube-apiserver", "enable-admission-plugins", /NodeRestriction/],
  ["1.2.15", "kube-apiserver", "profiling", /^false$/],
  ["1.2.16", "kube-apiserver", "audit-log-path", isSet],
  ["1.2.17", "kube-apiserver", "audit-log-maxage", /^([3-9]\d|\d{3,})$/],
  ["1.2.18", "kube-apiserver", "audit-log-maxbackup", /^\d{2,}$/],
  ["1.2.19", "kube-apiserver", "audit-log-maxsize", /^\d{3,}$/],
  ["1.2.21", "kube-apiserver", "service-account-lookup", /^(true)?$/],
  ["1.2.22", "kube-apiserver", "service-account-key-file", isSet],
  ["1.2.23", "kube-apiserver", "etcd-certfile", isSet],
  ["1.2.23", "kube-apiserver", "etcd-keyfile", isSet],
  ["1.2.24", "kube-apiserver", "tls-cert-file", isSet],
  ["1.2.24", "kube-apiserver", "tls-private-key-file", isSet],
  ["1.2.25", "kube-apiserver", "client-ca-file", isSet],
  ["1.2.26", "kube-apiserver", "etcd-cafile", isSet],
  ["1.2.27", "kube-apiserver", "encryption-provider-config", isSet],
  ["1.2.29", "kube-apiserver", "tls-cipher-suites", /^(?!.*CBC)./],
  ["1.2.30", "kube-apiserver", "service-account-extend-token-expiration", /^false$/],
  ["1.3.1", "kube-controller-manager", "terminated-pod-gc-threshold", isSet],
  ["1.3.2", "kube-controller-manager", "profiling", /^false$/],
  ["1.3.3", "kube-controller-manager", "use-service-account-credentials", /^true$/],
  ["1.3.4", "kube-controller-manager", "service-account-private-key-file", isSet],
  ["1.3.5", "kube-controller-manager", "root-ca-file", isSet],
  ["1.3.6", "kube-controller-manager", "feature-gates", /^(?!.*ServerCertificate=false)/],
  ["1.3.7", "kube-controller-manager", "bind-address", isLocal],
  ["1.4.1", "kube-scheduler", "profiling", /^false$/],
  ["1.4.2", "kube-scheduler", "bind-address", isLocal],
  ["2.1", "etcd", "cert-file", isSet],
  ["2.1", "etcd", "key-file", isSet],
  ["2.2", "etcd", "client-cert-auth", /^true$/],
  ["2.3", "etcd", "auto-tls", /^(false)?$/],
  ["2.4", "etcd", "peer-cert-file", isSet],
  ["2.4", "etcd", "peer-key-file", isSet],
  ["2.5", "etcd", "peer-client-cert-auth", /^true$/],
  ["2.6", "etcd", "peer-auto-tls", /^(false)?$/],
  ["2.7", "etcd", "trusted-ca-file", isSet],
  ["3.2.1", "kube-apiserver", "audit-policy-file", isSet],
];

const nodeSettings: readonly SettingCheck[] = [
  ["4.2.1", "kubelet", "authentication.anonymous.enabled", /^false$/],
  ["4.2.2", "kubelet", "authorization.mode", /^(?!AlwaysAllow)./],
  ["4.2.3", "kubelet", "authentication.x509.clientCAFile", isSet],
  ["4.2.4", "kubelet", "readOnlyPort", /^0?$/],
  ["4.2.5", "kubelet", "streamingConnectionIdleTimeout", /^(?!0$)/],
  ["4.2.6", "kubelet", "makeIPTablesUtilChains", /^(true)?$/],
  ["4.2.7", "kubelet", "hostname-override", isUnset],
  ["4.2.8", "kubelet", "eventRecordQPS", /^\d*$/],
  ["4.2.9", "kubelet", "tlsCertFile", isSet],
  ["4.2.10", "kubelet", "rotateCertificates", /^(true)?$/],
  ["4.2.11", "kubelet", "featureGates.RotateKubeletServerCertificate", /^(true)?$/],
  ["4.2.12", "kubelet", "tlsCipherSuites", /^(?!.*CBC)./],
  ["4.2.13", "kubelet", "podPidsLimit", /^\d+$/],
  ["4.2.14", "kubelet", "seccompDefault", /^true$/],
  ["4.3.1", "kube-proxy", "metrics-bind-address", isLocal],
];

/** A check of files for bash: the IDs of the checks of their modes and owners, the highest mode, and the paths. */
type FileCheck = readonly [modeId: string, ownerId: string, mode: number, paths: string];

const masterFiles: readonly FileCheck[] = [
  ["1.1.1", "1.1.2", 0o600, "/etc/kubernetes/manifests/kube-apiserver.yaml"],
  ["1.1.3", "1.1.4", 0o600, "/etc/kubernetes/manifests/kube-controller-manager.yaml"],
  ["1.1.5", "1.1.6", 0o600, "/etc/kubernetes/manifests/kube-scheduler.yaml"],
  ["1.1.7", "1.1.8", 0o600, "/etc/kubernetes/manifests/etcd.yaml"],
  ["1.1.9", "1.1.10", 0o600, "/etc/cni/net.d/*"],
  ["1.1.13", "1.1.14", 0o600, "/etc/kubernetes/admin.conf"],
  ["1.1.15", "1.1.16", 0o600, "/etc/kubernetes/scheduler.conf"],
  ["1.1.17", "1.1.18", 0o600, "/etc/kubernetes/controller-manager.conf"],
  ["1.1.20", "1.1.19", 0o644, "/etc/kubernetes/pki/{,etcd/}*.crt"],
  ["1.1.21", "1.1.19", 0o600, "/etc/kubernetes/pki/*.key"],
];

const nodeFiles: readonly FileCheck[] = [
  ["4.1.1", "4.1.2", 0o600, "$(systemctl show --property=FragmentPath --value kubelet)"],
  ["4.1.3", "4.1.4", 0o600, "/etc/kubernetes/proxy.conf"],
  ["4.1.5", "4.1.6", 0o600, "/etc/kubernetes/kubelet.conf"],
  ["4.1.7", "4.1.8", 0o644, "/etc/kubernetes/pki/ca.crt"],
  ["4.1.9", "4.1.10", 0o600, "/var/lib/kubelet/config.yaml"],
];

/** Asserts that a master and a worker fail only the checks that SECURITY.md lists. */
export async function assertCisBenchmark(master: string, worker: string): Promise<void> {
  const failed = (await Promise.all([
    failedFiles(master, [...masterFiles, ...nodeFiles]),
    failedFiles(worker, nodeFiles),
    failedSettings(master, [...masterSettings, ...nodeSettings]),
    failedSettings(worker, nodeSettings),
  ])).flat();
  assert.deepEqual([...new Set(failed)].sort(), await documentedFailures());
}

/** The IDs in the first column of the table in SECURITY.md. */
async function documentedFailures(): Promise<string[]> {
  const page = await Deno.readTextFile(new URL("../../../SECURITY.md", import.meta.url));
  const [, section = ""] = page.split("\n## CIS benchmark\n");
  const rows = section.split("\n#")[0]?.match(/^\| \d[^|]*/gm) ?? [];
  return rows.flatMap((row) => row.match(/\d+\.\d+\.\d+/g) ?? []).sort();
}

async function failedFiles(machine: string, checks: readonly FileCheck[]): Promise<string[]> {
  const script = checks.map(([id, , , paths]) => `stat --format="${id} %a %U:%G" ${paths} || true`);
  const output = await expectSuccess(onMachine(machine, "bash", "-c", script.join("\n")));
  const files = Map.groupBy(
    output.trim().split("\n").map((line) => line.split(" ")),
    ([id]) => id,
  );
  return checks.flatMap(([modeId, ownerId, highest]) => {
    const found = files.get(modeId);
    if (found === undefined) return [modeId, ownerId];
    return [
      ...(found.every(([, mode = ""]) => (parseInt(mode, 8) & ~highest) === 0) ? [] : [modeId]),
      ...(found.every(([, , owner]) => owner === "root:root") ? [] : [ownerId]),
    ];
  });
}

async function failedSettings(
  machine: string,
  checks: readonly SettingCheck[],
): Promise<string[]> {
  const programs = [...new Set(checks.map(([, program]) => program))];
  const settings = new Map(
    await Promise.all(programs.map(async (program) => {
      const flags = await readFlags(machine, program);
      const more = program === "kubelet" ? await readKubeletSettings(machine) : [];
      return [program, new Map([...flags, ...more])] as const;
    })),
  );
  return checks.filter(([, program, name, accepted]) =>
    !accepted.test(settings.get(program)?.get(name) ?? "")
  ).map(([id]) => id);
}

async function readFlags(machine: string, program: string): Promise<[string, string][]> {
  const script = 'tr "\\0" "\\n" <"/proc/$(pidof -s "$1")/cmdline"';
  const command = await expectSuccess(onMachine(machine, "bash", "-c", script, "-", program));
  return [...command.matchAll(/^--([^=\n]+)=?(.*)$/gm)]
    .map(([, name = "", value = ""]) => [name, value]);
}

async function readKubeletSettings(machine: string): Promise<[string, string][]> {
  const text = await expectSuccess(onMachine(machine, "cat", "/var/lib/kubelet/config.yaml"));
  return flatten("", parse(text));
}

/** Turns `{ a: { b: 1 } }` into `a.b` and `1`. */
function flatten(path: string, value: unknown): [string, string][] {
  if (!isObject(value)) return [[path, String(value)]];
  return Object.entries(value)
    .flatMap(([key, item]) => flatten(path === "" ? key : `${path}.${key}`, item));
}
