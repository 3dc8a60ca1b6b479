import { HttpFailure } from "../../../src/ports.ts";
import { kubernetesPath, unsignedKey } from "../../support/fakes/pack_sources.ts";
import { Packing, smallPack } from "../../support/fakes/packing.ts";
import type { Provocation } from "../../support/in_process/provocation.ts";

function byPack(
  title: string,
  prepare: (packing: Packing) => unknown,
  options: readonly string[] = smallPack,
): Provocation {
  return {
    title,
    provoke: async () => {
      const run = async (...more: string[]) => {
        const packing = new Packing();
        await prepare(packing);
        return await packing.run([...options, ...more]);
      };
      const { code, stderr } = await run("--quiet");
      return { text: stderr, code, kind: JSON.parse((await run("--json")).stdout).error };
    },
  };
}

const withFile = (path: string, content: Uint8Array | string) => ({ sources }: Packing) =>
  sources.files.set(path, content);

const answering = (answer: (request: Request) => Response | undefined) => (packing: Packing) =>
  packing.intercept = answer;

const failing = (reason: string) =>
  answering(() => {
    throw new HttpFailure(reason);
  });

const fromDockerHub = (status: number, headers = {}) => (packing: Packing) => {
  const manifest = [{ apiVersion: "v1", kind: "Namespace", metadata: { name: "a" } }];
  packing.definition["addons"] = [{ name: "a", manifest, images: ["docker.io/nginx:1.29.0"] }];
  packing.intercept = ({ url }) =>
    url.includes("docker.io") ? new Response(null, { status, headers }) : undefined;
};

const nothing = (): void => {};
const key = `${kubernetesPath}/deb/Release.key`;

/** Sources that cannot be packed, and wrong options. */
export const packErrors: readonly Provocation[] = [
  byPack("no network", failing("tcp connect error: Network is unreachable")),
  byPack("a server with its own CA", failing("invalid peer certificate: UnknownIssuer")),
  byPack("a mirror with a login", answering(() => new Response(null, { status: 401 }))),
  byPack("a rate limit", answering(() => new Response(null, { status: 429 }))),
  byPack("Docker Hub's limit", fromDockerHub(429, { "ratelimit-limit": "100;w=21600" })),
  byPack("a private image", fromDockerHub(401)),
  byPack("a password instead of a file", nothing, ["--login=ghcr.io=me:secret"]),
  byPack("a login for another registry", nothing, ["--login=gcr.io=./login"]),
  byPack("two logins for one registry", nothing, ["--login=ghcr.io=./a", "--login=ghcr.io=./b"]),
  byPack("a login for a registry with a mirror", nothing, ["--login=ghcr.io=./login"]),
  byPack("a redirect to http", answering(() => Response.redirect("http://other.example/?secret"))),
  byPack("a redirect to itself", answering(({ url }) => Response.redirect(url))),
  byPack("a mirror without all systems", nothing, []),
  byPack("a missing version", ({ definition }) => definition["containerdVersion"] = "2.3.7"),
  byPack("a changed file", withFile("/flannel.yml", "changed")),
  byPack("a web page instead of a list", withFile(`${kubernetesPath}/deb/InRelease`, "<html>")),
  byPack("a web page instead of an image", withFile("/v2/kube-proxy/manifests/v1.36.8", "<html>")),
  byPack("another key", withFile(key, unsignedKey(0, "other").key)),
  byPack("an expired key", withFile(key, unsignedKey(30).key)),
  byPack(
    "a list with a path outside its directory",
    ({ sources }) =>
      sources.addSuite("/docker/debian", ["bookworm", "stable"], [
        ["containerd.io", "2.3.6-1", "Filename: ../../x.deb"],
      ]),
  ),
  byPack(
    "an image for another architecture",
    ({ sources }) => sources.addImage("registry.k8s.io/kube-proxy:v1.36.8", ["arm64"]),
  ),
  byPack("a repository that changes", (packing) => {
    packing.intercept = ({ url }) => {
      if (!url.endsWith("/deb/InRelease")) return undefined;
      const list = packing.sources.files.get(`${kubernetesPath}/deb/InRelease`);
      return new Response(`Version: ${packing.requests.length}\n${list}`);
    };
  }, ["--system=debian-12"]),
  byPack("a mirror of another distribution", nothing, [
    ...smallPack,
    "--distribution-mirror=https://mirror.example/ubuntu",
  ]),
  byPack("a distribution without a system", nothing, ["--distribution-mirror=https://x.example"]),
  byPack("a login in a URL", nothing, ["--distribution-mirror=https://me:secret@x.example"]),
  byPack("an unknown system", nothing, ["--system=debian-11"]),
  byPack("a missing directory", nothing, ["-o", "none/site.tar"]),
  byPack("two commands at once", ({ files }) => files.tryLock("site.tar.parts/lock")),
];
