// needs: gpg, openssl
import assert from "node:assert/strict";
import { checkImage } from "../../../scripts/sources/check_image.ts";
import { sha256 as sha256Of } from "../../../src/assets/digest.ts";
import { type KeyCopy, SourceSite } from "./source_site.ts";
import { freePort } from "../../support/ssh/sshd.ts";

const both = ["--system=debian-12", "--system=rhel-9"];
const small = ["--system=debian-12", "--architecture=amd64"];
const deb = "/core:/stable:/v1.36/deb";
const newerKey = "/core:/stable:/v1.37/deb/Release.key";

/** Checks that the task fails with exactly these problems, in this order. */
function assertProblems(
  { code, lines }: Awaited<ReturnType<SourceSite["check"]>>,
  ...expected: readonly RegExp[]
): void {
  const problems = lines.filter((line) => line.startsWith("problem: "));
  assert.equal(problems.length, expected.length, lines.join("\n"));
  expected.forEach((pattern, index) => assert.match(problems[index] ?? "", pattern));
  assert.equal(code, expected.length === 0 ? 0 : 1, lines.join("\n"));
}

function setKey(site: SourceSite, path: string, copy: KeyCopy): void {
  site.files.set(path, site.keys.get(copy) ?? "");
}

const cases: Readonly<Record<string, (site: SourceSite) => Promise<void>>> = {
  "accepts a complete site with redirects and tokens": async (site) => {
    const result = await site.check(both);
    assertProblems(result);
    assert.deepEqual(result.lines, [
      "note: not checked: images of mirrors.manifests.flannel, because it is not the released file; list them in podNetwork.images",
      "31 checks, 0 problems",
    ]);
  },
  "lists the versions that exist if one is missing": async (site) => {
    assertProblems(
      await site.check([...both, "--architecture=arm64"], {}, { containerdVersion: "2.3.7" }),
      /debian \(bookworm\) has no package containerd.io 2.3.7 for arm64; .*its newest are 2.3.5, 2.3.6, 2.4.1$/,
      /rhel\/9\/aarch64\/stable has no package containerd.io 2.3.7 for aarch64/,
    );
  },
  "finds wrong checksums and missing files": async (site) => {
    site.files.delete(`${deb}/pool/kubelet_1.36.8_amd64.deb`);
    site.files.set("/debian/dists/bookworm/stable/binary-amd64/Packages", "changed");
    site.files.set("/etcd/v3.6.99/etcd-v3.6.99-linux-amd64.tar.gz", "changed");
    site.files.delete("/v2/kube-proxy/manifests/v1.36.8");
    site.files.delete(`/v2/kube-scheduler/blobs/sha256:${sha256Of('"layer"')}`);
    assertProblems(
      await site.check(small),
      /kubelet_1.36.8_amd64.deb: it redirects to 127.*HTTP status 404/,
      /Packages has the checksum/,
      /amd64.tar.gz has the checksum \w{64}, not \w{64}/,
      /kube-proxy\/manifests\/v1.36.8: .*HTTP status 404/,
      /kube-scheduler\/blobs\/.*: HTTP status 404/,
    );
  },
  "finds a missing architecture only if it is wanted": async (site) => {
    site.addImage("kube-apiserver:v1.36.8", ["amd64"]);
    site.addImage("kube-proxy:v1.36.8", ["amd64", "s390x"]);
    const etcdReleases = { url: `${site.url}/etcd`, sha256: { amd64: sha256Of("amd64") } };
    assertProblems(await site.check(small, { etcdReleases }));
    assertProblems(
      await site.check(["--system=debian-12"], { etcdReleases }),
      /linux-arm64.tar.gz: its SHA-256 is not known/,
      /kube-apiserver:v1.36.8: no image for linux\/arm64/,
      /kube-proxy:v1.36.8: no image for linux\/arm64/,
    );
  },
  "finds a missing system": async (site) => {
    const result = await site.check(["--system=debian-13"]);
    assertProblems(result, /trixie\/Release: .*HTTP status 404/);
  },
  "finds keys that have expired or expire soon": async (site) => {
    setKey(site, `${deb}/Release.key`, "expired");
    setKey(site, newerKey, "other");
    setKey(site, "/debian/gpg", "soon");
    assertProblems(
      await site.check(small),
      /Release.key: the key expired on \d{4}-\d\d-\d\d$/,
      /debian\/gpg: the key expires on/,
    );
  },
  "accepts an expired key if a newer release has a valid copy": async (site) => {
    setKey(site, `${deb}/Release.key`, "expired");
    setKey(site, newerKey, "valid");
    const result = await site.check(small);
    assertProblems(result);
    assert.match(result.lines.join("\n"), /^note: .* expired on .*v1.37.* has a valid copy$/m);
    setKey(site, newerKey, "soon");
    assertProblems(await site.check(small), /expired on .*, and its copy at .* expires on/);
  },
  "finds another key, and lists that it did not sign": async (site) => {
    setKey(site, "/core:/stable:/v1.36/rpm/repodata/repomd.xml.key", "other");
    setKey(site, "/debian/gpg", "other");
    assertProblems(
      await site.check(both),
      /debian\/gpg: the fingerprint is \w{40}, not \w{40}/,
      /InRelease: it is not signed by the key/,
      /repomd.xml.key: the fingerprint is/,
      /repomd.xml: it is not signed by the key/,
    );
  },
  "fails if a server is down, or answers with something else": async (site) => {
    site.files.set("/v2/kube-proxy/manifests/v1.36.8", "<html>");
    const url = `http://127.0.0.1:${freePort()}`;
    assertProblems(
      await site.check(small, { containerdPackages: { url } }),
      /gpg: .*refused/,
      /InRelease: .*refused/,
      /kube-proxy\/manifests\/v1.36.8: it is not the manifest of an image/,
    );
  },
  "logs in to a mirror with its own CA": async (site) => {
    await using server = await site.serveTls();
    const credentialsFile = `${site.directory}/login`;
    await Deno.writeTextFile(credentialsFile, "me:secret\n");
    const etcdReleases = {
      url: `https://127.0.0.1:${server.addr.port}/private/etcd`,
      sha256: sha256Of("amd64"),
      ca: `${site.directory}/site.crt`,
    };
    assertProblems(await site.check(small, { etcdReleases }), /HTTP status 401/);
    assertProblems(await site.check(small, { etcdReleases: { ...etcdReleases, credentialsFile } }));
  },
  "finds a tag with another digest than the pinned one": async (site) => {
    const url = `${site.url}/v2/kube-proxy`;
    const image = { url, mirror: undefined, image: "proxy", tag: "v1.36.8" };
    const check = (text: Uint8Array | string): Promise<void> =>
      checkImage(
        { ...image, kind: "image", architecture: "arm64", digest: `sha256:${sha256Of(text)}` },
      );
    await check(site.files.get("/v2/kube-proxy/manifests/v1.36.8") ?? "");
    await assert.rejects(check("other"), /the tag has the digest sha256:/);
  },
  "refuses an unknown system": async (site) => {
    const { code, lines } = await site.check(["--system=debian-11"]);
    assert.equal(code, 2);
    assert.match(lines.join(), /"debian-11" is not one of debian-12/);
  },
};

Deno.test("deno task sources", async (t) => {
  await using site = await SourceSite.start();
  const complete = site.files;
  for (const [name, test] of Object.entries(cases)) {
    site.files = new Map(complete);
    await t.step(name, () => test(site));
  }
});
