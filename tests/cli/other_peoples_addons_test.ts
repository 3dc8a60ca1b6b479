import assert from "node:assert/strict";
import { presetPins } from "../../src/catalog/presets.ts";
import { HttpFailure } from "../../src/ports.ts";
import { ProgramFiles, runInProcess } from "../support/fakes/cli_context.ts";
import { writeSiteFile } from "../support/fakes/installed_site.ts";

/** Files and servers of add-ons, as other tools and projects have them. */

async function hakube(
  line: string,
  addon: object,
  texts: Record<string, string>,
  served: string | Error = "",
): Promise<string> {
  const files = new ProgramFiles();
  const definition = JSON.stringify({
    masters: ["10.20.0.10"],
    addons: [{ name: "app", ...addon }],
  });
  for (const [name, text] of Object.entries({ ...texts, "cluster.json": definition })) {
    await writeSiteFile(files, name, text);
  }
  const get = () =>
    served instanceof Error ? Promise.reject(served) : Promise.resolve({
      status: 200,
      headers: new Headers(),
      body: new Blob([served]).stream(),
      [Symbol.dispose]() {},
    });
  const { stdout, stderr } = await runInProcess([...line.split(" "), "--file=/site/cluster.json"], {
    files,
    http: { get },
  });
  return stdout + stderr;
}

const object = "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: a }\n";
const chart = {
  repository: "https://charts.example",
  name: "shop",
  version: "1.0.0",
  sha256: "1".repeat(64),
};

Deno.test("a file gets the same checks alone, in a directory and in a kustomization", async () => {
  const mistakes: [string, RegExp][] = [
    [object + object, /"---"/],
    [`${object}sops: { mac: a }`, /encrypted with SOPS/],
    ["\0GITCRYPT\0abc", /encrypted with git-crypt/],
    [
      `${object}data:\n  a: !vault |\n    $ANSIBLE_VAULT;1.1;AES256\n`,
      /encrypted with ansible-vault/,
    ],
    [object.replace("v1", "kustomize.config.k8s.io/v1beta1"), /for kustomize/],
  ];
  for (const [text, words] of mistakes) {
    for (
      const [manifest, more] of [["./k/a.yaml", {}], ["./k", {}], ["./k", {
        "k/kustomization.yaml": "resources: [a.yaml]",
      }]] as const
    ) {
      assert.match(await hakube("validate", { manifest }, { "k/a.yaml": text, ...more }), words);
    }
  }
});

Deno.test("validate names what a directory leaves out, and what kubectl cannot build", async () => {
  const cases: [string, string, RegExp][] = [
    ["services/shop/b.yaml", object, /directory "services", which is not applied/],
    ["b.yaml.gpg", "", /file "b.yaml.gpg", which is not applied/],
    ["kustomization.yaml", "resource: [a.yaml]", /did you mean "resources"/],
    ["kustomization.yaml", "generators: [a.yaml]", /needs the plugin/],
    [
      "kustomization.yaml",
      "transformers: ['{ apiVersion: viaduct.ai/v1, kind: ksops }']",
      /needs the plugin "ksops"/,
    ],
  ];
  for (const [name, text, words] of cases) {
    assert.match(
      await hakube("validate", { manifest: "./k" }, { "k/a.yaml": object, [`k/${name}`]: text }),
      words,
    );
  }
  assert.match(await hakube("validate", { chart, values: "a: b\n" }, {}), /without "\|"/);
  assert.match(
    await hakube("validate", { chart, secretFile: "./a.secret.yaml" }, {
      "a.secret.yaml": "a: !vault |\n  $ANSIBLE_VAULT;1.1\n",
    }),
    /ansible-vault/,
  );
});

Deno.test("addons outdated names a chart that has ended, a version that is gone, and newer presets", async () => {
  const index = (name: string, ...deprecated: boolean[]) =>
    JSON.stringify({
      entries: {
        [name]: deprecated.map((deprecated, minor) => ({
          version: `99.${minor}.0`,
          urls: ["a"],
          deprecated,
        })),
      },
    });
  const outdated = (addon: object, served: string | Error) =>
    hakube("addons outdated", addon, {}, served);
  assert.match(
    await outdated({ chart }, index("shop", false, true)),
    /is deprecated[^]*has no version 1.0.0/,
  );
  assert.doesNotMatch(
    await outdated({ chart: { ...chart, version: "99.0.0" } }, index("shop", true, false)),
    /deprecated|gone/,
  );
  assert.match(
    await outdated({ chart: presetPins.traefik.file }, index("traefik", false)),
    /99\.0\.0/,
  );
  assert.match(
    await outdated({ manifest: presetPins.flux.file }, '[{"tag_name":"v99.0.0"}]'),
    /v99\.0\.0/,
  );
  assert.match(
    await outdated(
      { chart },
      new HttpFailure("invalid peer certificate: Other(OtherError(CaUsedAsEndEntity))"),
    ),
    /CA:FALSE/,
  );
});
