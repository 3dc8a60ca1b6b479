import assert from "node:assert/strict";
import { parse } from "smol-toml";
import { resolvedDefinition } from "../../tests/support/samples/resolved_definition.ts";
import type { Release } from "../catalog/kubernetes.ts";
import { containerdConfig, registryApi, registryHosts } from "./containerd_config.ts";
import { findRelease } from "./release_catalog.ts";

/** Returns plain objects, because the parser's objects have no prototype. */
function read(toml: string): unknown {
  return structuredClone(parse(toml));
}

const mirror = { keyFingerprint: undefined, sha256: {}, ca: undefined, credentialsFile: undefined };

Deno.test("containerdConfig() sets the cgroup driver, the pause image, and certs.d for both plugins", () => {
  assert.deepEqual(read(containerdConfig(findRelease("1.35") as Release, "apt")), {
    version: 3,
    imports: ["/etc/containerd/conf.d/*.toml"],
    plugins: {
      "io.containerd.cri.v1.images": {
        pinned_images: { sandbox: "registry.k8s.io/pause:3.10.1" },
        registry: { config_path: "/etc/containerd/certs.d" },
      },
      "io.containerd.cri.v1.runtime": {
        containerd: {
          runtimes: {
            runc: { runtime_type: "io.containerd.runc.v2", options: { SystemdCgroup: true } },
          },
        },
      },
      "io.containerd.transfer.v1.local": { config_path: "/etc/containerd/certs.d" },
    },
  });
});

Deno.test("registryHosts() sends a registry's pulls only to its mirror", () => {
  const definition = resolvedDefinition({
    mirrors: {
      ...resolvedDefinition().mirrors,
      images: {
        "registry.k8s.io": { ...mirror, url: "http://10.88.0.1:5000" },
        "ghcr.io": { ...mirror, url: "https://registry.example.com/v2/ghcr" },
      },
    },
  });
  const files = registryHosts(definition);
  assert.deepEqual(files.map((file) => file.path), [
    "/etc/containerd/certs.d/registry.k8s.io/hosts.toml",
    "/etc/containerd/certs.d/ghcr.io/hosts.toml",
  ]);
  assert.deepEqual(read(files[0]?.content ?? ""), {
    server: "http://10.88.0.1:5000",
    host: { "http://10.88.0.1:5000": { capabilities: ["pull", "resolve"] } },
  });
  // The URL already contains /v2, so containerd must not add it.
  const project = "https://registry.example.com/v2/ghcr";
  assert.deepEqual(read(files[1]?.content ?? ""), {
    server: project,
    override_path: true,
    host: { [project]: { capabilities: ["pull", "resolve"], override_path: true } },
  });
});

Deno.test("registryApi() adds /v2 unless the URL contains it", () => {
  for (
    const [url, api] of [
      ["https://v2", "https://v2/v2"],
      ["https://nexus.example.com/repository/k8s", "https://nexus.example.com/repository/k8s/v2"],
      ["https://harbor.example.com/v2/k8s", "https://harbor.example.com/v2/k8s"],
      ["https://registry.example.com:5000/v2", "https://registry.example.com:5000/v2"],
      ["https://registry.example.com/v2ray", "https://registry.example.com/v2ray/v2"],
    ] as const
  ) assert.equal(registryApi(url), api);
});

Deno.test("registryHosts() returns no files without mirrors", () => {
  assert.deepEqual(registryHosts(resolvedDefinition()), []);
});
