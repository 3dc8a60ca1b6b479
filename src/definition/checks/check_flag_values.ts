import { durationIn, expectedGoDuration } from "../../formats/duration.ts";
import { listAlternatives, quote } from "../../text.ts";
import type { DefinitionDraft } from "../definition_draft.ts";
import { errorAt, type FindingAt } from "../finding.ts";
import { canonicalFlag } from "../flag_names.ts";
import { type WrittenFlag, writtenFlags } from "./written_names.ts";

/** What `tls-min-version` and the kubelet's `tlsMinVersion` accept. */
export const tlsVersions: readonly string[] = [10, 11, 12, 13].map((one) => `VersionTLS${one}`);

/** Checks the values of the flags that people often get wrong. The real programs judge the others. */
export function checkFlagValues(draft: DefinitionDraft): FindingAt[] {
  return writtenFlags(draft).flatMap((flag) => {
    const { kind, name, value, path } = flag;
    if (typeof value !== "string" || value === "") return [];
    if (kind === "kubelet" && canonicalFlag(name) === "node-labels") {
      return checkLabels(flag, value);
    }
    if (isDurationFlag(canonicalFlag(name))) return checkDuration(flag, value);
    if (canonicalFlag(name) !== "tls-min-version" || tlsVersions.includes(value)) return [];
    const message = `${kind} does not start with the TLS version ${quote(value)}`;
    const hint = `use ${listAlternatives(tlsVersions.map(quote))}`;
    return [errorAt(path, "harmful-setting", message, hint)];
  });
}

/** These have the name of a duration, but take a number, a list, and true or false. */
const otherFlags: readonly string[] = [
  "min-request-timeout",
  "eviction-max-pod-grace-period",
  "eviction-soft-grace-period",
  "service-account-extend-token-expiration",
];

function isDurationFlag(name: string): boolean {
  return !otherFlags.includes(name) &&
    /-(ttl|duration|period|timeout|interval|frequency|deadline|backoff|expiration|stabilization|delay|max-wait)$/
      .test(name);
}

function checkDuration({ kind, name, path }: WrittenFlag, value: string): FindingAt[] {
  const report = (problem: string, hint: string): FindingAt[] => [
    errorAt(path, "harmful-setting", `with ${name} ${quote(value)}, ${problem}`, hint),
  ];
  const expected = expectedGoDuration(value);
  if (expected !== undefined) return report(`${kind} cannot work`, `write ${expected}`);
  const seconds = durationIn("s", value);
  switch (canonicalFlag(name)) {
    case "cluster-signing-duration":
      return seconds >= 3600 ? [] : report(
        "a kubelet that is stopped for a moment loses its login",
        'write "1h" or more; the default is "8760h"',
      );
    // The limits are in pkg/controlplane/apiserver/options. Zero stands for the default.
    case "service-account-max-token-expiration":
      return seconds === 0 || (seconds >= 3600 && seconds <= 2 ** 32)
        ? []
        : report(`${kind} does not start`, 'write "1h" to "1193046h"');
    default:
      return [];
  }
}

const ofKubernetes = /^([^/]*\.)?(kubernetes|k8s)\.io\//;

/** The labels of Kubernetes that a kubelet may give its own node: `IsKubeletLabel` in the Go module k8s.io/kubelet. */
const ofKubelets = [
  /^([^/]*\.)?(kubelet|node)\.kubernetes\.io\//,
  /^kubernetes\.io\/(hostname|os|arch)$/,
  /^beta\.kubernetes\.io\/(instance-type|os|arch)$/,
  /^(topology|failure-domain\.beta)\.kubernetes\.io\/(zone|region)$/,
];

function checkLabels({ path }: WrittenFlag, value: string): FindingAt[] {
  const label = value.split(",").map((item) => item.split("=", 1).join().trim())
    .find((key) => ofKubernetes.test(key) && !ofKubelets.some((pattern) => pattern.test(key)));
  if (label === undefined) return [];
  return [errorAt(
    path,
    "harmful-setting",
    `the kubelet does not start, because it may not give its node the label ${quote(label)}`,
    "move the label to labels of the nodes, which a master sets",
  )];
}
