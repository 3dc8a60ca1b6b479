import { addonSecrets } from "../spec/addons/addon_secrets.ts";
import { type ClusterSpec, getNodeSpec, type SecretSpec } from "../spec/spec.ts";
import { listNames } from "../text.ts";
import { AssetsError } from "../errors.ts";
import type { ConnectedNode } from "./connect_nodes.ts";
import { SecretHistory } from "./secret_history.ts";
import { type SecretVersion, secretVersions, type VersionSources } from "./secret_versions.ts";
import { pullHint } from "../assets/sealed/sealed_paths.ts";

type Node = Pick<ConnectedNode, "node" | "greeting">;

/** The name of a node's list of secrets in a bundle. The launcher keeps it if the run succeeds. */
const listFile = "secret-history";

/**
 * Keeps an old copy of the files from bringing back a secret that someone has replaced. Every run passes through here,
 * so the nodes remember every secret that they get.
 */
export class SecretGuard {
  /** The masters share one history, so that a new master inherits it. It includes what this command has sent. */
  readonly #ofMasters = new SecretHistory();
  /** The last list that this command has sent to each node, by name. */
  readonly #lists = new Map<string, string>();

  /**
   * @param nodes the connected nodes, by name
   * @param allowsOld whether the user wants replaced secrets to become the current ones again
   */
  constructor(
    readonly spec: ClusterSpec,
    readonly sources: VersionSources,
    readonly nodes: ReadonlyMap<string, Node>,
    readonly allowsOld: boolean,
  ) {}

  /** Compares the secrets on this computer with the history of the masters. @returns undefined if none is old */
  async checkMasters(): Promise<AssetsError | undefined> {
    const { spec, sources } = this;
    const versions = spec.definition.masters.map(({ nodeName }) => {
      const secrets = [...getNodeSpec(spec, nodeName).secrets, ...addonSecrets(spec.definition)];
      return secretVersions(spec, { secrets, sshKeyOf: nodeName }, sources);
    });
    return oldSecretsError(
      this.#findOld((await Promise.all(versions)).flat(), this.#masters()),
      this.spec.definition.recipients,
    );
  }

  /**
   * Adds the secrets of a run to the history of its node.
   * @returns the files for the bundle
   * @throws AssetsError if a boot script would install an old secret
   */
  async admit(
    { node: { nodeName, role }, greeting }: Node,
    phase: string,
    secrets: readonly SecretSpec[],
  ): Promise<[path: string, text: string][]> {
    const sshKeyOf = phase === "node" || phase === "ssh_key" ? nodeName : undefined;
    const sent = await secretVersions(this.spec, { secrets, sshKeyOf }, this.sources);
    if (sent.length === 0) return [];
    const previous = `${greeting.secretHistory} ${this.#lists.get(nodeName) ?? ""}`;
    // What a worker remembers can stop only its own boot script.
    const history = role === "master" ? this.#masters() : new SecretHistory().merge(previous);
    const old = this.#findOld(sent, history);
    const error = oldSecretsError(old, this.spec.definition.recipients);
    if (error !== undefined && phase === "node") throw error;
    // A restore also works with old secrets, but that does not make them the current ones.
    for (const version of sent) if (!old.includes(version)) history.add(version);
    const list = history.list();
    this.#lists.set(nodeName, list);
    return [[listFile, `${list}\n`]];
  }

  #findOld(versions: readonly SecretVersion[], history: SecretHistory): SecretVersion[] {
    return this.allowsOld ? [] : versions.filter((version) => history.isReplaced(version));
  }

  #masters(): SecretHistory {
    for (const { node, greeting } of this.nodes.values()) {
      if (node.role === "master") this.#ofMasters.merge(greeting.secretHistory);
    }
    return this.#ofMasters;
  }
}

/** Says which secrets on this computer are old, and what to do. @returns undefined if there are none */
export function oldSecretsError(
  old: readonly Pick<SecretVersion, "origin">[],
  recipients: readonly string[] = [],
): AssetsError | undefined {
  const origins = [...new Set(old.map(({ origin }) => origin))];
  if (origins.length === 0) return undefined;
  const list = listNames(origins, 4);
  return new AssetsError(`your files are an old copy; what the cluster has replaced: ${list}`, [
    recipients.length > 0
      ? pullHint
      : "get the current files from the person who replaced them; for the assets: hakube assets import FILE",
    "only if the cluster must get the old ones back, as after a mistyped token: hakube install --allow-old-secrets DEFINITION",
  ]);
}
