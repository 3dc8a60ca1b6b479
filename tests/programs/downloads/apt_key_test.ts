// needs: node namespaces, apt-get, curl, gpg
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { outputOf } from "../../support/run_program.ts";
import { ScriptedNode } from "../../support/node/scripted_node.ts";

/** A mirror with an empty package repository, and two signing keys. Only the fingerprint of `pinned` is known. */
class Mirror implements AsyncDisposable {
  readonly #server: Deno.HttpServer<Deno.NetAddr>;
  readonly #files = new Map<string, string>([["/Packages", ""]]);

  private constructor(readonly gpgHome: string) {
    const options = { hostname: "127.0.0.1", port: 0, onListen: () => {} };
    this.#server = Deno.serve(options, (request) => {
      const text = this.#files.get(new URL(request.url).pathname);
      return new Response(text ?? null, { status: text === undefined ? 404 : 200 });
    });
  }

  static async make(): Promise<Mirror> {
    const mirror = new Mirror(await Deno.makeTempDir({ prefix: "hakube-gpg-" }));
    for (const name of ["pinned", "smuggled"]) {
      await mirror.gpg(
        "--passphrase",
        "",
        "--quick-generate-key",
        name,
        "ed25519",
        "sign",
        "never",
      );
    }
    return mirror;
  }

  get url(): string {
    return `http://127.0.0.1:${this.#server.addr.port}`;
  }

  gpg(...args: readonly string[]): Promise<string> {
    return outputOf(["gpg", "--homedir", this.gpgHome, "--batch", "--quiet", ...args]);
  }

  async fingerprint(name: string): Promise<string> {
    const [, fingerprint] = /^fpr:+([0-9A-F]+):/m.exec(
      await this.gpg("--with-colons", "--list-keys", name),
    ) ?? [];
    assert.ok(fingerprint);
    return fingerprint;
  }

  /** Serves the pinned key, followed by the other one in a block that gpg ignores and that apt reads. */
  async serveKeys(): Promise<void> {
    const pinned = await this.gpg("--armor", "--export", "pinned");
    const smuggled = await this.gpg("--armor", "--export", "smuggled");
    const notice = smuggled.replaceAll("PGP PUBLIC KEY BLOCK", "MIRROR NOTICE");
    this.#files.set("/Release.key", `${pinned}${notice}`);
  }

  /** Serves the repository with a signature of this key. */
  async serveRepository(signer: string): Promise<void> {
    const sha256 = createHash("sha256").update("").digest("hex");
    const release = `${this.gpgHome}/Release`;
    const date = new Date().toUTCString();
    await Deno.writeTextFile(release, `Date: ${date}\nSHA256:\n ${sha256} 0 Packages\n`);
    this.#files.set(
      "/InRelease",
      await this.gpg("--local-user", signer, "--clearsign", "--output=-", release),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#server.shutdown();
    await outputOf(["gpgconf", "--homedir", this.gpgHome, "--kill", "gpg-agent"]);
    await Deno.remove(this.gpgHome, { recursive: true });
  }
}

/** Reads the cluster's repositories for the first time. */
const updateFromScratch = "rm -rf /var/lib/apt; bash /run/script.sh cluster_apt update";

/** A node whose apt uses none of this machine's files. */
async function nodeWithApt(): Promise<ScriptedNode> {
  const node = await ScriptedNode.make();
  const settings = 'APT::Sandbox::User "root"; Dir::Cache "/run/apt";';
  await node.write("/etc/apt/apt.conf.d/test", settings);
  await node.write("/var/lib/dpkg/status", "");
  return node;
}

Deno.test("apt trusts only the pinned key, even if the mirror's key file hides another one", async () => {
  await using mirror = await Mirror.make();
  await using node = await nodeWithApt();
  await mirror.serveKeys();
  const fingerprint = await mirror.fingerprint("pinned");
  const repository = ["test", mirror.url, "/", "", `${mirror.url}/Release.key`, fingerprint];
  const added = await node.call("add_repository", ...repository);
  assert.equal(added.code, 0, added.stderr);

  await mirror.serveRepository("pinned");
  const trusted = await node.node.shell(updateFromScratch);
  assert.equal(trusted.code, 0, trusted.stderr);
  await mirror.serveRepository("smuggled");
  const refused = await node.node.shell(updateFromScratch);
  assert.equal(refused.code, 100, refused.stdout);
  assert.match(refused.stderr, /is not signed/);
});

Deno.test("the cluster's repositories and those of the machine do not affect each other", async () => {
  await using mirror = await Mirror.make();
  await using node = await nodeWithApt();
  await mirror.serveKeys();
  await mirror.serveRepository("pinned");
  // As the installation pages of Docker and Kubernetes describe it. apt accepts one key file per repository.
  await node.write(
    "/etc/apt/sources.list.d/own.list",
    `deb [signed-by=/etc/own.asc] ${mirror.url} /\n`,
  );
  const fingerprint = await mirror.fingerprint("pinned");
  const keyUrl = `${mirror.url}/Release.key`;
  await node.call("add_repository", "test", mirror.url, "/", "", keyUrl, fingerprint);
  const updated = await node.node.shell(updateFromScratch);
  assert.equal(updated.code, 0, updated.stderr);
  const own = await node.node.shell("apt-get indextargets");
  assert.deepEqual([own.code, own.stderr], [0, ""]);
});

Deno.test("install_from_distribution finds packages although another source is gone", async () => {
  await using mirror = await Mirror.make();
  await using node = await nodeWithApt();
  await node.write(
    "/etc/apt/sources.list.d/all.list",
    `deb [trusted=yes] file:/run/own ./\ndeb ${mirror.url}/gone kubernetes-xenial main\n`,
  );
  const control = "Package: tool\nVersion: 1\nArchitecture: all\nMaintainer: x\nDescription: x\n";
  await node.write("/run/tool/DEBIAN/control", control);
  const built = await node.node.shell(`mkdir /run/own && cd /run/own &&
    dpkg-deb --build /run/tool tool.deb && cp /run/tool/DEBIAN/control Packages &&
    printf 'Filename: ./tool.deb\nSize: %s\nSHA256: %s\n' $(stat --format=%s tool.deb) \
      $(sha256sum tool.deb | cut --delimiter=' ' --fields=1) >>Packages`);
  assert.equal(built.code, 0, built.stderr);
  const fetched = await node.call("fetch_from_distribution", "tool");
  assert.equal(fetched.code, 0, fetched.stderr);
  assert.match(fetched.stderr, /^warning: some package sources of this machine do not work$/m);
  // Nothing is read if all packages are installed.
  const installed = `${control}Status: install ok installed\n`;
  await node.write("/var/lib/dpkg/status", installed);
  await node.write("/etc/apt/sources.list.d/all.list", "nonsense\n");
  const again = await node.call("install_from_distribution", "tool");
  assert.equal(again.code, 0, again.stderr);
});

Deno.test("repository_matches checks the key that apt uses", async () => {
  await using mirror = await Mirror.make();
  await using node = await ScriptedNode.make();
  await mirror.serveKeys();
  const fingerprint = await mirror.fingerprint("pinned");
  const repository = ["test", mirror.url, "/", "", `${mirror.url}/Release.key`, fingerprint];
  await node.call("add_repository", ...repository);
  const matches = await node.call("repository_matches", ...repository);
  assert.equal(matches.code, 0, matches.stderr);
  await Deno.writeTextFile(
    `${node.node.directory}/etc/hakube/apt/test.gpg`,
    await mirror.gpg("--armor", "--export"),
  );
  const changed = await node.call("repository_matches", ...repository);
  assert.equal(changed.code, 1);
  assert.match(changed.stderr, /does not contain exactly the key/);
});

Deno.test("add_repository refuses another key", async () => {
  await using mirror = await Mirror.make();
  await using node = await ScriptedNode.make();
  await mirror.serveKeys();
  const fingerprint = await mirror.fingerprint("smuggled");
  const keyUrl = `${mirror.url}/Release.key`;
  const { code, stderr } = await node.call(
    ...["add_repository", "test", mirror.url, "/", "", keyUrl, fingerprint],
  );
  assert.equal(code, 1);
  assert.match(stderr, /does not have the expected fingerprint/);
  assert.equal((await node.node.shell("ls /etc/hakube/apt")).stdout, "");
});
