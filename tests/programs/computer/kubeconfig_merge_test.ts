// needs: kubectl
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { X509Certificate } from "node:crypto";
import { join } from "node:path";
import { ProgramFiles, runInProcess } from "../../support/fakes/cli_context.ts";
import { validDefinition } from "../../support/fakes/valid_definition.ts";
import { outputOf } from "../../support/run_program.ts";
import { labProgram } from "../../support/lab_program.ts";
import { Workstation } from "../../support/in_process/workstation.ts";

interface NamedEntry {
  readonly name: string;
  readonly cluster?: Readonly<Record<string, string>>;
  readonly user?: Readonly<Record<string, string>>;
  readonly context?: { readonly cluster: string; readonly user: string };
}

interface KubectlConfig {
  readonly clusters: readonly NamedEntry[];
  readonly users: readonly NamedEntry[];
  readonly contexts: readonly NamedEntry[];
}

/** Runs `hakube kubeconfig` for a new cluster. @returns the files after it */
async function kubeconfigOf(clusterName: string, ...args: string[]): Promise<ProgramFiles> {
  const files = new ProgramFiles();
  const definition = validDefinition({
    clusterName,
    hooks: undefined,
    snapshots: undefined,
    dockerVersion: undefined,
  });
  files.edit("cluster.json", JSON.stringify(definition));
  await runInProcess(["render", "cluster.json"], { files });
  await new Workstation({ files }).succeed("kubeconfig", "cluster.json", ...args);
  return files;
}

/** Returns the merged content of kubeconfigs, as kubectl reads them. */
async function readWithKubectl(...texts: string[]): Promise<KubectlConfig> {
  const directory = await Deno.makeTempDir();
  try {
    const paths = texts.map((_text, index) => join(directory, `${index}`));
    for (const [index, path] of paths.entries()) await Deno.writeTextFile(path, texts[index] ?? "");
    const view = ["config", "view", "--flatten", "--raw", "--output=json"];
    const env = { KUBECONFIG: paths.join(":") };
    return JSON.parse(await outputOf([await labProgram("kubectl"), ...view], { env }));
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

/** Checks that each context has a user certificate from the CA of its own cluster. */
function assertOwnUsers({ clusters, users, contexts }: KubectlConfig): void {
  const certificate = (entry: NamedEntry | undefined, key: string) =>
    new X509Certificate(Buffer.from((entry?.cluster ?? entry?.user)?.[key] ?? "", "base64"));
  for (const { name, context } of contexts) {
    const cluster = clusters.find((entry) => entry.name === context?.cluster);
    const user = users.find((entry) => entry.name === context?.user);
    const ca = certificate(cluster, "certificate-authority-data");
    assert.ok(certificate(user, "client-certificate-data").verify(ca.publicKey), name);
  }
}

Deno.test("kubectl merges the kubeconfigs of two clusters without mixing their users", async () => {
  const texts = await Promise.all(
    ["prod", "staging"].map(async (name) =>
      (await kubeconfigOf(name, "--output", "kubeconfig")).text("kubeconfig")
    ),
  );
  const merged = await readWithKubectl(...texts);
  assert.deepEqual(merged.contexts.map(({ name }) => name), [
    "hakube-admin@prod",
    "hakube-admin@staging",
  ]);
  assertOwnUsers(merged);
});

Deno.test("kubectl reads the same from --merge as from its own merge", async () => {
  const first = (await kubeconfigOf("on", "--merge")).text("/home/me/.kube/config");
  const files = await kubeconfigOf("staging", "--output", "/kubeconfig");
  const expected = await readWithKubectl(files.text("/kubeconfig"), first);
  files.edit("/home/me/.kube/config", first);
  await runInProcess(["kubeconfig", "cluster.json", "--merge"], { files });
  const merged = await readWithKubectl(files.text("/home/me/.kube/config"));
  assertOwnUsers(merged);
  const withoutKeys = ({ users, ...rest }: KubectlConfig) => ({
    ...rest,
    users: users.map(({ name }) => name),
  });
  assert.deepEqual(withoutKeys(merged), withoutKeys(expected));
});
