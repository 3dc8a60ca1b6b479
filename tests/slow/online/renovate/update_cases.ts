import { stringify } from "yaml";
import { checksumOf } from "./version_server.ts";

export interface UpdateCase {
  readonly path: string;
  readonly content: string;
  /** The content in each pull request that changes the file, by the title. */
  readonly updates: Readonly<Record<string, string>>;
}

export const titles = {
  patch: "Update Kubernetes to v1.35.4",
  minor: "Update Kubernetes to v1.36.8",
  laterMinor: "Update Kubernetes to v1.37.3",
  shop: "Update chart shop to v1.10.0",
  certs: "Update chart certs to v1.5.0",
  queue: "Update chart queue to v1.6.0",
  wiki: "Update chart wiki to v1.7.0",
} as const;

const masters = ["10.20.0.10"];

/** All charts have the same version, so that an edit can hit the wrong one. */
const old = { kubernetes: "1.35.1", shop: "1.4.0", certs: "v1.4.0", queue: "1.4.0", wiki: "1.4.0" };

/** The files of a repository, and what Renovate must do with each. @param host of the version server */
export function updateCases(host: string): UpdateCase[] {
  const repository = `http://${host}/charts`;
  return [
    ...wholeDefinitions(host),
    ...permutations(["repository", "name", "version", "sha256"]).map((keys) =>
      keyOrder(repository, keys)
    ),
    ...kubernetesCases(),
    ...chartCases(repository),
  ];
}

function wholeDefinitions(host: string): UpdateCase[] {
  const files = {
    "cluster.yaml": yaml,
    "a/cluster.yml": yaml,
    "b/cluster.json": json,
    "c/cluster.jsonc": json,
  };
  return Object.entries(files).map(([path, write]) => ({
    path,
    content: write(host, old),
    updates: {
      [titles.patch]: write(host, { ...old, kubernetes: "1.35.4" }),
      [titles.minor]: write(host, { ...old, kubernetes: "1.36.8" }),
      [titles.shop]: write(host, { ...old, shop: "1.10.0" }),
      [titles.certs]: write(host, { ...old, certs: "v1.5.0" }),
      [titles.queue]: write(host, { ...old, queue: "1.6.0" }),
      [titles.wiki]: write(host, { ...old, wiki: "1.7.0" }),
    },
  }));
}

/** The entries that both formats have, each on one line. */
function flowEntries(host: string, versions: typeof old): string[] {
  const repository = `http://${host}/charts`;
  const sha256 = checksumOf("shop", old.shop);
  return Object.entries({
    blog: pinned(repository, "blog", "1.4.0"),
    local: "./charts/shop-1.4.0.tgz",
    download: { url: `${repository}/shop-1.4.0.tgz`, sha256 },
    shop: pinned(repository, "shop", versions.shop),
    certs: pinned(`${repository}/`, "certs", versions.certs),
    wiki: { ...pinned(repository, "wiki", old.wiki), version: versions.wiki },
    queue: { ...pinned(`oci://${host}/team/charts`, "queue", old.queue), version: versions.queue },
    slash: { ...pinned(`oci://${host}/team/charts/`, "queue", old.queue), version: versions.queue },
  }).map(([name, chart]) => JSON.stringify({ name, chart }));
}

function pinned(repository: string, name: string, version: string): Record<string, string> {
  return { repository, name, version, sha256: checksumOf(name, version) };
}

function yaml(host: string, versions: typeof old): string {
  return `# We started with 1.35.1 and shop 1.4.0.
masters: [10.20.0.10]
kubernetesVersion:   ${versions.kubernetes} # Ask before you change this.

addons:
  - ${flowEntries(host, versions).join("\n  - ")}
  - name: outlet
    # We need at least 1.4.0.
    chart:
      repository: http://${host}/charts
      name: shop
      version: '${versions.shop}' # Read the release notes.
      sha256: ${checksumOf("shop", versions.shop)}
    images: [registry.example/shop:1.4.0]
    values:
      kubernetesVersion: 1.35.1
      chart: { repository: "http://${host}/charts", name: shop, version: 1.4.0 }
`;
}

function json(host: string, versions: typeof old): string {
  return `// We started with 1.35.1 and shop 1.4.0.
{
  "masters": ["10.20.0.10"],
  "kubernetesVersion": "${versions.kubernetes}", /* Ask before you change this. */
  "addons": [
    ${flowEntries(host, versions).join(",\n    ")},
  ],
}
`;
}

function permutations(keys: readonly string[]): string[][] {
  if (keys.length === 0) return [[]];
  return keys.flatMap((key, index) =>
    permutations(keys.toSpliced(index, 1)).map((rest) => [key, ...rest])
  );
}

function keyOrder(repository: string, keys: readonly string[]): UpdateCase {
  const blog = pinned(repository, "blog", "1.4.0");
  const write = (shop: Record<string, string>) =>
    stringify({
      masters,
      addons: [blog, shop, shop, blog].map((chart, index) => ({
        name: `app${index}`,
        chart: Object.fromEntries(keys.map((key) => [key, chart[key]])),
      })),
    });
  const before = pinned(repository, "shop", old.shop);
  const keepsChecksum = keys.find((key) => key !== "repository") === "sha256";
  const after = keepsChecksum
    ? { ...before, version: "1.10.0" }
    : pinned(repository, "shop", "1.10.0");
  return {
    path: `${keys.join("-")}/cluster.yaml`,
    content: write(before),
    updates: { [titles.shop]: write(after) },
  };
}

function kubernetesCases(): UpdateCase[] {
  const write = (kubernetesVersion?: string) => stringify({ masters, kubernetesVersion });
  const kubeadm = stringify({ kind: "ClusterConfiguration", kubernetesVersion: old.kubernetes });
  return [
    {
      path: "one-minor-later/cluster.yaml",
      content: write("1.36.8"),
      updates: { [titles.laterMinor]: write("1.37.3") },
    },
    { path: "newest/cluster.yaml", content: write("1.37.3"), updates: {} },
    { path: "default-version/cluster.yaml", content: write(), updates: {} },
    { path: "kubeadm/cluster.yaml", content: kubeadm, updates: {} },
  ];
}

function chartCases(repository: string): UpdateCase[] {
  const write = (chart: object) => stringify({ masters, addons: [{ name: "shop", chart }] });
  const shop = { repository, name: "shop", version: old.shop };
  return [
    {
      path: "no-checksum/cluster.yaml",
      content: write(shop),
      updates: { [titles.shop]: write({ ...shop, version: "1.10.0" }) },
    },
    { path: "merge-key/cluster.yaml", content: write({ "<<": shop }), updates: {} },
    {
      path: "version-in-comment/cluster.yaml",
      content: write(pinned(repository, "shop", old.shop)).replace(old.shop, "$& # $&"),
      updates: { [titles.shop]: "update-failure" },
    },
    {
      path: "assets/scripts/cluster/addons/site/chart/Chart.yaml",
      content: stringify({
        apiVersion: "v2",
        name: "site",
        version: "1.0.0",
        dependencies: [shop],
      }),
      updates: {},
    },
  ];
}
