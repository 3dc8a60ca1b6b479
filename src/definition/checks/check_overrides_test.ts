import assert from "node:assert/strict";
import { brokenRules } from "../../../tests/support/in_process/definition_problems.ts";
import type { DefinitionDraft } from "../definition_draft.ts";
import { checkOverrides } from "./check_overrides.ts";

const messages = (draft: object) =>
  checkOverrides(draft as DefinitionDraft).map(({ message }) => message).join("\n");

Deno.test("checkOverrides() rejects settings with which kubeadm leaves out its work", () => {
  const rules = (kubeadm: object) => brokenRules({ kubeadm });
  const skipPhases = ["preflight", "control-plane-join/mark-control-plane"];
  assert.deepEqual(rules({ joinConfiguration: { skipPhases } }), [
    "harmful-setting /kubeadm/joinConfiguration/skipPhases/1",
  ]);
  assert.deepEqual(rules({ initConfiguration: { dryRun: true } }), [
    "harmful-setting /kubeadm/initConfiguration/dryRun",
  ]);
  assert.deepEqual(rules({ joinConfiguration: { dryRun: false, skipPhases: [] } }), []);
});

Deno.test("checkOverrides() says that it cannot check patches", () => {
  const kubeadm = { joinConfiguration: { patches: { directory: "/etc/patches" } } };
  assert.deepEqual(brokenRules({ kubeadm }), [
    "warning:unchecked-setting /kubeadm/joinConfiguration/patches/directory",
  ]);
});

Deno.test("checkOverrides() says that imageRepository leaves out pause, unless a mirror has it", () => {
  const kubeadm = { clusterConfiguration: { imageRepository: "registry.example.com" } };
  assert.match(messages({ kubeadm }), /still pulls the image pause/);
  assert.equal(messages({ kubeadm, mirrors: { images: { "registry.k8s.io": "https://m" } } }), "");
});
