import assert from "node:assert/strict";
import { imageFindings, withImages } from "../../tests/support/in_process/image_findings.ts";
import { Packing } from "../../tests/support/fakes/packing.ts";
import { Hub, hubLogin } from "../../tests/support/servers/hub.ts";
import type { ClusterDefinition } from "../definition/cluster_definition.ts";
import { HttpFailure } from "../ports.ts";
import { flannel } from "../spec/network/flannel.ts";
import { findRelease } from "../spec/release_catalog.ts";
import { imageNames } from "../spec/sources/needed_sources.ts";

const traefik = "docker.io/traefik:v3";
const registryServer = { url: "https://registry-1.docker.io", credentialsFile: "./login" };

/** Servers in memory that have all images of a definition. Those of Docker Hub follow its rules. */
function serversFor(definition: ClusterDefinition): Packing & { hub: Hub } {
  const servers = new Packing();
  const release = findRelease(definition.kubernetesVersion) ?? assert.fail();
  for (const image of imageNames({ definition, release })) {
    servers.sources.addImage(image, ["amd64", "arm64"]);
  }
  const hub = new Hub({
    files: (path) => servers.sources.respond(new Request(`https://files${path}`)),
    origins: () => ({ tokens: "https://auth.docker.io", storage: "https://storage.example" }),
  });
  servers.intercept = (request) =>
    /docker\.io\//.test(request.url) ? hub.respond(request) : undefined;
  return Object.assign(servers, { hub });
}

function asked({ requests }: Packing, pattern: RegExp): string[] {
  return requests.filter(({ url }) => pattern.test(url))
    .map(({ method, url }) => `${method} ${decodeURIComponent(url)}`);
}

Deno.test("measureImages() asks Docker Hub's registry, and spends no pull", async () => {
  const definition = withImages({}, [traefik, "docker.io/library/busybox:1"]);
  const servers = serversFor(definition);
  assert.deepEqual(await imageFindings(definition, servers), []);
  assert.deepEqual(asked(servers, /docker\.io/), [
    "HEAD https://registry-1.docker.io/v2/library/traefik/manifests/v3",
    "GET https://auth.docker.io/token?service=registry.docker.io&scope=repository:library/traefik:pull",
    "HEAD https://registry-1.docker.io/v2/library/traefik/manifests/v3",
  ]);
  assert.equal(asked(servers, /\/blobs\//).length, 2);
});

Deno.test("measureImages() finds each of Docker Hub's servers blocked, and a limit that is used up", async () => {
  const definition = withImages({}, [traefik]);
  const start = "cannot download images of docker.io from https://registry-1.docker.io";
  for (const [host, way] of [["registry-1", ""], ["auth", "no token from auth.docker.io: "]]) {
    const servers = serversFor(definition);
    const { intercept } = servers;
    servers.intercept = (request) => {
      if (request.url.startsWith(`https://${host}.docker.io`)) throw new HttpFailure("no route");
      return intercept(request);
    };
    assert.deepEqual(await imageFindings(definition, servers), [`error: ${start}: ${way}no route`]);
  }
  const servers = serversFor(definition);
  servers.hub.pulls.anonymous = 100;
  assert.match(
    `${await imageFindings(definition, servers)}`,
    /^warning: .* the limit of 100 pulls in 6 hours is used up \(try again in 6 hours/,
  );
});

Deno.test("measureImages() looks for each image in a mirror, as containerd will", async () => {
  const definition = withImages({ "registry.k8s.io": { url: "https://harbor.example/v2/k8s" } });
  const servers = serversFor(definition);
  assert.match(`${await imageFindings(definition, servers)}`, /404 \(copy the image to the mirror/);
  assert.deepEqual(asked(servers, /harbor|\/\/registry\.k8s/), [
    "HEAD https://harbor.example/v2/k8s/pause/manifests/3.10.2?ns=registry.k8s.io",
    "HEAD https://harbor.example/v2/k8s/kube-proxy/manifests/v1.37.2?ns=registry.k8s.io",
    "HEAD https://harbor.example/v2/k8s/coredns/coredns/manifests/v1.14.6?ns=registry.k8s.io",
  ]);
});

Deno.test("measureImages() uses the image repository from kubeadm's configuration", async () => {
  const base = withImages({});
  const clusterConfiguration = { imageRepository: "site" };
  const definition = { ...base, kubeadm: { ...base.kubeadm, clusterConfiguration } };
  const servers = serversFor(definition);
  assert.deepEqual(await imageFindings(definition, servers), []);
  assert.match(`${asked(servers, /kube-proxy/)}`, /registry-1\.docker\.io\/v2\/site\/kube-proxy\//);
});

Deno.test("a mirror must have the images of add-ons, but a cluster can get a node without", async () => {
  const definition = withImages({ "docker.io": { url: "https://site.example" } }, [
    "docker.io/library/busybox:1",
    traefik,
  ]);
  const servers = serversFor(definition);
  servers.sources.files.delete("/v2/library/traefik/manifests/v3");
  const problem =
    "cannot download docker.io/library/traefik:v3 from https://site.example: HTTP status 404";
  assert.match(`${await imageFindings(definition, servers)}`, new RegExp(`^error: ${problem}`));
  assert.match(
    `${await imageFindings(definition, servers, { hasCluster: true })}`,
    new RegExp(`^warning: ${problem}`),
  );
});

Deno.test("measureImages() accepts a private image, for which the kubelet may have a login", async () => {
  const definition = withImages({}, ["docker.io/site/shop:1"]);
  const servers = serversFor(definition);
  servers.hub.privateRepositories.add("site/shop");
  assert.deepEqual(await imageFindings(definition, servers), []);
});

Deno.test("a wrong password is an error after one attempt, also without any image", async () => {
  for (const images of [[traefik, "docker.io/library/busybox:1"], []]) {
    const definition = withImages({ "docker.io": registryServer }, images);
    const servers = serversFor(definition);
    assert.deepEqual(await imageFindings(definition, servers, { login: hubLogin }), []);
    const login = { ...hubLogin, password: "mistyped" };
    assert.match(
      `${await imageFindings(definition, servers, { login, hasCluster: true })}`,
      /^error: .* the login in "\.\/login" is refused \(check the user and the password or token/,
    );
    assert.equal(servers.hub.failedLogins, 1);
  }
});

Deno.test("measureImages() knows that containerd 2.0 has a login for every image but pause", async () => {
  const mirror = { ...registryServer, url: `${registryServer.url}/v2/site` };
  const definition = {
    ...withImages({ "docker.io": registryServer, "registry.k8s.io": mirror }, [
      "docker.io/site/shop:1",
    ]),
    containerdVersion: "2.0.7",
  };
  const servers = serversFor(definition);
  const { files } = servers.sources;
  for (const [path, file] of [...files]) files.set(path.replace("/v2/", "/v2/site/"), file);
  servers.hub.privateRepositories.add("site/shop").add("site/kube-proxy");
  assert.deepEqual(await imageFindings(definition, servers, { login: hubLogin }), []);
  servers.hub.privateRepositories.add("site/pause");
  assert.match(
    `${await imageFindings(definition, servers, { login: hubLogin })}`,
    /^error: .*pause.* \(containerd 2\.0\.7 does not use a login to get a token: set containerdVersion /,
  );
});

Deno.test("measureImages() tries only the logins with a pack, and lets their registries be out of reach", async () => {
  const online = withImages({ "docker.io": registryServer });
  const definition = {
    ...online,
    pack: { file: "site.tar", sha256: "ab".repeat(32), packedFrom: online.mirrors },
  };
  const servers = serversFor(online);
  assert.deepEqual(await imageFindings(definition, servers, { login: hubLogin }), []);
  const login = { ...hubLogin, password: "mistyped" };
  assert.match(`${await imageFindings(definition, servers, { login })}`, /^error: .* is refused/);
  assert.deepEqual(asked(servers, /manifests/), []);
  servers.intercept = ({ url }) => {
    if (url.includes("docker.io")) throw new HttpFailure("no route");
    return undefined;
  };
  assert.deepEqual(await imageFindings(definition, servers, { login }), []);
  assert.match(
    `${await imageFindings(online, servers, { login })}`,
    /^warning: .*docker\.io: no route$/,
  );
});

Deno.test("a login never crosses the network without TLS, but a request without one may", async () => {
  const definition = withImages({ "docker.io": registryServer }, [traefik]);
  const servers = serversFor(definition);
  servers.intercept = ({ url, headers }) => {
    if (url.startsWith("http://auth.docker.io/")) return Response.json({ token: "public" });
    if (!url.includes("docker.io") || headers.get("authorization") === "Bearer public") return;
    const challenge = { "www-authenticate": 'Bearer realm="http://auth.docker.io/token"' };
    return new Response(null, { status: 401, headers: challenge });
  };
  assert.match(
    `${await imageFindings(definition, servers, { login: hubLogin })}`,
    /^warning: .* unencrypted, at http:\/\/auth\.docker\.io \(hakube did not send it, but containerd/,
  );
  assert.deepEqual(asked(servers, /^http:/), []);
  assert.deepEqual(await imageFindings(withImages({}, [traefik]), servers), []);
  assert.equal(asked(servers, /^http:/).length, 1);
});

Deno.test("measureImages() accepts a mirror with all images of an earlier pod network", async () => {
  const base = withImages({ "ghcr.io": { url: "https://site.example" } });
  const manifests = { flannel: base.mirrors.images["ghcr.io"] ?? assert.fail() };
  const definition = { ...base, mirrors: { ...base.mirrors, manifests } };
  const servers = serversFor(definition);
  for (const path of servers.sources.files.keys()) {
    if (path.startsWith("/v2/flannel-io/")) servers.sources.files.delete(path);
  }
  const [first = "", ...others] = flannel.earlierReleases?.[0]?.images ?? [];
  servers.sources.addImage(first, ["amd64", "arm64"]);
  const findings = `${await imageFindings(definition, servers)}`;
  assert.ok(flannel.releases[0].images.every((image) => findings.includes(image)), findings);
  for (const image of others) servers.sources.addImage(image, ["amd64", "arm64"]);
  assert.deepEqual(await imageFindings(definition, servers), []);
});

Deno.test("measureImages() looks for podNetwork.images, and for no others of an edited manifest", async () => {
  const definition: ClusterDefinition = {
    ...withImages({ "ghcr.io": { url: "https://harbor.example" } }),
    podNetwork: { version: flannel.releases[0].version, sha256: "a".repeat(64) },
    podNetworkImages: ["ghcr.io/team/flannel:1"],
  };
  const servers = serversFor(withImages({}));
  assert.match(`${await imageFindings(definition, servers)}`, /team\/flannel:1.*404/);
  assert.deepEqual(asked(servers, /harbor/), [
    "HEAD https://harbor.example/v2/team/flannel/manifests/1?ns=ghcr.io",
  ]);
});
