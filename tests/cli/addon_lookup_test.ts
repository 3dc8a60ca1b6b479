import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { parse } from "yaml";
import { sha256 } from "../../src/assets/digest.ts";
import { chartSources } from "../support/fakes/chart_sources.ts";
import { runInProcess } from "../support/fakes/cli_context.ts";
import { smallPack } from "../support/fakes/packing.ts";
import { documentIn } from "../support/json_documents.ts";
import { secretFile } from "../support/in_process/provocation.ts";

/** The `addons` commands that ask servers. */

const start = "masters: [10.0.0.1, 10.0.0.2, 10.0.0.3] # three\nworkers: [10.0.0.4]\n";
const [repository, registry] = ["https://charts.example/charts", "oci://registry.example/team"];

async function site(addons = "") {
  const http = await chartSources("v1.9.0", "v1.10.0", "v2.0.0-rc.1");
  const { files, sums } = http;
  await files.makeDirectory("/site", 0o755);
  files.edit("/site/cluster.yaml", start + addons);
  const environment = { HOME: "/home/me", HAKUBE_FILE: "/site/cluster.yaml" };
  return {
    http,
    sums,
    run: (line: string) => runInProcess(line.split(" "), { files, http, environment }),
    text: async () => new TextDecoder().decode(await files.read("/site/cluster.yaml")),
  };
}

Deno.test("addons add takes a chart in each form in which projects publish it", async () => {
  const forms = [
    [`shop --chart ${repository}/`, repository, "v1.10.0"],
    [`shop --chart ${repository}/index.yaml --version 1.9.0`, repository, "v1.9.0"],
    [`other --version=v2.0.0-rc.1 --chart ${repository}/shop`, repository, "v2.0.0-rc.1"],
    [`other --chart ${registry}/shop`, registry, "v1.10.0"],
    [`other --chart ${registry}/shop:v1.9.0`, registry, "v1.9.0"],
  ] as const;
  for (const [words, repository, version] of forms) {
    const { run, text, sums } = await site();
    const { code, stderr } = await run(`addons add ${words}`);
    assert.equal(code, 0, stderr);
    assert.ok((await text()).startsWith(start));
    // Renovate needs this order.
    assert.deepEqual(
      Object.entries(parse(await text()).addons[0].chart),
      Object.entries({ repository, name: "shop", version, sha256: sums[version] }),
    );
  }
});

Deno.test("addons add leaves the file alone if it finds nothing, or a range", async () => {
  const { run, text, http } = await site();
  http.files.edit("/site/plain.yaml", "a: b");
  http.files.edit("/site/other.yaml", "sops: { mac: a }");
  const mistakes = [
    ["--manifest /site/plain.yaml", /is not a Kubernetes object/],
    [`--chart ${repository} --values /site/other.yaml`, /SOPS/],
    [`--chart ${repository} --version latest`, /is not an exact version/],
    [`--chart ${registry}/shop --version ^1.9.0`, /is not an exact version/],
    [`--chart ${registry}/shop --version 1.9.0`, /write "v1.9.0"/],
    [`--chart ${repository}/shops`, /did you mean "shop"/],
    ["--chart jetstack/cert-manager", /helm repo add/],
    ["--manifest https://charts.example/page/index.yaml", /is not a manifest/],
    ["--manifest https://charts.example/a.yaml?private_token=MARKER", /secret in its query/],
    ["--chart https://me:MARKER@charts.example", /credentialsFile/],
  ] as const;
  for (const [words, expected] of mistakes) {
    const { code, stderr } = await run(`addons add shop ${words}`);
    assert.match(stderr, expected);
    assert.ok(code > 1 && !stderr.includes("MARKER"), stderr);
    assert.equal(await text(), start);
  }
});

Deno.test("the hint for a chart in the form of other tools works when it is pasted", async () => {
  const wrong = await site(
    `addons: [{ name: a, chart: shop, repo: "${repository}", version: v1.9.0 }]`,
  );
  const [, key, command = ""] =
    /instead, write (.*), and run: hakube (.*)/.exec((await wrong.run("validate")).stderr) ?? [];
  const pasted = await site(`addons: [{ name: a, ${key} }]`);
  assert.match((await pasted.run("validate")).stderr, /run: hakube addons pin/);
  assert.deepEqual(documentIn((await pasted.run(`${command} --json`)).stdout)["pinned"], [{
    name: "a",
    sha256: pasted.sums["v1.9.0"],
  }]);
  assert.equal((await pasted.run("validate")).code, 0);

  const address = await site(`addons: [{ name: a, namespace: b, chart: "${registry}/shop" }]`);
  const [, add = ""] = /and run: hakube (.*)/.exec((await address.run("validate")).stderr) ?? [];
  assert.match(add, /--namespace b$/);
  assert.equal((await (await site()).run(add)).code, 0);
});

Deno.test("addons outdated reads all pages of tags, and goes on after a server that fails", async () => {
  const chart = (repository: string) =>
    `{ repository: "${repository}", name: shop, version: v1.9.0 }`;
  const { run, http, text } = await site(`addons:
  - { name: a, chart: ${chart(repository)} }
  - { name: b, chart: ${chart("https://charts.example/gone")} }
  - { name: c, chart: ${chart(registry)} }\n`);
  const headers = { link: '<https://other.example/list?last=a>; rel="next"' };
  http.intercept = ({ url }) =>
    url.endsWith("/list") ? Response.json({ tags: ["3.0.0_b"] }, { headers }) : undefined;
  const [before, result] = [await text(), await run("addons outdated --json")];
  const charts = documentIn(result.stdout)["charts"] as { newer?: string[] }[];
  assert.deepEqual([result.code, ...charts.map(({ newer }) => newer)], [5, ["v1.10.0"], undefined, [
    "3.0.0+b",
    "v1.10.0",
  ]]);
  assert.ok(http.requests.every(({ url }) => !url.includes("other.example")));
  assert.deepEqual([(await run("addons pin")).code, await text()], [5, before]);
});

Deno.test("addons images writes the images of manifests, and says what it cannot know", async () => {
  const pod = `apiVersion: v1
kind: Pod
metadata: { name: a }
spec:
  initContainers: [{ image: busybox }]
  containers: [{ image: "quay.io/a/b:2", args: ["--solver-image=quay.io/a/solver:2"] }]`;
  const entry = (images: string) =>
    `addons:
  - name: a
    manifest: { url: "https://files.example/a.yaml", sha256: ${sha256(pod)} }
    images:
      - quay.io/a/extra:1 # for backups
${images}  # the end
`;
  const { run, http, text } = await site(entry("      - quay.io/a/b:1\n"));
  http.sources.files.set("/a.yaml", pod);
  const { addons } = documentIn((await run("addons images --json")).stdout);
  assert.match(
    JSON.stringify(addons),
    /not added.*quay.io\/a\/solver:2.*kept.*quay.io\/a\/extra:1/,
  );
  assert.equal(
    await text(),
    start + entry("      - quay.io/a/b:2\n      - docker.io/library/busybox:latest\n"),
  );
});

Deno.test("a pack has charts by name, and files whose URLs differ only in their query", async () => {
  const packing = await chartSources("1.0.0", "2.0.0");
  const chart = (repository: string, version: string) => ({
    repository,
    name: "shop",
    version,
    sha256: packing.sums[version],
  });
  const file = (query: string) => ({
    url: `https://files.example/a%2Fb?${query}`,
    sha256: sha256(`?${query}`),
  });
  packing.intercept = ({ url }) =>
    /files\.example|helm-v/.test(url) ? new Response(new URL(url).search || "helm") : undefined;
  const mirrors = packing.definition["mirrors"] as { images: object };
  Object.assign(mirrors, {
    helmReleases: { url: "https://mirror.example", sha256: sha256("helm") },
  });
  Object.assign(mirrors.images, { "registry.example": "https://mirror.example" });
  const addons = packing.definition["addons"] = [
    { name: "a", chart: chart(repository, "1.0.0") },
    { name: "b", chart: chart(registry, "2.0.0") },
    { name: "c", manifest: file("ref=1") },
    { name: "d", manifest: file("ref=2") },
  ];
  const { code, stderr } = await packing.run();
  assert.equal(code, 0, stderr);
  assert.ok(
    packing.requests.some(({ url }) =>
      url === "https://mirror.example/v2/team/shop/manifests/2.0.0?ns=registry.example"
    ),
  );
  const parts = await packing.unpack();
  const { manifests } = parse(String(parts.get("mirrors.yaml"))).mirrors;
  for (const { name, chart, manifest } of addons) {
    assert.equal(
      sha256(parts.get(manifests[name].replace("PACK_URL/", "")) ?? ""),
      (chart ?? manifest).sha256,
    );
  }
  packing.requests.length = 0;
  await packing.run([...smallPack, "--public", "--force"]);
  assert.deepEqual([0, 2].map((index) => packing.requests[index]?.url), [
    `${repository}/index.yaml`,
    "https://registry.example/v2/team/shop/manifests/2.0.0",
  ]);
  const listed = await runInProcess(["images", "--format=aria2"], packing.environment());
  assert.match(listed.stderr, /helm pull oci:\/\/registry.example\/team\/shop --version 2.0.0/);
});

Deno.test("addons add keeps an edit that was made during its download", async () => {
  const { run, http, text } = await site();
  http.intercept = () => void http.files.edit("/site/cluster.yaml", `${start}# new`);
  assert.match(
    (await run(`addons add shop --chart ${repository}`)).stderr,
    /has changed in the meantime/,
  );
  assert.equal(await text(), `${start}# new`);
});

Deno.test("a definition cannot send a login from outside its directory without a question", async () => {
  const chart =
    `{ repository: "${repository}", name: shop, version: v1.9.0, credentialsFile: ~/login }`;
  const { run, http } = await site(`addons: [{ name: a, chart: ${chart} }]`);
  secretFile(http.files, "/home/me/login", "me:password");
  for (const command of ["pin", "outdated"]) {
    assert.match((await run(`addons ${command}`)).stderr, /add --allow-outside-files/);
  }
  assert.deepEqual(http.requests, []);
  assert.equal((await run("addons pin --allow-outside-files")).code, 0);
});

Deno.test("addons pin takes a new version, but a replaced file only by name, and if it is listed", async () => {
  const { run, http, text, sums } = await site();
  for (const name of ["kept", "updated"]) {
    await run(`addons add ${name} --chart ${repository}/shop --version v1.9.0`);
  }
  await run("render");
  http.files.edit("/site/cluster.yaml", (await text()).replace(/(updated[^]*)v1\.9/, "$1v1.10"));
  const { files } = http.sources;
  files.set("/charts/files/v1.9.0.tgz", files.get("/charts/files/v1.10.0.tgz") ?? "");
  const edited = await text();
  const unlisted = await run("addons pin kept");
  assert.match(unlisted.stderr, /the repository lists the checksum \w+ for kept, but its archive/);
  const index = new TextDecoder().decode(Buffer.from(files.get("/charts/index.yaml") ?? ""));
  files.set("/charts/index.yaml", index.replace(sums["v1.9.0"] ?? "", sums["v1.10.0"] ?? ""));
  const unnamed = await run("addons pin --quiet");
  assert.match(unnamed.stderr, /^error: kept has another checksum[^]*addons pin .*kept\n/);
  assert.deepEqual([unlisted.code, unnamed.code, await text()], [7, 7, edited]);
  assert.equal((await run("addons pin kept")).code, 0);
  assert.match((await run("addons pin")).stderr, /^updated: changed sha256/);
});
