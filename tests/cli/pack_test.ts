import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { parse } from "yaml";
import { sha256 } from "../../src/assets/digest.ts";
import { packIndexShape } from "../../src/pack/pack_index.ts";
import { HttpFailure } from "../../src/ports.ts";
import { runInProcess } from "../support/fakes/cli_context.ts";
import { kubernetesPath, sourceImages, unsignedKey } from "../support/fakes/pack_sources.ts";
import { Packing, smallPack } from "../support/fakes/packing.ts";
import { documentIn } from "../support/json_documents.ts";

const layer = "shared layer ".repeat(300);
const layerPath = `/blobs/sha256:${sha256(layer)}`;
const packedLayer = `v2/registry.k8s.io/pause${layerPath}`;

/** Packs successfully. @returns the files in the pack */
async function pack(packing: Packing, options?: readonly string[]): Promise<Map<string, Buffer>> {
  const { code, stderr } = await packing.run(options);
  assert.equal(code, 0, stderr);
  return await packing.unpack();
}

function namesIn(files: ReadonlyMap<string, unknown>, pattern: RegExp): string[] {
  return [...files.keys()].filter((path) => pattern.test(path)).map((path) =>
    path.replace(/.*\//, "")
  );
}

/** Sends some bytes, and then loses the connection. */
function cutAfter(text: string, status = 200): Response {
  async function* body(): AsyncGenerator<Uint8Array> {
    yield Buffer.from(text);
    throw new HttpFailure("connection reset");
  }
  return new Response(ReadableStream.from(body()), { status });
}

function layerRanges({ requests }: Packing): (string | undefined)[] {
  return requests.filter(({ url }) => url.includes(layerPath)).map(({ headers }) =>
    headers["range"]
  );
}

Deno.test("a pack starts with an index of all its files", async () => {
  const packing = new Packing();
  const { stdout, stderr } = await packing.run(["--system=debian-12,rhel-9", "--json"]);
  assert.equal(stderr, "");
  const report = documentIn(stdout);
  assert.equal(report["sha256"], sha256(await packing.files.read("site.tar") ?? ""));
  assert.deepEqual(report["systemsWithoutPackages"], ["debian-12", "rhel-9"]);
  assert.match(String(report["warnings"]), /does not include images of mirrors.manifests.flannel/);
  assert.deepEqual([...packing.files.files.keys()], ["cluster.json", "site.tar"]);
  const [[name, text] = [], , ...files] = await packing.unpack();
  assert.equal(name, "hakube-pack.json");
  const index = packIndexShape.parse(JSON.parse(String(text)));
  assert.deepEqual(
    index.parts.map(({ path, size, sha256 }) => [path, size, sha256]),
    files.map(([path, content]) => [path, content.length, sha256(content)]),
  );
  assert.deepEqual(index.images.map(({ image }) => image), sourceImages.toSorted());
  assert.deepEqual(namesIn(new Map(files), /aarch64.*\.rpm$/), [
    "containerd.io-2.3.6-10.rpm",
    "cri-tools-1.36.0-1.1.rpm",
    ...["kubeadm", "kubectl", "kubelet"].map((name) => `${name}-1.36.8-1.1.rpm`),
    "kubernetes-cni-1.10.0-1.1.rpm",
  ]);
  assert.equal(namesIn(new Map(files), /filelists|\.asc$/).length, 4);
});

Deno.test("a pack has only the chosen architecture, and each layer once", async () => {
  const packing = new Packing();
  const foreign = { digest: `sha256:${sha256("arm64")}` };
  packing.sources.addImage("registry.k8s.io/kube-proxy:v1.36.8", ["amd64", "arm64"], {
    arm64: foreign,
  });
  packing.sources.files.set(`/v2/kube-proxy/blobs/${foreign.digest}`, "arm64");
  const files = await pack(packing);
  assert.deepEqual(namesIn(files, /arm64|rpm/), []);
  assert.deepEqual(namesIn(files, /kubelet|containerd/), [
    "containerd.io_2.3.6-10_amd64.deb",
    "kubelet_1.36.8-1.1_amd64.deb",
  ]);
  assert.ok(!files.has(`v2/registry.k8s.io/kube-proxy/blobs/${foreign.digest}`));
  const index = "kube-proxy/manifests/v1.36.8";
  assert.equal(
    String(files.get(`v2/registry.k8s.io/${index}`)),
    packing.sources.files.get(`/v2/${index}`),
  );
  assert.equal(packing.files.text("site.tar").split(layer).length, 2);
  assert.deepEqual(layerRanges(packing), [undefined]);
});

Deno.test("with its mirrors.yaml, a pack has everything that hakube images lists", async () => {
  const packing = new Packing();
  const files = await pack(packing, ["--system=debian-12"]);
  const site = "http://site.example:8080";
  const keys = parse(String(files.get("mirrors.yaml")).replaceAll("PACK_URL", site));
  packing.definition = { ...packing.definition, ...keys };
  const { stdout } = await runInProcess(["images", "--json"], packing.environment());
  const listed = JSON.parse(stdout);
  const at = (url: string): Buffer | undefined => files.get(url.slice(site.length + 1));
  assert.equal(listed.files.length, 3);
  for (const file of listed.files) assert.equal(sha256(at(file.url) ?? ""), file.sha256, file.url);
  for (const { keyUrl } of listed.repositories.slice(0, 2)) assert.ok(at(keyUrl), keyUrl);
  for (const { mirror, image, registry } of listed.images) {
    assert.ok(at(mirror + image.slice(registry.length).replace(":", "/manifests/")), image);
  }
});

Deno.test("a pack has the distribution's packages with their dependencies", async () => {
  const mirrors = ["debian", "security/"].map((one) =>
    `--distribution-mirror=https://os.example/${one}`
  );
  const files = await pack(new Packing(), [...smallPack, ...mirrors]);
  assert.deepEqual(namesIn(files, /^distribution.*(libc6|awk|socat|emacs)/), [
    "libc6_2.36-9_amd64.deb",
    "mawk_1.3.4-1_amd64.deb",
    "socat_1.0-1_amd64.deb",
    "libc6_2.36-9+deb12u1_amd64.deb",
  ]);
  assert.match(
    String(files.get("debian-12.sources")),
    /os.example\/security\nSuites: bookworm-security/,
  );
  const { stderr } = await new Packing().run([...smallPack, mirrors[0] ?? ""]);
  assert.match(stderr, /warning: no --distribution-mirror has bookworm-security/);
});

Deno.test("a pack keeps the signatures of images", async () => {
  const packing = new Packing();
  const digest = packing.sources.addImage("registry.k8s.io/kube-proxy:v1.36.8", ["amd64", "arm64"]);
  const tag = `${digest.replace(":", "-")}.sig`;
  packing.sources.addImage(`registry.k8s.io/kube-proxy:${tag}`, ["signature"]);
  assert.deepEqual(namesIn(await pack(packing), /\.sig$/), [tag]);
});

Deno.test("a pack gets a newer copy of a key that expires", async () => {
  for (const days of [30, 400]) {
    const packing = new Packing();
    packing.sources.files.set(`${kubernetesPath}/deb/Release.key`, unsignedKey(days).key)
      .set("/kubernetes/core:/stable:/v1.37/deb/Release.key", unsignedKey(900, "other").key)
      .set("/kubernetes/core:/stable:/v1.38/deb/Release.key", unsignedKey(900).key)
      .set("/docker/debian/gpg", unsignedKey(340).key);
    const { stderr } = await packing.run();
    assert.deepEqual(stderr.match(/\S+ expires on [\d-]+/g), [
      "https://mirror.example/docker/debian/gpg expires on 2026-12-07",
    ]);
    const keys = [...(await packing.unpack()).keys()].filter((path) => path.endsWith(".key"));
    assert.deepEqual(keys.map((path) => path.split("/")[3]), ["v1.36", "v1.38"]);
  }
});

Deno.test("pack takes an expired key only with acceptExpiredKeys, and never a wrong one", async () => {
  const packing = new Packing();
  const { key, fingerprint } = unsignedKey(30);
  packing.sources.files.set(`${kubernetesPath}/deb/Release.key`, key);
  const refused = await packing.run();
  assert.equal(refused.code, 7);
  const [, line = ""] = /write into the definition: (.*)/.exec(refused.stderr) ?? [];
  assert.deepEqual(parse(line), { acceptExpiredKeys: [fingerprint] });
  packing.definition["acceptExpiredKeys"] = [fingerprint.toLowerCase()];
  await pack(packing);
  packing.sources.files.set(`${kubernetesPath}/deb/Release.key`, unsignedKey(30, "other").key);
  assert.match(
    (await packing.run([...smallPack, "--force"])).stderr,
    /does not contain exactly the key/,
  );
});

Deno.test("pack refuses a manifest or a layer with another digest", async () => {
  for (const wrong of [/kube-proxy\/manifests\/sha256:/, new RegExp(layerPath)]) {
    const packing = new Packing();
    for (const [path, content] of packing.sources.files) {
      if (wrong.test(path)) packing.sources.files.set(path, `${content} `);
    }
    const { code, stderr } = await packing.run();
    assert.deepEqual([code, packing.files.files.has("site.tar")], [7, false]);
    assert.match(stderr, /has the checksum sha256:\w{64}, not sha256:/);
  }
});

Deno.test("pack resumes a download, in the same command and in the next", async () => {
  const packing = new Packing();
  packing.intercept = ({ url, headers }) => {
    if (!url.includes(layerPath)) return undefined;
    return headers.has("range")
      ? new Response(null, { status: 503 })
      : cutAfter(layer.slice(0, 100));
  };
  const failed = await packing.run();
  assert.deepEqual([failed.code, packing.files.files.has("site.tar")], [5, false]);
  assert.match(
    failed.stderr,
    /hint: the same command resumes with the downloads in site.tar.parts/,
  );
  assert.deepEqual(layerRanges(packing).slice(0, 2), [undefined, "bytes=100-"]);
  packing.intercept = () => undefined;
  packing.requests.length = 0;
  assert.equal(String((await pack(packing)).get(packedLayer)), layer);
  assert.deepEqual(layerRanges(packing), ["bytes=100-"]);
  assert.deepEqual(packing.requests.filter(({ url }) => url.includes(".deb")), []);
});

Deno.test("pack continues as long as each attempt brings some bytes", async () => {
  const packing = new Packing();
  packing.intercept = ({ url, headers }) => {
    const start = Number(headers.get("range")?.match(/\d+/) ?? 0);
    if (!url.includes(layerPath) || start >= 3000) return undefined;
    return cutAfter(layer.slice(start, start + 300), start === 0 ? 200 : 206);
  };
  assert.equal(String((await pack(packing)).get(packedLayer)), layer);
  assert.equal(layerRanges(packing).length, 11);
});

Deno.test("pack starts a download again if its first piece is of no use", async () => {
  const ignoresRanges = ({ url }: Request) =>
    url.includes(layerPath) ? new Response(layer) : undefined;
  for (
    const [piece, intercept] of [["damaged"], [`${layer}more`], ["shared", ignoresRanges]] as const
  ) {
    const packing = new Packing();
    packing.files.edit(`site.tar.parts/sha256-${sha256(layer)}`, piece);
    if (intercept !== undefined) packing.intercept = intercept;
    assert.equal(String((await pack(packing)).get(packedLayer)), layer);
  }
});

Deno.test("without a network, pack makes one short attempt and leaves nothing", async () => {
  const packing = new Packing();
  packing.intercept = () => {
    throw new HttpFailure("no answer", true);
  };
  assert.equal((await packing.run()).code, 5);
  assert.deepEqual(packing.requests.map(({ timeoutSeconds }) => timeoutSeconds), [20]);
  assert.deepEqual([...packing.files.files.keys()], ["cluster.json"]);
});

Deno.test("pack replaces a file only with --force", async () => {
  const packing = new Packing();
  packing.files.edit("site.tar", "mine");
  const { code } = await packing.run();
  assert.deepEqual([code, packing.files.text("site.tar"), packing.requests], [2, "mine", []]);
  assert.ok((await pack(packing, [...smallPack, "--force"])).has(packedLayer));
});

Deno.test("pack logs in to a registry, and gives no login to another server", async () => {
  const packing = new Packing();
  packing.files.files.set(`${Deno.cwd()}/login`, { bytes: Buffer.from("me:secret"), mode: 0o600 });
  packing.definition = packing.sources.definition("https://mirror.example", {
    credentialsFile: "login",
  });
  packing.intercept = ({ url, headers }) => {
    const { host, pathname, searchParams } = new URL(url);
    const login = headers.get("authorization");
    if (host === "storage.example") return login ? new Response(null, { status: 400 }) : undefined;
    const [, name] = /^\/v2\/(.*)\/(?:manifests|blobs)\//.exec(pathname) ?? [];
    if (login !== (name ? `Bearer pull:${name}` : `Basic ${btoa("me:secret")}`)) {
      const challenge = `Bearer realm="https://login.example/token",scope="pull:${name}"`;
      return new Response(null, { status: 401, headers: { "www-authenticate": challenge } });
    }
    if (host === "login.example") return Response.json({ token: searchParams.get("scope") });
    return Response.redirect(`https://storage.example${pathname}`, 307);
  };
  await pack(packing);
  const logins = packing.requests.filter(({ url }) => url.includes("login.example"));
  assert.equal(logins.length, sourceImages.length);
  assert.doesNotMatch(packing.files.text("site.tar"), /secret|credentialsFile|mirror\.example/);
});

Deno.test("pack uses the definition's proxy, unless this computer has its own", async () => {
  const first = async (options: readonly string[], environment = {}, noProxy: string[] = []) => {
    const packing = new Packing();
    packing.definition["proxy"] = { https: "http://proxy.example:3128", noProxy };
    await packing.run([...smallPack, ...options], { environment: { HOME: "/", ...environment } });
    return packing.requests.slice(0, 1).flatMap(({ url, proxy }) => [new URL(url).host, proxy]);
  };
  assert.deepEqual(await first([]), ["mirror.example", "http://proxy.example:3128"]);
  assert.deepEqual(await first([], { https_proxy: "http://own" }), ["mirror.example", undefined]);
  assert.deepEqual(await first([], {}, ["mirror.example"]), ["mirror.example", undefined]);
  assert.deepEqual(await first(["--public"]), ["pkgs.k8s.io", undefined]);
});

Deno.test("pack warns if its systems do not fit the nodes", async () => {
  const { stderr } = await new Packing().run(["--system=rhel-9", "--architecture=arm64"]);
  assert.match(stderr, /warning: the pack does not include packages for the nodes with apt/);
});
