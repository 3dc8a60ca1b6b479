import { deepEqual } from "node:assert/strict";
import { siteCA } from "../../../tests/support/samples/site_ca.ts";
import { brokenRules } from "../../../tests/support/in_process/definition_problems.ts";

Deno.test("checkMirrors() rejects dots in a URL's path", () => {
  const mirrors = { kubernetesPackages: "https://a/b/../c", images: { a: { url: "http://a/." } } };
  deepEqual(brokenRules({ mirrors }), [
    "url /mirrors/kubernetesPackages",
    "url /mirrors/images/a/url",
  ]);
});

Deno.test("checkMirrors() rejects unknown manifests", () => {
  const manifests = { flannel: "https://a/b", flanel: "https://a/b", none: "https://a/b" };
  deepEqual(brokenRules({ mirrors: { manifests } }), [
    "unknown-manifest /mirrors/manifests/flanel",
    "warning:unknown-manifest /mirrors/manifests/none",
  ]);
});

Deno.test("checkMirrors() accepts a CA and credentials only with https", () => {
  const images = { a: { url: "http://a", ca: "./site.pem", credentialsFile: "y" } };
  const fileText = () => siteCA;
  deepEqual(brokenRules({ mirrors: { images } }, { fileText }), [
    "ca-without-https /mirrors/images/a/ca",
    "login-without-https /mirrors/images/a/credentialsFile",
  ]);
  images.a.url = "https://a";
  deepEqual(brokenRules({ mirrors: { images } }, { fileText }), []);
  deepEqual(brokenRules({ mirrors: { images } }), ["ca-file /mirrors/images/a/ca"]);
});

Deno.test("checkMirrors() requires the same CA for package mirrors on the same host", () => {
  const mirror = (ca: string) => ({ url: "https://a/x", ca });
  const fileText = (name: string) => name === "one" ? siteCA : `${siteCA}${siteCA}`;
  const rules = (one: string, other: string) =>
    brokenRules(
      { mirrors: { kubernetesPackages: mirror(one), containerdPackages: mirror(other) } },
      { fileText },
    );
  deepEqual(rules("one", "other"), ["different-cas /mirrors/containerdPackages"]);
  deepEqual(rules("one", "one"), []);
});

Deno.test("checkMirrors() warns about a project of a registry without /v2", () => {
  const rules = (url: string) => brokenRules({ mirrors: { images: { "quay.io": url } } });
  const warning = ["warning:registry-path /mirrors/images/quay.io"];
  deepEqual(rules("https://registry.aliyuncs.com/google_containers"), warning);
  deepEqual(rules("https://harbor.example:8443/quay/"), warning);
  for (
    const url of [
      "https://harbor.example:8443/v2/quay",
      "https://harbor.example",
      "https://artifactory.example/artifactory/api/docker/quay",
      "https://nexus.example/repository/quay",
    ]
  ) deepEqual(rules(url), [], url);
});

Deno.test("checkMirrors() warns about the wrong names of Docker Hub", () => {
  const rules = (images: Record<string, string>) => brokenRules({ mirrors: { images } });
  const warning = (registry: string) => [`warning:docker-hub /mirrors/images/${registry}`];
  deepEqual(rules({ "docker.io": "https://docker.io" }), ["docker-hub /mirrors/images/docker.io"]);
  deepEqual(rules({ "index.docker.io": "https://a" }), warning("index.docker.io"));
  deepEqual(rules({ "registry-1.docker.io": "https://a" }), warning("registry-1.docker.io"));
  deepEqual(rules({ "docker.io": "https://registry-1.docker.io" }), []);
  deepEqual(rules({ "docker.io": "https://a", "registry-1.docker.io": "https://a" }), []);
});

Deno.test("checkMirrors() checks the CA and the name of a registry without a URL", () => {
  const images = { "ghcr.io": { ca: "./site.pem" }, "hub.docker.com": { credentialsFile: "y" } };
  const places = (text: string) =>
    brokenRules({ mirrors: { images } }, { fileText: () => text }).map((rule) =>
      rule.split(" ")[1]
    );
  deepEqual(places(siteCA), ["/mirrors/images/hub.docker.com"]);
  deepEqual(places("no certificate"), [
    "/mirrors/images/ghcr.io/ca",
    "/mirrors/images/hub.docker.com",
  ]);
});
