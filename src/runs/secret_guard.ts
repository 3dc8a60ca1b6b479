import { pullHint } from "../assets/sealed/sealed_paths.ts";
import { listedSecrets } from "../earlier/secret_lists.ts";
import { AssetsError } from "../errors.ts";
import { addonSecrets } from "../spec/addons/addon_secrets.ts";
import { type ClusterSpec, getNodeSpec, type SecretSpec } from "../spec/spec.ts";
import { listNames } from "../text.ts";
import type { ConnectedNode } from "./connect_nodes.ts";
import { type History, newestHistory, type Parts } from "./history.ts";
import { type SecretVersion, secretVersions, type VersionSources } from "./secret_versions.ts";

interface NodeRun {
  readonly connected: ConnectedNode;
  readonly secrets: readonly SecretSpec[];
}

/** Keeps an old copy of the files from bringing back a secret that someone has replaced. Every run passes through here. */
export class SecretGuard {
  /** The secrets of each run that has not failed, as parts of the history. */
  readonly sent = new Map<NodeRun, Parts>();
  #history: History | undefined;

  /** @param allowsOld whether the user wants replaced secrets to become the current ones again */
  constructor(
    readonly spec: ClusterSpec,
    readonly sources: VersionSources,
    readonly nodes: ReadonlyMap<string, ConnectedNode>,
    readonly allowsOld: boolean,
  ) {}

  /** The history as this command has found it. Workers are not asked, because they may lie. */
  get history(): History {
    const texts = this.#masters.map(({ greeting }) => greeting.changes);
    return this.#history ??= newestHistory(texts, this.sources.assets.manifest.clusterId);
  }

  /** Compares the secrets of the masters on this computer with the history. @returns undefined if none is old */
  async checkMasters(): Promise<AssetsError | undefined> {
    const { spec, spec: { definition }, sources } = this;
    const versions = await Promise.all(definition.masters.map(({ nodeName }) => {
      const secrets = [...getNodeSpec(spec, nodeName).secrets, ...addonSecrets(definition)];
      return secretVersions(spec, { secrets, sshKeyOf: nodeName }, sources);
    }));
    return oldSecretsError(this.#findOld(versions.flat(), this.#masters), definition.recipients);
  }

  /** Notes the secrets of a run. @throws AssetsError if a boot script would install an old one */
  async admit(run: NodeRun, phase: string): Promise<void> {
    const { connected, connected: { node }, secrets } = run;
    const sshKeyOf = phase === "node" || phase === "ssh_key" ? node.nodeName : undefined;
    const sent = await secretVersions(this.spec, { secrets, sshKeyOf }, this.sources);
    const old = this.#findOld(sent, node.role === "master" ? this.#masters : [connected]);
    const error = oldSecretsError(old, this.spec.definition.recipients);
    if (error !== undefined && phase === "node") throw error;
    // A restore also works with old secrets, but that does not make them the current ones.
    const current = sent.filter((version) => !old.includes(version));
    this.sent.set(run, Object.fromEntries(current.map((one) => [partOf(one), one.digest])));
  }

  get #masters(): ConnectedNode[] {
    return [...this.nodes.values()].filter(({ node }) => node.role === "master");
  }

  /** A value that the cluster has never had is new. @param nodes whose lists from an earlier release count too */
  #findOld(versions: readonly SecretVersion[], nodes: readonly ConnectedNode[]): SecretVersion[] {
    const { parts, changes } = this.history;
    const lists = nodes.map(({ greeting }) => greeting.secretHistory);
    return this.allowsOld ? [] : versions.filter((version) => {
      const part = partOf(version);
      const replaced = changes.map(({ before }) => before[part]);
      const values = [parts[part], ...replaced, ...listedSecrets(lists, version.place)];
      return values.filter(Boolean).indexOf(version.digest) > 0;
    });
  }
}

function partOf({ place }: SecretVersion): string {
  return `secret ${place}`;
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
