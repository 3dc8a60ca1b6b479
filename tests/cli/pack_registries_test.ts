import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { sha256 } from "../../src/assets/digest.ts";
import { fullImageName } from "../../src/definition/image_name.ts";
import { presetEntries, presetNames } from "../../src/definition/presets/presets.ts";
import { HttpFailure } from "../../src/ports.ts";
import { runInProcess } from "../support/fakes/cli_context.ts";
import { Packing, smallPack } from "../support/fakes/packing.ts";
import { Hub, hubLogin } from "../support/servers/hub.ts";

/** `pack` against a registry with the rules of Docker Hub, under its real names. */

/** Those of most official images, in github.com/docker-library/official-images. */
const platforms = ["amd64", "arm", "arm64", "386", "mips64le", "ppc64le", "riscv64", "s390x"];
const official = Array.from({ length: 10 }, (_, index) => `docker.io/library/app${index}:1`);
const login = `${hubLogin.user}:${hubLogin.password}`;

class HubPacking extends Packing {
  readonly hub = new Hub({
    files: (path, headers) =>
      this.sources.respond(new Request(`https://files${path}`, { headers })),
    origins: () => ({ tokens: "https://auth.docker.io", storage: "https://storage.example" }),
  });

  constructor(images: readonly string[], architectures: readonly string[] = platforms) {
    super();
    for (const image of images) this.sources.addImage(fullImageName(image), architectures);
    const manifest = [{ apiVersion: "v1", kind: "Namespace", metadata: { name: "a" } }];
    this.definition["addons"] = [{ name: "a", manifest, images }];
    const hosts = ["registry-1.docker.io", "auth.docker.io", "storage.example"];
    this.intercept = (request) => {
      const { host } = new URL(request.url);
      if (host === "docker.io") return new Response("<html>");
      return hosts.includes(host) ? this.hub.respond(request) : undefined;
    };
  }

  writeLogin(text: string, mode = 0o600): void {
    this.files.files.set(`${Deno.cwd()}/hub.login`, { bytes: Buffer.from(text), mode });
  }

  /** The hosts that have got a password. */
  hostsWithLogin(): string[] {
    const logins = this.requests.filter(({ headers }) =>
      /^Basic/.test(headers["authorization"] ?? "")
    );
    return [...new Set(logins.map(({ url }) => new URL(url).host))].sort();
  }

  async succeed(options: readonly string[] = smallPack): Promise<Map<string, Buffer>> {
    const { code, stderr } = await this.run(options);
    assert.equal(code, 0, stderr);
    return await this.unpack();
  }
}

Deno.test("the presets and ten official images cost one pull for each architecture", async () => {
  const presets = presetEntries(presetNames, ["10.0.1.0/24"]).flatMap(({ images = [] }) => images);
  const images = [...presets, ...official].filter((one) => /^docker\.io/.test(one));
  assert.ok(images.length >= 13);
  const one = new HubPacking(images);
  await one.succeed();
  assert.equal(one.hub.pulls.anonymous, images.length);
  const both = new HubPacking(images);
  await both.succeed(["--system=debian-12"]);
  assert.equal(both.hub.pulls.anonymous, 2 * images.length);
});

Deno.test("a pack that met the limit finishes at the next attempt", async () => {
  // With one platform, the tag itself leads to a manifest that counts.
  for (const architectures of [platforms, ["amd64"]]) {
    const packing = new HubPacking(official, architectures);
    packing.hub.limits.anonymous = 6;
    const { code, stderr } = await packing.run();
    assert.equal(code, 5);
    assert.match(stderr, /HTTP status 429: the limit of 6 pulls in 6 hours is used up\n/);
    assert.match(stderr, /hint: try again in 6 hours/);
    assert.match(stderr, /hint: .* add: --login docker\.io=FILE\n/);
    assert.doesNotMatch(stderr, /trying again/);
    packing.hub.startPeriod();
    assert.ok((await packing.succeed()).has("v2/docker.io/library/app9/manifests/1"));
    assert.equal(packing.hub.pulls.anonymous, 4);
  }
});

Deno.test("pack does not trust a manifest that it has kept, nor an old tag", async () => {
  const packing = new HubPacking(official.slice(0, 3));
  packing.hub.limits.anonymous = 2;
  assert.equal((await packing.run()).code, 5);
  const kept = [...packing.files.files.keys()]
    .filter((path) => /\.parts\/sha256-/.test(path) && /"layers"/.test(packing.files.text(path)));
  for (const path of kept) packing.files.edit(path, '{"manifests":[]}');
  const moved = packing.sources.addImage(official[0] ?? "", ["amd64", "arm64"]);
  packing.hub.limits.anonymous = 100;
  const files = await packing.succeed();
  assert.equal(`sha256:${sha256(files.get("v2/docker.io/library/app0/manifests/1") ?? "")}`, moved);
  for (const [path, content] of files) {
    if (/manifests\/sha256:/.test(path)) assert.ok(path.endsWith(sha256(content)), path);
  }
});

Deno.test("pack waits if a server asks for a short pause", async () => {
  const packing = new Packing();
  const answers = [new Response(null, { status: 429, headers: { "retry-after": "45" } })];
  packing.intercept = () => answers.pop();
  const { code, stderr } = await packing.run();
  assert.equal(code, 0, stderr);
  assert.match(stderr, /too many requests; trying again in 45 s/);
});

Deno.test("a pack has an image where containerd asks for it, however it is written", async () => {
  const packing = new HubPacking([
    "docker.io/traefik:v3.7.13",
    "docker.io/library/traefik:v3.7.13",
    "index.docker.io/rancher/shell:v1",
  ]);
  const files = await packing.succeed();
  assert.deepEqual([...files.keys()].filter((path) => /docker\.io\/.*\/manifests\/v/.test(path)), [
    "v2/docker.io/library/traefik/manifests/v3.7.13",
    "v2/docker.io/rancher/shell/manifests/v1",
  ]);
  assert.equal(packing.hub.pulls.anonymous, 2);
});

Deno.test("images lists the names for which containerd asks a mirror", async () => {
  const packing = new HubPacking(["docker.io/traefik:v3", "index.docker.io/rancher/shell:v1"]);
  const { images } = packing.definition["mirrors"] as { images: Record<string, string> };
  const copies = async (url: string): Promise<string[]> => {
    images["docker.io"] = url;
    const { stdout } = await runInProcess(["images", "--format=crane"], packing.environment());
    assert.match(stdout, /^registry\.k8s\.io\/pause:/m);
    return stdout.split("\n").filter((line) => line.includes("docker.io"));
  };
  assert.deepEqual(await copies("https://hub.site.example"), [
    "docker.io/library/traefik:v3 hub.site.example/library/traefik:v3",
    "docker.io/rancher/shell:v1 hub.site.example/rancher/shell:v1",
  ]);
  assert.deepEqual(await copies("https://registry-1.docker.io"), []);
});

Deno.test("pack --login opens a private image, and only Docker Hub gets the password", async () => {
  const packing = new HubPacking(["docker.io/site/shop:1"]);
  packing.hub.privateRepositories.add("site/shop");
  assert.match(
    (await packing.run()).stderr,
    /hint: if the image is private, .* --login docker\.io=/,
  );
  packing.writeLogin(`${login}\n`);
  await packing.succeed([...smallPack, "--login=docker.io=hub.login"]);
  assert.deepEqual(packing.hub.pulls, { anonymous: 0, member: 1 });
  assert.deepEqual(packing.hostsWithLogin(), ["auth.docker.io"]);
  assert.doesNotMatch(packing.files.text("site.tar"), /lab-site-login|hub\.login/);
});

Deno.test("pack takes the login for Docker Hub from the definition, and renews its token", async () => {
  const packing = new HubPacking(official.slice(0, 1));
  const { images } = packing.definition["mirrors"] as { images: Record<string, object> };
  images["docker.io"] = { credentialsFile: "hub.login" };
  packing.writeLogin(login);
  const answer = packing.intercept;
  packing.intercept = (request) => {
    if (request.url.endsWith(".deb")) packing.hub.expireTokens();
    return answer(request);
  };
  await packing.succeed();
  assert.deepEqual(packing.hub.pulls, { anonymous: 0, member: 1 });
  assert.ok(packing.requests.filter(({ url }) => url.includes("auth.docker.io")).length > 1);
  assert.deepEqual(packing.requests.filter(({ url }) => /docker\.io.*\?ns=/.test(url)), []);
});

Deno.test("pack names a wrong login, tries it once, and never prints it", async () => {
  const packing = new HubPacking(official.slice(0, 1));
  packing.writeLogin("lab:mistyped");
  const open = await packing.run([...smallPack, "--login=docker.io=hub.login"]);
  assert.deepEqual([open.code, packing.hub.failedLogins], [0, 1]);
  assert.match(open.stderr, /refuses the login in .*, so hakube gets only what is public/);
  packing.hub.privateRepositories.add(
    fullImageName(official[0] ?? "").replace(/^docker.io.|:.*/g, ""),
  );
  const { code, stderr } = await packing.run([
    ...smallPack,
    "--force",
    "--login=docker.io=hub.login",
  ]);
  assert.deepEqual([code, packing.hub.failedLogins], [5, 2]);
  assert.match(
    stderr,
    /no token from auth\.docker\.io: HTTP status 401: the login in .* is refused/,
  );
  assert.doesNotMatch(stderr, /mistyped/);
});

Deno.test("pack refuses a --login that it cannot use, before it asks any server", async () => {
  const packing = new HubPacking(official.slice(0, 1));
  packing.writeLogin(login, 0o644);
  const problems = {
    "docker.io=lab:secret": /needs REGISTRY=FILE/,
    "lab:secret": /needs REGISTRY=FILE/,
    "quay.io=hub.login": /no image comes from\n.*the images come from: docker\.io, /,
    "ghcr.io=hub.login": /its images come from "https:\/\/mirror\.example"/,
    "docker.io=none": /--login: .* does not exist/,
    "index.docker.io=hub.login": /can be read or changed by other users/,
  };
  for (const [value, problem] of Object.entries(problems)) {
    const { code, stderr } = await packing.run([...smallPack, "--login", value]);
    assert.deepEqual([code, packing.requests], [2, []], stderr);
    assert.match(stderr, problem);
    assert.doesNotMatch(stderr, /secret/);
  }
});

Deno.test("pack leaves out a signature that it cannot download, and says so", async () => {
  const lost = `sha256:${sha256("lost")}`;
  const limited = { status: 429, headers: { "retry-after": "3600" } };
  for (const answer of [undefined, limited, { status: 503 }]) {
    const packing = new Packing();
    const image = "registry.k8s.io/kube-proxy:v1.36.8";
    const tag = `${packing.sources.addImage(image, ["amd64", "arm64"]).replace(":", "-")}.sig`;
    packing.sources.addImage(`registry.k8s.io/kube-proxy:${tag}`, ["x"], { x: { digest: lost } });
    packing.intercept = ({ url }) =>
      answer && url.includes(tag) ? new Response(null, answer) : undefined;
    const { code, stderr } = await packing.run();
    assert.equal(code, 0, stderr);
    assert.match(stderr, /warning: the pack may lack a signature of \S+kube-proxy:v1.36.8: HTTP/);
    assert.deepEqual([...(await packing.unpack()).keys()].filter((one) => /\.sig$/.test(one)), []);
  }
});

Deno.test("a pack has an entry of an index that names no platform, as containerd wants", async () => {
  const packing = new HubPacking(official.slice(0, 1), ["amd64", "arm64", "s390x"]);
  const path = "/v2/library/app0/manifests/1";
  const index = JSON.parse(String(packing.sources.files.get(path)));
  delete index.manifests[0].platform;
  delete index.manifests[2].platform;
  packing.sources.files.set(path, JSON.stringify(index));
  const files = await packing.succeed();
  assert.deepEqual(
    index.manifests.map(({ digest }: { digest: string }) =>
      files.has(`v2/docker.io/library/app0/manifests/${digest}`)
    ),
    [true, false, true],
  );
});

Deno.test("pack speaks plain HTTP only to a registry on this computer", async () => {
  for (const [registry, code] of [["localhost:5000", 0], ["site.example:5000", 5]] as const) {
    const packing = new HubPacking([`${registry}/app:1`]);
    packing.intercept = ({ url }) => {
      if (url.startsWith(`https://${registry}`)) throw new HttpFailure("received corrupt message");
      return undefined;
    };
    assert.equal((await packing.run()).code, code);
    assert.equal(packing.requests.some(({ url }) => url.startsWith("http:")), code === 0);
  }
});
