// needs: kubectl
import assert from "node:assert/strict";
import { stringify } from "yaml";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { listedKubeconfigs, mergeIntoFile } from "../../../src/kubeconfig/kubeconfig_files.ts";
import { addedKubeconfig, writtenKubeconfig } from "../../support/samples/kubeconfigs.ts";
import { fuzz } from "../../support/property/fuzz.ts";
import { fc } from "../../support/property/fast_check.ts";
import { outputOf } from "../../support/run_program.ts";
import { labProgram } from "../../support/lab_program.ts";

/** Tests `kubeconfig --merge` with real files, and asks the real kubectl what they mean. */

/** Words in «» are written without quotes in YAML, so the reader decides what they are. */
const flag = fc.constantFrom("«yes»", "«no»", "«On»", "«OFF»", "«y»", true, false);
const text = fc.constantFrom(
  "yes",
  "0123",
  "1e3",
  "«1:30»",
  "«2024-01-01»",
  "a: b # c",
  "ä\n b\n\n",
  "",
);

function entries(key: string, names: string[], settings: fc.Arbitrary<object>) {
  const entry = fc.tuple(fc.constantFrom(...names), settings)
    .map(([name, value]) => ({ [key]: value, name }));
  return fc.option(fc.uniqueArray(entry, { selector: ({ name }) => name, maxLength: 3 }));
}

const optional = { requiredKeys: [] };

const config = fc.record({
  apiVersion: fc.constant("v1"),
  clusters: entries(
    "cluster",
    ["lab", "on", "work"],
    fc.record({
      server: fc.constant(addedKubeconfig.clusters[0].cluster.server),
      "insecure-skip-tls-verify": flag,
      "disable-compression": flag,
      "certificate-authority": fc.constant("ca.crt"),
      "tls-server-name": text,
    }, { requiredKeys: ["server"] }),
  ),
  "current-context": text,
  contexts: entries(
    "context",
    ["admin@lab", "work"],
    fc.record({ cluster: text, namespace: text }, optional),
  ),
  users: entries(
    "user",
    ["admin@lab", "me", "007"],
    fc.record({ as: text, token: text }, optional),
  ),
}, optional);

const layouts: readonly ((value: object) => string)[] = [
  (value) => JSON.stringify(value, null, 2).replace(/"«([a-z]+)»"/gi, "true"),
  ...[{ indentSeq: false }, { indent: 4 }, { collectionStyle: "flow" as const }].map(
    (options) => (value: object) =>
      stringify(value, { ...options, compat: "yaml-1.1" }).replace(/[«»]/g, ""),
  ),
];

const editors: readonly ((text: string) => string)[] = [
  (text) => text,
  (text) => `\ufeff${text.replaceAll("\n", "\r\n")}`,
  (text) => `# clusters\n---\n${text}\n---\n`,
  (text) => text.replace(/: null$/gm, ": # none").replace(/^(\w+:)$/gm, "$1 # mine\n"),
];

const file = fc.oneof(
  { weight: 1, arbitrary: fc.constant(writtenKubeconfig) },
  {
    weight: 8,
    arbitrary: fc.tuple(config, fc.constantFrom(...layouts), fc.constantFrom(...editors))
      .map(([value, layout, edit]) => edit(layout(value))),
  },
);

type Entry = { name: string } & Record<"cluster" | "user" | "context", Record<string, unknown>>;
type View = Record<"clusters" | "users" | "contexts", Entry[] | null>;

async function view(list: string): Promise<View> {
  const words = [await labProgram("kubectl"), "config", "view", "--raw", "--output=json"];
  return JSON.parse(await outputOf(words, { env: { KUBECONFIG: list } }));
}

/** What kubectl has to show after the merge. */
function expectedAfter(before: View): object {
  const withOwn = (key: "cluster" | "user" | "context", excluded: string[]) => {
    const own = addedKubeconfig[`${key}s`][0] as unknown as Entry;
    const all = before[`${key}s`] ?? [];
    const old = Object.entries(all.find(({ name }) => name === own.name)?.[key] ?? {});
    const kept = Object.fromEntries(old.filter(([name]) => !excluded.includes(name)));
    const others = all.filter(({ name }) => name !== own.name);
    return [...others, { name: own.name, [key]: { ...kept, ...own[key] } }]
      .sort((a, b) => a.name < b.name ? -1 : 1);
  };
  return {
    ...before,
    clusters: withOwn("cluster", ["certificate-authority", "insecure-skip-tls-verify"]),
    users: withOwn("user", ["token"]),
    contexts: withOwn("context", []),
    "current-context": "admin@lab",
  };
}

/** Whether a context with hakube's name belongs to another cluster, whose login a merge would replace. */
function hasForeignContext({ clusters, contexts }: View): boolean {
  const serverOf = (wanted: unknown) =>
    clusters?.find(({ name }) => name === wanted)?.cluster["server"];
  const server = serverOf("lab") ??
    serverOf(contexts?.find(({ name }) => name === "admin@lab")?.context["cluster"]);
  return server !== undefined && server !== addedKubeconfig.clusters[0].cluster.server;
}

async function inDirectory(work: (directory: string) => Promise<void>): Promise<void> {
  const directory = await Deno.makeTempDir();
  await work(directory).finally(() => Deno.remove(directory, { recursive: true }));
}

Deno.test("kubectl sees the new entries after a merge, and all others as before", async () => {
  const files = fc.array(file, { minLength: 1, maxLength: 3 });
  const property = fc.property(files, (texts) =>
    inDirectory(async (directory) => {
      for (const [name, text] of texts.entries()) {
        await Deno.writeTextFile(`${directory}/${name}`, text);
      }
      const list = ["missing", ...texts.keys()].map((name) => `${directory}/${name}`).join(":");
      const before = await view(list);
      const paths = await listedKubeconfigs(list, denoFiles);
      assert.ok(paths);
      const merging = mergeIntoFile(paths, addedKubeconfig, false, denoFiles);
      if (hasForeignContext(before)) {
        await assert.rejects(merging, /already has another cluster with the name "admin@lab"/);
        return assert.deepEqual(await view(list), before);
      }
      await merging;
      assert.deepEqual(await view(list), expectedAfter(before));
    }));
  const foreign = stringify({ contexts: [{ name: "admin@lab", context: { cluster: "work" } }] });
  await fuzz(property, 0.25, [[[foreign, writtenKubeconfig]]]);
});

Deno.test("a merge keeps the owner, the mode and the links of the file", () =>
  inDirectory(async (directory) => {
    const [real, link, dangling] = [
      `${directory}/real`,
      `${directory}/link`,
      `${directory}/dangling`,
    ];
    await Deno.writeTextFile(real, writtenKubeconfig, { mode: 0o400 });
    await Deno.symlink("real", link);
    await Deno.symlink("new", dangling);
    const identity = async () => {
      const { uid, gid, mode } = await Deno.stat(real);
      return { uid, gid, mode };
    };
    const before = await identity();
    for (const path of [link, dangling]) {
      await mergeIntoFile([path], addedKubeconfig, false, denoFiles);
      assert.ok((await Deno.lstat(path)).isSymlink);
      assert.match(await Deno.readTextFile(path), /name: lab/);
    }
    assert.deepEqual(await identity(), before);
    assert.equal((await denoFiles.stat(`${directory}/new`))?.mode, 0o600);
    await Deno.writeTextFile(`${directory}/first`, writtenKubeconfig);
    await Deno.link(`${directory}/first`, `${directory}/second`);
    await mergeIntoFile([`${directory}/first`], addedKubeconfig, false, denoFiles);
    assert.match(await Deno.readTextFile(`${directory}/second`), /name: lab/);
    await assert.rejects(
      mergeIntoFile([link, directory], addedKubeconfig, false, denoFiles),
      /not a regular file/,
    );
  }));
