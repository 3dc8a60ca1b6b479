import { localPaths } from "../../../assets/local_paths.ts";
import { definitionDefaults } from "../../../definition/definition_defaults.ts";
import { assetPaths } from "../../../spec/spec.ts";
import type { ReferencePage } from "../reference_page.ts";
import { sealedPaths } from "../../../assets/sealed/sealed_paths.ts";

const { etcdPKIDir, sshKeysDir, scriptsDir } = definitionDefaults;

const files: readonly (readonly [path: string, mode: string, content: string])[] = [
  [`${etcdPKIDir}/`, "keys 0600", "The etcd CA, and three certificates for each master."],
  [
    "pki/kubernetes/",
    "keys 0600",
    "The CAs of Kubernetes, the service account key, and the key that encrypts Secrets in etcd.",
  ],
  ["pki/mirror/", "keys 0600", "With `pack`: the CA and the password of the masters' mirrors."],
  [`${sshKeysDir}/NODE_ed25519`, "0600", "The cluster's SSH key for a node."],
  ["FILE.new", "0600", "A new key, while `hakube rotate` replaces the old one."],
  ["encryption.key.old", "0600", "Earlier keys, to restore older etcd snapshots."],
  [`${scriptsDir}/NODE.sh`, "0644", "Boot script of a node. It contains no secrets."],
  [
    `${scriptsDir}/lib/`,
    "0644",
    "All other code that runs as root. It is the same for every cluster.",
  ],
  [`${scriptsDir}/cluster/`, "0644", "Values that only operations need, and the add-ons."],
  [assetPaths.knownHosts, "0644", "SSH host keys that you accepted."],
  [
    assetPaths.manifest,
    "0644",
    "Checksums of all files and of the definition, and copies of hooks and settings.",
  ],
  [
    assetPaths.cluster,
    "0644",
    "Identity, versions and settings of the running cluster. `hakube install` writes it.",
  ],
  [
    sealedPaths.encrypted,
    "0644",
    "With `recipients`: all keys and certificates, encrypted for Git.",
  ],
  [sealedPaths.seen, "0600", "The version of these that this computer has last read or written."],
  [
    localPaths.approvals,
    "0600",
    "The files outside the definition's directory that you have allowed.",
  ],
  [localPaths.changes, "0600", "The changes of the cluster that this copy knows."],
  [sealedPaths.attributes, "0644", "With `recipients`: keeps Git from changing line endings."],
  [
    assetPaths.gitignore,
    "0644",
    "Excludes the secrets from Git. Each directory with keys has another one, which Git does not track.",
  ],
];

const backup =
  "Back up this directory to a place that only administrators can read. Without it, you " +
  "cannot add nodes or renew certificates. Anyone who has it has full access to the cluster. " +
  "`hakube assets export` writes an encrypted copy.";

const versionControl =
  "You can commit the directory to Git: its `.gitignore` excludes all secrets. This does not " +
  "replace a backup, unless the definition has `recipients`.";

const renderingAgain = "You can run `hakube render` again at any time. It only writes files that " +
  "must change:\n\n" +
  "- CAs and keys stay the same.\n" +
  "- Certificates are renewed if their names change, if their validity becomes longer, or if they expire soon.\n" +
  "- Scripts are replaced. `--no-overwrite-scripts` keeps them. If they were edited or the definition has changed, `install` then needs `--allow-edited`.\n" +
  "- Files of removed nodes are listed. `--prune` deletes them.\n" +
  "- `--overwrite-secrets` replaces all secrets, but not those of a running cluster. The old files " +
  "stay in `replaced-TIME`.";

const rejected =
  "`hakube install` rejects assets that belong to another cluster or are older than " +
  "the definition. Without `--allow-edited`, no command runs a script that you edited. " +
  "Backups, restores and commands that only read use the scripts in the binary instead, and say so.";

/** Builds the page about the assets directory. */
export function assetsPage(): ReferencePage {
  return {
    name: "assets",
    title: "Assets directory",
    source: "src/cli/reference/pages/assets_page.ts",
    blocks: [
      {
        kind: "text",
        text:
          "`hakube render` writes all files for your cluster into this directory, and the other " +
          "commands read them. The default is `assets` next to the cluster definition, so keep each " +
          "definition in its own directory. `logs` and `snapshots` are next to the definition too. " +
          "If only the working directory has assets of this cluster, hakube uses all three from there, with a warning.",
      },
      {
        kind: "text",
        text:
          "To use another directory, add `--assets-dir` to every command. This path is relative to " +
          "the current directory. hakube never overwrites the assets of another cluster, or the " +
          "files of another program such as hakube-installer.",
      },
      {
        kind: "table",
        head: ["file", "mode", "content"],
        rows: files.map(([path, mode, content]) => [`\`${path}\``, mode, content]),
      },
      { kind: "text", text: "All directories have mode 0700." },
      { kind: "heading", text: "Back up the assets" },
      { kind: "text", text: backup },
      { kind: "text", text: versionControl },
      { kind: "heading", text: "Render again" },
      { kind: "text", text: renderingAgain },
      { kind: "text", text: rejected },
    ],
  };
}
