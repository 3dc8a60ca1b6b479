// needs: node namespaces, curl, docker-registry, kubectl, micromamba, openssl
import assert from "node:assert/strict";
import { dirname } from "node:path";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { builtInPrograms } from "../../../src/assets/scripts/library.ts";
import { RenderSession } from "../../../src/cluster/addons/render_session.ts";
import { DownloadSite } from "../../support/servers/download_site.ts";
import { chartPassword, ChartServers } from "../../support/servers/chart_servers.ts";
import { condaHelm } from "../../support/kubernetes/conda_helm.ts";
import { processConnection } from "../../support/node/process_connection.ts";

/** hakube and the master's script get the same files from real servers. The scenario `named-charts` applies them. */

const object = (name: string, data = "{}") =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: { name: ${name} }\ndata: ${data}\n`;
const template = (text: string) =>
  object("shop", `{ text: ${text}, values: {{ toJson .Values | quote }} }`);

Deno.test("add-ons come from repositories, registries and directories", async (test) => {
  await using servers = await ChartServers.start();
  const site = new DownloadSite(servers.directory);
  const access = "--ca ./ca.crt --credentials-file ./login";
  const all = ["classic", "private", "public"];
  const expectAll = async (expected: RegExp, names = all) => {
    for (const name of names) assert.match(await site.onMaster(name), expected, name);
  };
  await site.write({
    "cluster.yaml": "masters: [10.20.0.10]\n",
    "a.yaml": "a: { b: no, c: [1] }",
    "b.yaml": "a: { c: [2] }",
  });
  await servers.publish("shop", "1.0.0", template("one"));
  await servers.publish("other", "9.0.0", template("other"));

  await test.step("addons add finds them, and Helm merges the values", async () => {
    await site.hakube(
      `addons add classic --chart ${servers.repository}/shop ${access} --values ./a.yaml --values ./b.yaml`,
    );
    await site.hakube(
      `addons add private --chart ${servers.registry}/team/shop --version 1.0.0 ${access}`,
    );
    await site.hakube(`addons add public --chart ${servers.registry}/public/shop --ca ./ca.crt`);
    assert.match(
      await site.hakube(`addons add x --chart ${servers.registry}/team/shop --ca ./ca.crt`, 5),
      /--credentials-file/,
    );
    await site.hakube("render");
    await expectAll(/text: one[^]*exit 0/);
    assert.match(
      (await site.onMaster("classic")).replaceAll('\\"', ""),
      /\{a:\{b:false,c:\[2\]\}\}/,
    );
  });

  await test.step("a new version fails until it is pinned", async () => {
    await servers.publish("shop", "1.1.0+b1", template("two"));
    assert.equal((await site.hakube("addons outdated")).match(/1\.0\.0 +1\.1\.0\+b1/g)?.length, 3);
    await site.edit(/1\.0\.0/g, "1.1.0+b1");
    await site.hakube("render");
    await expectAll(/has the wrong checksum: shop 1.1.0\+b1 .*addons pin[^]*exit 1/);
    // After the render, a new version looks like a replaced file.
    await site.hakube("addons pin", 7);
    await site.hakube(`addons pin ${all.join(" ")}`);
    await site.hakube("render");
    await expectAll(/text: two[^]*exit 0/);
  });

  await test.step("an index can be JSON, and can name another server, which gets no login", async () => {
    const logins: unknown[] = [];
    await using other = Deno.serve(
      { hostname: "127.0.0.1", port: 0, onListen: () => {} },
      async ({ url, headers }) => {
        logins.push(headers.get("authorization"));
        return new Response(
          await Deno.readFile(`${servers.directory}/files/charts${new URL(url).pathname}`),
        );
      },
    );
    await servers.shell(
      `helm repo index files/charts --json --url=http://127.0.0.1:${other.addr.port}`,
    );
    assert.match(await site.hakube("addons pin classic"), /has the right checksums/);
    await expectAll(/text: two[^]*exit 0/, ["classic"]);
    assert.deepEqual(logins, [null, null]);
  });

  await test.step("a replaced archive fails its checksum", async () => {
    await servers.publish("shop", "1.1.0+b1", template("replaced"));
    await expectAll(/has the wrong checksum[^]*exit 1/);
  });

  await test.step("a manifest can be a URL with a query, a directory or a kustomization", async () => {
    await site.write({
      "files/a b.yaml": object("downloaded"),
      "plain/a,1.yaml": object("first"),
      "plain/b.yml": object("second"),
      "plain/c.yaml": "# nothing",
      "plain/README.md": "text",
      "base/kustomization.yaml": "resources: [a.yaml]",
      "base/a.yaml": object("base"),
      "overlays/one/kustomization.yml":
        "namePrefix: one-\nresources: [../../base]\nconfigMapGenerator: [{ name: logo, files: [key=logo.bin] }]",
      "overlays/one/logo.bin": "\0",
    });
    await site.hakube(
      `addons add url --manifest ${dirname(servers.repository)}/a%20b.yaml?ref=v1&raw=1 ${access}`,
    );
    await site.hakube("addons add plain --manifest ./plain");
    await site.hakube("addons add overlay --manifest ./overlays/one");
    await site.hakube("render");
    await expectAll(/^v1 ConfigMap default downloaded\t.*\nexit 0/, ["url"]);
    await expectAll(/^.* first\t.*\n.* second\t.*\nexit 0/, ["plain"]);
    await expectAll(/^.* one-base\t.*\n.* one-logo-\w+\t.*\nexit 0/, ["overlay"]);
  });

  await test.step("a wrong password is named, and not shown", async () => {
    await site.write({ login: `lab:${chartPassword}-mistyped` });
    await expectAll(/401[^]*cannot be downloaded[^]*exit 1/, ["classic", "private", "url"]);
    assert.equal(
      (await site.hakube("addons outdated", 5)).match(/the login in ".\/login" is refused/g)
        ?.length,
      2,
    );
  });
});

Deno.test("a machine without a cluster renders charts with Helm 3 and 4", async () => {
  for (const major of [3, 4] as const) {
    const program = await builtInPrograms(denoFiles).program("render");
    await using session = await RenderSession.open(
      processConnection(["env"]),
      "m0",
      program,
      (text) => text.replace("MARKER", "***"),
    );
    await session.addHelm(async () => await Deno.readFile(`${await condaHelm(major)}/helm.tar.gz`));
    const render = (text: string) =>
      session.render("chart", [
        ["source/Chart.yaml", "{ apiVersion: v2, name: a, version: 1.0.0 }"],
        ["source/templates/a.yaml", text],
      ], ["shop", "./source"]);
    await assert.rejects(render('{{ fail "no MARKER" }}'), /m0 cannot render it: .*no \*\*\*/);
    assert.match(await render(object("{{ .Release.Name }}")), /name: shop/);
    await assert.rejects(Deno.stat("/run/addon-1"), Deno.errors.NotFound);
  }
});
