import { deepEqual } from "node:assert/strict";
import { brokenRules } from "../../../tests/support/in_process/definition_problems.ts";

const missing = { hasSecretFile: () => false };
const there = { hasSecretFile: () => true };

const url = "https://mirror.example.com";

Deno.test("checkSecretFiles() warns about each missing file", () => {
  const mirrors = {
    etcdReleases: { url, credentialsFile: "./etcd.login" },
    images: { "registry.k8s.io": { url, credentialsFile: "./images.login" }, "ghcr.io": url },
    manifests: { flannel: { url, credentialsFile: "~/login" } },
  };
  deepEqual(brokenRules({ mirrors }, missing), [
    "warning:secret-file-missing /hooks/cloudProviderConfig",
    "warning:secret-file-missing /mirrors/etcdReleases/credentialsFile",
    "warning:secret-file-missing /mirrors/images/registry.k8s.io/credentialsFile",
    "warning:secret-file-missing /mirrors/manifests/flannel/credentialsFile",
    "warning:secret-file-missing /snapshots/s3/credentialsFile",
  ]);
  deepEqual(brokenRules({ mirrors }, there), []);
});

Deno.test("checkSecretFiles() ignores values that checkCloud() rejects", () => {
  const hooks = { cloudProvider: "external", cloudControllerManager: "aws" };
  const definition = { hooks: { ...hooks, cloudProviderConfig: "aws.conf" }, snapshots: undefined };
  deepEqual(brokenRules(definition, missing), [
    "cloud-config /hooks/cloudProviderConfig",
  ]);
});
