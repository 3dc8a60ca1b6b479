import { deepEqual } from "node:assert/strict";
import { brokenRules } from "../../../tests/support/in_process/definition_problems.ts";

Deno.test("checkPackageManager() rejects what masters with dnf do not support", () => {
  const rules = (changes: Record<string, unknown>) =>
    brokenRules(changes).filter((rule) => rule.startsWith("not-with-dnf"));
  const packageManager = "dnf";
  const kubeadm = { initConfiguration: { patches: { directory: "/etc/patches" } } };
  deepEqual(rules({ packageManager, snapshots: undefined }), []);
  deepEqual(rules({ packageManager, kubeadm }), [
    "not-with-dnf /kubeadm/initConfiguration/patches",
    "not-with-dnf /snapshots",
  ]);
  const workers = [{ nodeName: "w0", privateIP: "10.88.0.20", packageManager }];
  deepEqual(rules({ workers, kubeadm }), []);
});
