import { ProgramFiles } from "../../support/fakes/cli_context.ts";
import { assertJsonNames } from "../../../src/cli/output/json_names.ts";
import { presetEntries } from "../../../src/definition/presets/presets.ts";
import type { Prompter } from "../../../src/ports.ts";
import { validDefinition } from "../../support/fakes/valid_definition.ts";
import {
  byCall,
  byCommand,
  type Provocation,
  secretFile,
} from "../../support/in_process/provocation.ts";

const cluster = "/site/cluster.json";
const where = ["--assets-dir", "/site/assets"];

/** Creates a directory with a definition, its assets and some secret files. */
function site(overrides: Record<string, unknown> = {}): () => Promise<{ files: ProgramFiles }> {
  return async () => {
    const { runInProcess } = await import("../../support/fakes/cli_context.ts");
    const files = new ProgramFiles();
    const plain = {
      hooks: undefined,
      snapshots: undefined,
      dockerVersion: undefined,
      mirrors: undefined,
    };
    files.edit(cluster, JSON.stringify(validDefinition({ ...plain, ...overrides })));
    files.edit("/site/kubeconfig", "kept");
    files.edit("/site/others", "clusters: [{ name: lab, cluster: {} }]");
    files.edit("/site/locked.lock", "");
    files.edit("/site/anchor", "users:\n- name: hakube-admin@lab\n  user: &a {}\n- user: *a\n");
    secretFile(files, "/site/open", "secret\n", 0o644);
    secretFile(files, "/site/long", "x".repeat(2000));
    secretFile(files, "/site/lines", "one\ntwo\n");
    secretFile(files, "/site/password", "secret\n");
    secretFile(files, "/site/sops", "a: ENC[AES256_GCM]\nsops: { version: 3.10.2 }\n");
    secretFile(files, "/site/empty", "");
    secretFile(files, "/site/x.age", "age-encryption.org/v1\n-> X25519 abc\n");
    secretFile(files, "/site/p.age", "age-encryption.org/v1\n-> scrypt abc 18\n");
    await runInProcess(["render", cluster], { files });
    return { files };
  };
}

const install = ["install", cluster];
const kubeconfig = ["kubeconfig", cluster];
const url = "https://mirror.example.com";
const login = (file: string) => site({ mirrors: { etcdReleases: { url, credentialsFile: file } } });
const cloud = (file: string) =>
  site({
    hooks: {
      cloudProvider: "external",
      cloudControllerManager: "aws",
      cloudProviderConfig: file,
    },
  });
const recipient = "age1090zxhmgct6vny3d433sltn77qq2e25ksph54dwatk5tlpu9epsqwhkf2g";
const secretKey = `AGE-SECRET-KEY-1${"Q".repeat(58)}`;

/** A user who never types the same text twice. */
function mistyping(): Prompter {
  let typed = 0;
  const never = () => Promise.reject(new Error("unexpected question"));
  return {
    interactive: true,
    secret: () => Promise.resolve(`${++typed}`),
    confirm: never,
    text: never,
    choose: never,
  };
}

/** Invalid command lines, and problems with files in options. */
export const usageErrors: readonly Provocation[] = [
  byCommand("unknown command", ["instal", "cluster.json"]),
  byCommand("unknown option", ["render", "cluster.json", "--prun"]),
  byCommand("command of another tool", ["deploy"]),
  byCommand("option of another tool", ["render", "--dry-run"]),
  byCommand("unknown --output format", ["validate", cluster, "--output", "table"], site()),
  byCommand("--output for ssh", ["ssh", cluster, "m0", "id", "--output", "table"], site()),
  byCall("wrong HAKUBE_JSON_NAMES", () => assertJsonNames(() => "old")),
  byCommand("missing definition argument", ["validate"]),
  byCommand("two definitions to choose from", ["validate"], () => {
    const files = new ProgramFiles();
    for (const name of ["cluster.yaml", "cluster.json"]) files.edit(name, "{}");
    return Promise.resolve({ files });
  }),
  byCommand("definition file does not exist", ["validate", "/site/none.json"]),
  byCommand("unknown node", [...install, "worker9"], site()),
  byCommand("secrets outside the definition's directory", [
    ...["render", cluster],
  ], cloud("~/.aws/credentials")),
  byCommand("adopt with a definition from standard input", ["adopt", "-"]),
  byCommand("ssh to an unknown node", ["ssh", cluster, "maste0"], site()),
  byCommand("known-hosts forget with an unknown host", [
    ...["known-hosts", "forget", cluster, "bastion9"],
  ], site()),
  byCommand("logs without a node", ["logs", cluster], site()),
  byCommand("unknown preflight check", [...install, "--ignore-preflight", "cpuz"], site()),
  byCommand("--open-firewall with a node", [...install, "m0", "--open-firewall"], site()),
  byCommand("invalid --concurrency", [...install, "--concurrency", "0"], site()),
  byCommand("missing password file", [
    ...[...install, "--ssh-password-file", "/site/none"],
  ], site()),
  byCommand("password file that other users can read", [
    ...[...install, "--ssh-password-file", "/site/open"],
  ], site()),
  byCommand("directory instead of a password file", [
    ...[...install, "--ssh-password-file", "/site/assets"],
  ], site()),
  byCommand("password file that is too long", [
    ...[...install, "--sudo-password-file", "/site/long"],
  ], site()),
  byCommand("password file with two lines", [
    ...[...install, "--sudo-password-file", "/site/lines"],
  ], site()),
  byCommand("HOME is not set", install, async () => ({ ...await site()(), environment: {} })),
  byCommand("missing credentials file of a mirror", install, login("./none")),
  byCommand("invalid credentials file of a mirror", install, login("./password")),
  byCommand("empty cloud configuration", install, cloud("./empty")),
  byCommand(
    "invalid secret file of an add-on",
    install,
    site({
      addons: [{ name: "a", chart: { url, sha256: "0".repeat(64) }, secretFile: "./lines" }],
    }),
  ),
  byCommand(
    "secret file of an add-on that is still encrypted",
    install,
    site({
      addons: [{ name: "a", chart: { url, sha256: "0".repeat(64) }, secretFile: "./sops" }],
    }),
  ),
  byCommand("addons add without addresses", ["addons", "add", cluster, "metallb"], site()),
  byCommand("addons add with needless addresses", [
    ...["addons", "add", cluster, "traefik", "--metallb-addresses=10.2.0.200"],
  ], site()),
  byCommand(
    "addons add with addresses a second time",
    ["addons", "add", cluster, "metallb", "--metallb-addresses=10.2.0.200"],
    site({ addons: presetEntries(["metallb"], ["10.2.0.200-10.2.0.200"]) }),
  ),
  byCommand("addons add with an alias", ["addons", "add", "-", "traefik"], {
    stdin:
      "masters: [10.2.0.10]\nx-a: &a [{ name: a, manifest: [{ apiVersion: v1, kind: A, metadata: { name: a } }] }]\naddons: *a\n",
  }),
  byCommand("addons add with another encoding", ["addons", "add", "-", "traefik"], {
    stdin: "masters: [10.2.0.10] # \ufffd\n",
  }),
  byCommand("pack into the definition", ["pack", cluster, "-o", cluster, "--force"], site()),
  byCommand("invalid --ttl", [...kubeconfig, "--ttl", "1 day"], site()),
  byCommand("long --ttl of user data", ["user-data", cluster, "--ttl", "3d"], site()),
  byCommand(
    "user data without autoscaling",
    ["user-data", cluster],
    site({ autoscaling: undefined }),
  ),
  byCommand("invalid --server", [...kubeconfig, "--server", "kube.example.com"], site()),
  byCommand("invalid --user", [...kubeconfig, "--user", "a b"], site()),
  byCommand("a reserved --user", [...kubeconfig, "--user", "system:kube-scheduler"], site()),
  byCommand("invalid --group", [...kubeconfig, "--group", "a b"], site()),
  byCommand("empty --output", [...kubeconfig, "--output", ""], site()),
  byCommand("--output with an existing file", [
    ...[...kubeconfig, "--output", "/site/kubeconfig"],
  ], site()),
  byCommand("--merge with an invalid file", [
    ...[...kubeconfig, "--merge", "--output", "/site/kubeconfig"],
  ], site()),
  byCommand("--merge with another cluster of the same name", [
    ...[...kubeconfig, "--merge", "--output", "/site/others"],
  ], site()),
  byCommand("--merge with an entry that others refer to", [
    ...[...kubeconfig, "--merge", "--output", "/site/anchor"],
  ], site()),
  byCommand(
    "--merge with a huge file",
    [...kubeconfig, "--merge", "--output", "/site/huge"],
    async () => {
      const { files } = await site()();
      files.edit("/site/huge", "#".repeat(9 * 2 ** 20));
      return { files };
    },
  ),
  byCommand("--merge while another program changes the file", [
    ...[...kubeconfig, "--merge", "--output", "/site/locked"],
  ], site()),
  byCommand("help for an unknown topic", ["help", "nonsense"]),
  byCommand("inspect with an empty --html", ["inspect", cluster, "--html", ""], site()),
  byCommand("inspect --html in a missing directory", [
    ...["inspect", cluster, "--html", "/none/cluster.html"],
  ], site()),
  byCommand("images without a mirror", ["images", cluster, "--format", "crane"], site()),
  byCommand(
    "images with a path in the URL of a mirror",
    [
      ...["images", cluster, "--format", "crane"],
    ],
    site({
      mirrors: { images: { "registry.k8s.io": { url }, "ghcr.io": { url: `${url}/ghcr` } } },
    }),
  ),
  byCommand("password file with --ssh-transport openssh", [
    ...[...install, "--ssh-transport", "openssh", "--ssh-password-file", "/site/password"],
  ], site()),
  byCommand("export to an existing file", ["assets", "export", "/site/x.age", ...where], site()),
  byCommand("export into the assets directory", [
    ...["assets", "export", "/site/assets/x", ...where],
  ], site()),
  byCommand(
    "export without encryption options",
    ["assets", "export", "/site/y.age", ...where],
    site(),
  ),
  byCommand("export with different passphrases", [
    ...["assets", "export", "/site/y.age", ...where],
  ], async () => ({ ...await site()(), prompter: mistyping() })),
  byCommand("export with a recipient and a passphrase", [
    ...["assets", "export", "/site/y.age", ...where, "--recipient", recipient],
    ...["--passphrase-file", "/site/password"],
  ], site()),
  byCommand("export with a secret key as recipient", [
    ...["assets", "export", "/site/y.age", ...where, "--recipient", secretKey],
  ], site()),
  byCommand("export with an invalid recipient", [
    ...["assets", "export", "/site/y.age", ...where, "--recipient", "age1nobody"],
  ], site()),
  byCommand("import of a missing file", ["assets", "import", "/site/none"], site()),
  byCommand("import without the identity", ["assets", "import", "/site/x.age"], site()),
  byCommand("import without the passphrase", ["assets", "import", "/site/p.age"], site()),
  byCommand("import with an empty identity file", [
    ...["assets", "import", "/site/x.age", "--identity-file", "/site/empty"],
  ], site()),
  byCommand("import with an invalid identity file", [
    ...["assets", "import", "/site/x.age", "--identity-file", "/site/password"],
  ], site()),
];
