import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import { gzipSync } from "node:zlib";
import { sha256 } from "../../../src/assets/digest.ts";
import { flannel } from "../../../src/spec/network/flannel.ts";
import { findRelease } from "../../../src/spec/release_catalog.ts";
import { distributionPackages } from "../../../src/spec/sources/packages.ts";

type Content = Uint8Array | string;

/** A package: name, version, and more lines of its entry. */
export type Package = readonly [name: string, version: string, ...fields: string[]];

export interface SourceOptions {
  /** Default: a key that never expires, and no signatures. */
  readonly signer?: Key & { readonly sign: (text: string) => string };
  /** The layer that all images share. */
  readonly layer?: Content;
}

interface Key {
  readonly key: Content;
  readonly fingerprint: string;
}

const architectures = ["amd64", "arm64"] as const;
const { pause, coreDNS } = findRelease("1.36") ?? {};

/** Where the Kubernetes packages are. */
export const kubernetesPath = "/kubernetes/core:/stable:/v1.36";

/** The images of {@link PackSources.definition}. */
export const sourceImages: readonly string[] = [
  ...["apiserver", "controller-manager", "scheduler", "proxy"].map((name) =>
    `kube-${name}:v1.36.8`
  ),
  `pause:${pause}`,
  `coredns/coredns:v${coreDNS}`,
].map((name) => `registry.k8s.io/${name}`).concat(flannel.releases[0].images);

/** The packets of a public key from 2026-01-01, without real cryptography. */
export function unsignedKey(validDays = 0, material = "key"): Key {
  const seconds = (value: number): Buffer =>
    Buffer.from(value.toString(16).padStart(8, "0"), "hex");
  const created = seconds(Date.parse("2026-01-01") / 1000);
  const body = Buffer.from([4, ...created, 22, ...Buffer.from(material)]);
  const id = createHash("sha1").update(Buffer.from([0x99, 0, body.length, ...body])).digest();
  const fields = [5, 9, ...seconds(validDays * 86_400), 9, 16, ...id.subarray(-8)];
  const signature = [4, 0x13, 22, 8, 0, fields.length, ...fields, 0, 0];
  const key = Buffer.from([0xc6, body.length, ...body, 0xc2, signature.length, ...signature]);
  return { key, fingerprint: id.toString("hex").toUpperCase() };
}

/** The files of a mirror for Kubernetes 1.36.8, on Debian 12 and RHEL 9 with both architectures. */
export class PackSources {
  /** By path. Tests change them. */
  readonly files = new Map<string, Content>();
  readonly #signer: NonNullable<SourceOptions["signer"]>;
  readonly #layer: Content;

  constructor({ signer, layer = "shared layer ".repeat(300) }: SourceOptions = {}) {
    this.#signer = signer ?? { ...unsignedKey(), sign: (text) => text };
    this.#layer = layer;
    this.#addRepositories();
    for (const name of architectures) {
      this.files.set(`/etcd/v3.6.99/etcd-v3.6.99-linux-${name}.tar.gz`, name);
    }
    this.files.set("/flannel.yml", "flannel");
    for (const image of sourceImages) this.addImage(image, [...architectures, "s390x"]);
  }

  /** A definition that uses these files. @param access more keys for each mirror */
  definition(url: string, access: object = {}): Record<string, unknown> {
    const { fingerprint: keyFingerprint } = this.#signer;
    const at = (path: string, pins = {}): object => ({ url: url + path, ...pins, ...access });
    return {
      masters: ["10.0.0.10", "10.0.0.11", "10.0.0.12"],
      kubernetesVersion: "1.36.8",
      containerdVersion: "2.3.6",
      etcdVersion: "3.6.99",
      mirrors: {
        kubernetesPackages: at("/kubernetes", { keyFingerprint }),
        containerdPackages: at("/docker", { keyFingerprint }),
        etcdReleases: at("/etcd", { sha256: { amd64: sha256("amd64"), arm64: sha256("arm64") } }),
        manifests: { flannel: at("/flannel.yml", { sha256: sha256("flannel") }) },
        images: { "registry.k8s.io": at(""), "ghcr.io": at("") },
      },
    };
  }

  /** Answers like a static web server. */
  respond({ url, headers }: Request): Response {
    const file = this.files.get(decodeURIComponent(new URL(url).pathname));
    if (file === undefined) return new Response(null, { status: 404 });
    const bytes = Buffer.from(file as Uint8Array);
    const [, start] = /^bytes=(\d+)-$/.exec(headers.get("range") ?? "") ?? [];
    if (Number(start) >= bytes.length) return new Response(null, { status: 416 });
    const body = bytes.subarray(Number(start ?? 0));
    const length = { "content-length": `${body.length}` };
    return new Response(body, { status: start === undefined ? 200 : 206, headers: length });
  }

  /**
   * Publishes an image. With one architecture, it has no index.
   * @param more another layer for some architectures, which the caller serves
   * @returns its digest
   */
  addImage(image: string, platforms: readonly string[], more: Record<string, object> = {}): string {
    const [name, tag] = image.slice(image.indexOf("/") + 1).split(":");
    const add = (kind: string, type: string, value: Content): Record<string, unknown> => {
      const digest = `sha256:${sha256(value)}`;
      this.files.set(`/v2/${name}/${kind}/${digest}`, value);
      return { mediaType: `application/vnd.oci.image.${type}`, digest, size: value.length };
    };
    const document = (type: string, fields: object): Record<string, unknown> => {
      const header = { schemaVersion: 2, mediaType: `application/vnd.oci.image.${type}` };
      return add("manifests", type, JSON.stringify({ ...header, ...fields }));
    };
    const manifests = platforms.map((architecture): Record<string, unknown> => {
      const platform = { os: "linux", architecture };
      const layer = add("blobs", "layer.v1.tar", this.#layer);
      const layers = [layer, more[architecture] ?? []].flat();
      const rootfs = { type: "layers", diff_ids: [layer["digest"]] };
      const config = add("blobs", "config.v1+json", JSON.stringify({ ...platform, rootfs, image }));
      return { ...document("manifest.v1+json", { config, layers }), platform };
    });
    const top = manifests.length === 1 ? manifests[0] : document("index.v1+json", { manifests });
    const content = this.files.get(`/v2/${name}/manifests/${top?.["digest"]}`) ?? "";
    this.files.set(`/v2/${name}/manifests/${tag}`, content);
    return String(top?.["digest"]);
  }

  /** Publishes a suite for apt. @param place suite and component; undefined for a flat repository */
  addSuite(
    base: string,
    place: readonly [string, string] | undefined,
    all: readonly Package[],
  ): void {
    const directory = place === undefined ? base : `${base}/dists/${place[0]}`;
    const entries = (architecture: string): string =>
      all.map(([name, version, ...fields]) => {
        const file = `pool/${name}_${version}_${architecture}.deb`;
        this.files.set(`${base}/${file}`, file);
        return [
          ...[
            `Package: ${name}`,
            `Version: ${version}`,
            `Architecture: ${architecture}`,
            ...fields,
          ],
          ...[`Filename: ./${file}`, `Size: ${file.length}`, `SHA256: ${sha256(file)}`, "\n"],
        ].join("\n");
      }).join("");
    const lists = place === undefined
      ? [["Packages", architectures.map(entries).join("")]]
      : architectures.map((one) => [`${place[1]}/binary-${one}/Packages`, entries(one)]);
    const lines = lists.flatMap(([name, text = ""]) => {
      const packed = gzipSync(text);
      // Like Debian, it lists a file that it does not have.
      this.files.set(`${directory}/${name}.gz`, packed);
      return [
        ` ${sha256(text)} ${text.length} ${name}`,
        ` ${sha256(packed)} ${packed.length} ${name}.gz`,
      ];
    });
    const head = [...(place ? [`Suite: ${place[0]}`] : []), "Date: Thu, 01 Jan 2026 00:00:00 UTC"];
    if (place?.[0].endsWith("-security")) head.push("Valid-Until: Thu, 08 Jan 2026 00:00:00 UTC");
    const release = [...head, "SHA256:", ...lines, ""].join("\n");
    this.files.set(`${directory}/InRelease`, this.#signer.sign(release));
  }

  #addRepositories(): void {
    const kubernetes: Package[] = [
      ...["kubelet", "kubeadm", "kubectl"].flatMap((name): Package[] =>
        ["1.36.7-1.1", "1.36.8-1.1"].map((version) => [name, version, "Depends: cri-tools"])
      ),
      ["cri-tools", "1.36.0-1.1"],
      ["kubernetes-cni", "1.9.1-1.1"],
      ["kubernetes-cni", "1.10.0-1.1"],
    ];
    const containerd = ["2.3.6-1", "2.3.6-10", "2.3.6-2", "2.4.1-1"]
      .map((version): Package => ["containerd.io", version]);
    this.addSuite(`${kubernetesPath}/deb`, undefined, kubernetes);
    this.addSuite("/docker/debian", ["bookworm", "stable"], containerd);
    const { programs, kubernetes: tools } = distributionPackages.apt;
    this.addSuite("/debian", ["bookworm", "main"], [
      ...[...programs, ...tools, "haproxy", "nftables", "nginx", "emacs"]
        .map((name): Package => [name, "1.0-1", "Depends: libc6 (>= 2.36), awk"]),
      ["libc6", "2.36-9"],
      ["mawk", "1.3.4-1", "Provides: awk"],
    ]);
    this.addSuite("/security", ["bookworm-security", "main"], [["libc6", "2.36-9+deb12u1"]]);
    this.#addRpms(`${kubernetesPath}/rpm`, kubernetes, ["x86_64", "aarch64"]);
    for (const name of ["x86_64", "aarch64"]) {
      this.#addRpms(`/docker/rhel/9/${name}/stable`, containerd, [name]);
    }
    const keys = [
      `${kubernetesPath}/deb/Release.key`,
      `${kubernetesPath}/rpm/repodata/repomd.xml.key`,
    ];
    for (const path of [...keys, "/docker/debian/gpg", "/docker/rhel/gpg"]) {
      this.files.set(path, this.#signer.key);
    }
    this.files.set(`${kubernetesPath}/rpm/repodata/repomd.xml.asc`, "signature");
  }

  #addRpms(base: string, packages: readonly Package[], machines: readonly string[]): void {
    const located = (file: string, content: Content, algorithm: string): string => {
      this.files.set(`${base}/${file}`, content);
      const checksum = createHash(algorithm).update(content).digest("hex");
      return `<checksum type="${algorithm}">${checksum}</checksum><location href="${file}"/>`;
    };
    const entries = machines.flatMap((machine) =>
      packages.map(([name, version]) => {
        const file = `${machine}/${name}-${version}.rpm`;
        return `<package type="rpm"><name>${name}</name><arch>${machine}</arch>
          <version epoch="0" ver="${version.replace("-", '" rel="')}"/>
          ${located(file, file, "sha512")}</package>`;
      })
    );
    const lists = Object.entries({ primary: entries.join("\n"), filelists: base }).map((
      [type, text],
    ) =>
      `<data type="${type}">${located(`repodata/${type}.xml.gz`, gzipSync(text), "sha256")}</data>`
    );
    this.files.set(`${base}/repodata/repomd.xml`, `<repomd>${lists.join("\n")}</repomd>`);
  }
}
