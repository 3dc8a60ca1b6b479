import { dirname } from "node:path";
import { gzipSync } from "node:zlib";
import { flannel } from "../../../src/spec/network/flannel.ts";
import { findRelease } from "../../../src/spec/release_catalog.ts";
import { zstdCompressSync } from "../../support/zstd.ts";
import { repositoryRoot } from "../../../scripts/repository_files.ts";
import { sha256 as sha256Of } from "../../../src/assets/digest.ts";
import { outputOf, runProgram } from "../../support/run_program.ts";

const packageSum = sha256Of("package");
const day = 24 * 3600;

/** Copies of one key with different ends, and a key that is not related. */
export type KeyCopy = "valid" | "soon" | "expired" | "other";

/** A mirror on loopback with Kubernetes 1.36.8, for both architectures, Debian 12 and RHEL 9. */
export class SourceSite implements AsyncDisposable {
  /** By path. Tests change them. */
  files = new Map<string, Uint8Array | string>();
  readonly keys = new Map<KeyCopy, string>();
  fingerprint = "";
  /** Like the real servers, the first one only redirects downloads to the second. */
  readonly #front = this.#serve((request) => this.#redirect(request));
  readonly #storage = this.#serve((request) => this.#file(request));
  readonly url = `http://127.0.0.1:${this.#front.addr.port}`;

  private constructor(readonly directory: string) {}

  static async start(): Promise<SourceSite> {
    const site = new SourceSite(await Deno.makeTempDir());
    await site.#makeKeys();
    await site.#addRepositories();
    for (const name of ["amd64", "arm64"]) {
      site.files.set(`/etcd/v3.6.99/etcd-v3.6.99-linux-${name}.tar.gz`, name);
    }
    site.files.set("/flannel.yml", "flannel");
    const { pause, coreDNS } = findRelease("1.36") ?? {};
    const images = [
      ...["apiserver", "controller-manager", "scheduler", "proxy"].map((n) => `kube-${n}:v1.36.8`),
      `pause:${pause}`,
      `coredns/coredns:v${coreDNS}`,
      ...flannel.releases[0].images.map((image) => image.replace("ghcr.io/", "")),
    ];
    for (const image of images) site.addImage(image, ["amd64", "arm64"]);
    return site;
  }

  /** Runs the task with a definition for this site. It can connect only to loopback. */
  async check(
    options: readonly string[],
    mirrors: object = {},
    keys: object = {},
  ): Promise<{ readonly code: number; readonly lines: readonly string[] }> {
    const { url, fingerprint: keyFingerprint } = this;
    const sha256 = { amd64: sha256Of("amd64"), arm64: sha256Of("arm64") };
    const stdin = JSON.stringify({
      masters: ["10.0.0.10"],
      kubernetesVersion: "1.36.8",
      containerdVersion: "2.3.6",
      etcdVersion: "3.6.99",
      mirrors: {
        kubernetesPackages: { url, keyFingerprint },
        containerdPackages: { url, keyFingerprint },
        etcdReleases: { url: `${url}/etcd`, sha256 },
        manifests: { flannel: { url: `${url}/flannel.yml`, sha256: sha256Of("flannel") } },
        images: { "registry.k8s.io": url, "ghcr.io": url },
        ...mirrors,
      },
      ...keys,
    });
    const { code, stderr } = await runProgram([
      ...[Deno.execPath(), "run", "--quiet", "-P=sources", "--allow-net=127.0.0.1"],
      ...["scripts/sources/sources.ts", ...options, "-"],
    ], { stdin, cwd: repositoryRoot, env: { NO_PROXY: "*", no_proxy: "*" } });
    return { code, lines: stderr.replaceAll(url, "").trimEnd().split("\n") };
  }

  /** Starts a second front with HTTPS. Its CA is in `site.crt` in the directory. */
  async serveTls(): Promise<Deno.HttpServer<Deno.NetAddr>> {
    const request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes";
    const commands = `${request} -subj /CN=ca -keyout ca.key -out site.crt
      ${request} -subj /CN=site -CA site.crt -CAkey ca.key -keyout key -out cert \\
        -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:127.0.0.1`;
    await outputOf(["sh", "-ec", commands], { cwd: this.directory });
    const cert = await Deno.readTextFile(`${this.directory}/cert`);
    const key = await Deno.readTextFile(`${this.directory}/key`);
    const options = { hostname: "127.0.0.1", port: 0, cert, key, onListen: () => {} };
    return Deno.serve(options, (request) => this.#redirect(request));
  }

  /** Publishes an image. With one architecture, it has no index. */
  addImage(image: string, architectures: readonly string[]): void {
    const [name, tag] = image.split(":");
    const add = (kind: string, value: unknown): { digest: string } => {
      const digest = `sha256:${sha256Of(JSON.stringify(value))}`;
      this.files.set(`/v2/${name}/${kind}/${digest}`, JSON.stringify(value));
      return { digest };
    };
    const single = architectures.map((architecture) => {
      const platform = { os: "linux", architecture };
      return { platform, config: add("blobs", platform), layers: [add("blobs", "layer")] };
    });
    const manifests = single.map((one) => ({ ...add("manifests", one), platform: one.platform }));
    const top = single.length === 1 ? single[0] : { manifests };
    this.files.set(`/v2/${name}/manifests/${tag}`, JSON.stringify(top));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([this.#front.shutdown(), this.#storage.shutdown()]);
    await runProgram(["gpgconf", "--homedir", this.directory, "--kill", "gpg-agent"]);
    await Deno.remove(this.directory, { recursive: true });
  }

  #serve(handler: (request: Request) => Response): Deno.HttpServer<Deno.NetAddr> {
    return Deno.serve({ hostname: "127.0.0.1", port: 0, onListen: () => {} }, handler);
  }

  #redirect({ url, headers }: Request): Response {
    const { pathname, searchParams } = new URL(url);
    if (pathname === "/token") return Response.json({ token: searchParams.get("scope") });
    const [, name] = /^\/v2\/(.*)\/(?:manifests|blobs)\//.exec(pathname) ?? [];
    const scope = `repository:${name}:pull`;
    if (name !== undefined && headers.get("authorization") !== `Bearer ${scope}`) {
      const challenge = `Bearer realm="${this.url}/token",service="site",scope="${scope}"`;
      return new Response(null, { status: 401, headers: { "www-authenticate": challenge } });
    }
    const isPrivate = pathname.startsWith("/private/");
    if (isPrivate && headers.get("authorization") !== `Basic ${btoa("me:secret")}`) {
      return new Response(null, { status: 401 });
    }
    const path = pathname.replace(/^\/private/, "");
    // hakube follows no redirect from HTTPS to HTTP.
    if (isPrivate) return this.#file(new Request(new URL(path, url)));
    return Response.redirect(`http://127.0.0.1:${this.#storage.addr.port}${path}`);
  }

  #file({ url, headers }: Request): Response {
    // Like S3, it refuses the logins of other servers.
    if (headers.has("authorization")) return new Response(null, { status: 400 });
    const file = this.files.get(new URL(url).pathname);
    return file === undefined ? new Response(null, { status: 404 }) : new Response(file.slice());
  }

  /** Runs gpg some days ago, so that keys can have expired since. */
  #gpg(daysAgo: number, args: readonly string[], stdin = ""): Promise<string> {
    const time = `--faked-system-time=${Math.floor(Date.now() / 1000) - daysAgo * day}`;
    const options = ["--homedir", this.directory, "--batch", "--armor", "--passphrase=", time];
    return outputOf(["gpg", ...options, ...args], { stdin });
  }

  async #makeKeys(): Promise<void> {
    await this.#gpg(100, ["--quick-generate-key", "site", "ed25519", "sign", "50d"]);
    const listing = await this.#gpg(99, ["--with-colons", "--list-keys"]);
    this.fingerprint = /^fpr:+(\w+)/m.exec(listing)?.[1] ?? "";
    this.keys.set("expired", await this.#gpg(99, ["--export"]));
    for (const [copy, daysAgo, days] of [["soon", 90, 110], ["valid", 80, 400]] as const) {
      await this.#gpg(daysAgo, ["--quick-set-expire", this.fingerprint, `${days}d`]);
      this.keys.set(copy, await this.#gpg(0, ["--export"]));
    }
    await this.#gpg(100, ["--quick-generate-key", "other", "ed25519", "sign", "never"]);
    this.keys.set("other", await this.#gpg(0, ["--export", "other"]));
  }

  async #addRepositories(): Promise<void> {
    const names = ["kubelet", "kubeadm", "kubectl", "cri-tools", "kubernetes-cni"];
    const kubernetes = names.map((name) => [name, "1.36.8"] as const);
    const containerd = ["2.3.5", "2.3.6", "2.4.1"].map((one) => ["containerd.io", one] as const);
    const base = "/core:/stable:/v1.36";
    const flat = this.#debs(`${base}/deb`, "Packages.gz", kubernetes, ["amd64", "arm64"]);
    await this.#release(`${base}/deb`, [flat]);
    const lists = ["amd64", "arm64"].map((name) =>
      this.#debs("/debian", `dists/bookworm/stable/binary-${name}/Packages`, containerd, [name])
    );
    await this.#release("/debian/dists/bookworm", lists);
    await this.#rpms(`${base}/rpm`, "gz", kubernetes, ["x86_64", "aarch64"]);
    for (const name of ["x86_64", "aarch64"]) {
      await this.#rpms(`/rhel/9/${name}/stable`, "zst", containerd, [name]);
    }
    const keys = [`${base}/deb/Release.key`, `${base}/rpm/repodata/repomd.xml.key`];
    for (const path of [...keys, "/debian/gpg", "/rhel/gpg"]) {
      this.files.set(path, this.keys.get("valid") ?? "");
    }
  }

  #debs(base: string, index: string, packages: Packages, architectures: readonly string[]): string {
    const text = architectures.flatMap((architecture) =>
      packages.map(([name, version]) => {
        const file = `pool/${name}_${version}_${architecture}.deb`;
        this.files.set(`${base}/${file}`, "package");
        return `Package: ${name}\nVersion: ${version}-1.1\nArchitecture: ${architecture}\nFilename: ${file}\nSHA256: ${packageSum}\n`;
      })
    ).join("\n");
    this.files.set(`${base}/${index}`, index.endsWith(".gz") ? gzipSync(text) : text);
    return `${base}/${index}`;
  }

  async #release(base: string, indexes: readonly string[]): Promise<void> {
    const lines = indexes.map((path) => {
      const file = this.files.get(path) ?? "";
      return ` ${sha256Of(file)}   ${file.length} ${path.slice(base.length + 1)}\n`;
    });
    this.files.set(
      `${base}/InRelease`,
      await this.#sign("--clearsign", `SHA256:\n${lines.join("")}`),
    );
  }

  async #rpms(
    base: string,
    compression: "gz" | "zst",
    packages: Packages,
    architectures: readonly string[],
  ): Promise<void> {
    const text = architectures.flatMap((architecture) =>
      packages.map(([name, version]) => {
        const file = `${architecture}/${name}-${version}.rpm`;
        this.files.set(`${base}/${file}`, "package");
        return `<package type="rpm"><name>${name}</name><arch>${architecture}</arch>
          <version epoch="0" ver="${version}" rel="1.el9"/>
          <checksum type="sha256">${packageSum}</checksum><location href="${file}"/></package>`;
      })
    ).join("\n");
    const index = `repodata/primary.xml.${compression}`;
    const bytes = (compression === "gz" ? gzipSync : zstdCompressSync)(
      `<metadata>${text}</metadata>`,
    );
    const repomd = `<repomd><data type="primary"><checksum type="sha256">${
      sha256Of(bytes)
    }</checksum>
      <location href="${index}"/></data></repomd>`;
    const path = `${base}/${dirname(index)}/repomd.xml`;
    this.files.set(`${base}/${index}`, bytes).set(path, repomd)
      .set(`${path}.asc`, await this.#sign("--detach-sign", repomd));
  }

  #sign(how: string, text: string): Promise<string> {
    return this.#gpg(70, ["--local-user", this.fingerprint, how], text);
  }
}

type Packages = readonly (readonly [name: string, version: string])[];
