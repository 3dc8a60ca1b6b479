import assert from "node:assert/strict";
import { textProblems } from "../../../tests/support/in_process/definition_problems.ts";
import { definitionDeps } from "../../../tests/support/samples/definition_deps.ts";
import {
  type ProgramSettings,
  stoppingSettings,
} from "../../../tests/support/samples/stopping_settings.ts";
import type { DefinitionDeps } from "../definition_deps.ts";

function problemsOf(keys: object, deps: Partial<DefinitionDeps> = {}): string[] {
  const text = JSON.stringify({ masters: ["10.20.0.10"], kubernetesVersion: "1.34.3", ...keys });
  return textProblems(text, definitionDeps({ changesSettings: true, ...deps }))
    .filter(({ path }) => /^\/(kubeadm|apiServerFiles|workers)/.test(path))
    .map(({ severity, message, hint }) => `${severity}: ${message}${hint ? `; ${hint}` : ""}`);
}

function problems(
  { program, flags = {}, files = {} }: ProgramSettings,
  changesSettings = true,
): string[] {
  const list = Object.entries(flags).map(([name, value]) => ({ name, value }));
  const kubeadm = program === "kubelet"
    ? { joinConfiguration: { nodeRegistration: { kubeletExtraArgs: list } } }
    : { clusterConfiguration: { apiServer: { extraArgs: list } } };
  const apiServerFiles = Object.fromEntries(Object.keys(files).map((flag) => [flag, `./${flag}`]));
  const fileText = (reference: string): string => JSON.stringify(files[reference.slice(2)]);
  return problemsOf({ kubeadm, apiServerFiles }, { changesSettings, fileText });
}

Deno.test("checkDefinition() names each setting with which a program does not start, and accepts the right one", () => {
  for (const [said, wrong, right] of stoppingSettings) {
    const [first = ""] = problems(wrong);
    assert.match(first, said);
    assert.equal(first.startsWith("error: "), !said.source.startsWith("^warning"), first);
    if (right !== undefined) assert.deepEqual(problems(right), []);
  }
});

Deno.test("checkDefinition() only warns about them for commands that apply no settings", () => {
  for (const [said, wrong] of stoppingSettings) {
    const severities = problems(wrong, false).map((line) => line.split(":")[0]);
    assert.deepEqual([...new Set(severities)], ["warning"], said.source);
  }
});

Deno.test("checkDefinition() finds a locked gate in each document, from the release that locks it", () => {
  const gates = { featureGates: { NodeSwap: false } };
  const places = [
    { kubeadm: { kubeletConfiguration: gates } },
    { kubeadm: { kubeProxyConfiguration: gates } },
    { workers: [{ privateIP: "10.20.0.20", kubeletConfiguration: gates }] },
  ];
  for (const keys of places) {
    assert.match(problemsOf(keys).join(), /^error: the feature gate "NodeSwap" is locked to true/);
    assert.deepEqual(problemsOf({ ...keys, kubernetesVersion: "1.33.4" }), []);
  }
  const flags = { "feature-gates": "NodeSwap=false", "emulated-version": "1.33" };
  assert.deepEqual(problems({ flags }), []);
});

Deno.test("checkDefinition() refuses a TLS version that the kubelet does not know", () => {
  const said = (tlsMinVersion: string) =>
    problemsOf({ kubeadm: { kubeletConfiguration: { tlsMinVersion } } });
  assert.match(
    said("1.2").join(),
    /^error: .*tlsMinVersion has no value "1.2"; use "VersionTLS10"/,
  );
  assert.deepEqual(said("VersionTLS12"), []);
});

Deno.test("checkDefinition() looks for a file in the volumes of its own program, and only warns with patches", () => {
  const said = (scheduler: object, others = {}) => {
    const extraArgs = [{ name: "config", value: "/etc/own/scheduler.yaml" }];
    const clusterConfiguration = { scheduler: { extraArgs, ...scheduler } };
    return problemsOf({ kubeadm: { clusterConfiguration, ...others } }).filter((line) =>
      line.includes("no volume")
    ).join();
  };
  const at = (mountPath: string) => ({
    extraVolumes: [{ name: "own", hostPath: "/srv", mountPath }],
  });
  assert.match(said(at("/etc/ow")), /^error: kube-scheduler .*scheduler.extraVolumes$/);
  assert.equal(said(at("/etc/own/")) + said(at("/etc/own/scheduler.yaml")), "");
  assert.match(said({}, { initConfiguration: { patches: { directory: "/srv" } } }), /^warning: /);
});

Deno.test("checkDefinition() refuses a field that the API server would ignore", () => {
  const policy = {
    apiVersion: "audit.k8s.io/v1",
    kind: "Policy",
    rules: [{ level: "Metadata", verb: [] }],
  };
  assert.match(
    problems({ files: { "audit-policy-file": policy } }).join(),
    /^error: .*did you mean "verbs"\?$/,
  );
});
