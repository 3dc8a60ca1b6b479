import { join } from "node:path";
import { valuesFiles } from "../../../assets/scripts/addon_files.ts";
import { builtInPrograms } from "../../../assets/scripts/library.ts";
import { RenderSession, type SentFile } from "../../../cluster/addons/render_session.ts";
import type {
  Addon,
  ClusterDefinition,
  NodeDefinition,
} from "../../../definition/cluster_definition.ts";
import { textFormats } from "../../../definition/text_formats.ts";
import { downloadPinned } from "../../../download/addon_file.ts";
import { ConnectionError, UsageError } from "../../../errors.ts";
import type { UserSecrets } from "../../../runs/bundle.ts";
import { createSecretMask } from "../../../runs/secret_mask.ts";
import { clusterSpec } from "../../../spec/cluster_spec.ts";
import { downloads } from "../../../spec/sources/needed_sources.ts";
import { toYaml } from "../../../spec/yaml_documents.ts";
import { quote } from "../../../text.ts";
import { decodeText } from "../../../formats/decode_text.ts";
import { withRoute } from "../../session/download_route.ts";
import { reachNodes, type ReadOptions } from "../../session/reach_nodes.ts";
import { askServer } from "./addon_servers.ts";
import type { EditedDefinition } from "../../session/edited_definition.ts";

export type RenderFlags = ReadOptions & { readonly host?: string | undefined };

/** Gets the objects of add-ons. It logs in to a machine only for the first one that needs Helm or kustomize. */
export class AddonRenderer implements AsyncDisposable {
  readonly #resources = new AsyncDisposableStack();
  readonly #machines: readonly NodeDefinition[];
  #session: Promise<RenderSession> | undefined;
  #helm: Promise<void> | undefined;

  constructor(
    private readonly definition: ClusterDefinition,
    private readonly secrets: UserSecrets,
    private readonly edited: EditedDefinition,
    private readonly options: RenderFlags,
  ) {
    const [{ masters }, { host }] = [definition, options];
    this.#machines = host === undefined
      ? masters
      : masters.slice(0, 1).map((like) => otherMachine(host, like));
  }

  /** @param apis those that earlier add-ons bring. @returns manifests @throws HakubeError */
  async render(addon: Addon, apis: readonly string[]): Promise<string[]> {
    const secret = this.secrets.addonFiles?.get(addon.name);
    if (addon.kind === "chart") return [await this.#chart(addon, secret, apis)];
    return [...await this.#manifests(addon), ...secret ? [decodeText(secret)] : []];
  }

  async #manifests({ name, source }: Addon): Promise<string[]> {
    if (source.from === "objects") return [toYaml(source.objects)];
    if (source.from === "manifest-file") return [source.text];
    if (source.from !== "manifest-files") {
      return [decodeText(await this.#download(`${name} manifest`))];
    }
    if (source.kustomization === undefined) {
      return Array.from(source.files.values(), (bytes) => decodeText(bytes));
    }
    const session = await (this.#session ??= this.#logIn());
    return [
      await session.render("kustomize", below(source.files), [
        join("source", source.kustomization),
      ]),
    ];
  }

  async #chart(
    addon: Addon,
    secret: Uint8Array | undefined,
    apis: readonly string[],
  ): Promise<string> {
    const { name, namespace, source } = addon;
    const chart: SentFile[] = "files" in source
      ? below(source.files)
      : [["source", await this.#download(`${name} chart`)]];
    const values: SentFile[] = [
      ...valuesFiles(addon),
      ...secret ? [["secret.yaml", secret] as const] : [],
    ];
    const session = await (this.#session ??= this.#logIn());
    await (this.#helm ??= session.addHelm((architecture) => this.#download("Helm", architecture)));
    return await session.render("chart", [...chart, ...values], [
      ...[
        name,
        "./source",
        `--namespace=${namespace}`,
        `--kube-version=${this.definition.kubernetesVersion}`,
      ],
      // Hooks start pods too, but hakube never runs the tests.
      ...["--skip-tests", "--include-crds", "--skip-schema-validation"],
      ...values.map(([file]) => `--values=${file}`),
      ...apis.map((api) => `--api-versions=${api}`),
    ]);
  }

  /** Takes the same way as `hakube pack`. */
  async #download(what: string, architecture?: string): Promise<Uint8Array> {
    const { definition, edited } = this;
    const file = downloads(withRoute(definition, edited.options, edited.context))
      .find((one) => one.what === what && one.architecture === architecture);
    if (file === undefined) {
      throw new UsageError(`the definition has no checksum of ${what} for ${quote(architecture)}`, [
        "name another machine with --host",
      ]);
    }
    return await askServer(
      definition,
      file.mirror,
      edited,
      (servers) => downloadPinned(file, servers),
    );
  }

  /** Takes the first machine that answers. */
  async #logIn(): Promise<RenderSession> {
    const { context } = this.edited;
    const program = await builtInPrograms(context.ports.files).program("render");
    const mask = createSecretMask(new Map(), this.secrets);
    const errors: ConnectionError[] = [];
    for (const machine of this.#machines) {
      try {
        const access = this.#resources.use(
          await reachNodes(clusterSpec(this.definition), [machine], this.options, context),
        );
        const connection = this.#resources.use(await access.connect(machine));
        return this.#resources.use(
          await RenderSession.open(
            connection,
            machine.nodeName,
            program,
            (text) => mask.hide(text),
          ),
        );
      } catch (error) {
        if (!(error instanceof ConnectionError)) throw error;
        error.hints = [
          ...error.hints,
          "to choose the machine and its user, write --host USER@HOST",
        ];
        errors.push(error);
      }
    }
    throw errors[0];
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#resources.disposeAsync();
  }
}

function below(files: ReadonlyMap<string, Uint8Array>): SentFile[] {
  return Array.from(files, ([path, bytes]) => [join("source", path), bytes]);
}

/** A machine outside of the cluster. Its key and its route come from the user's SSH configuration. */
function otherMachine(address: string, like: NodeDefinition): NodeDefinition {
  const [, user, name, ipv6, port] =
    /^(?:(.+)@)?(?:([^:@[]+)|\[(.+)\])(?::(\d+))?$/.exec(address) ?? [];
  const host = name ?? ipv6;
  if (
    host === undefined || address.includes(",") ||
    !textFormats["ssh-jump-host"].pattern.test(address)
  ) {
    throw new UsageError(`--host ${quote(address)} is not [USER@]HOST[:PORT]`, [
      "write for example admin@build.example",
    ]);
  }
  const unset = { jumpHost: undefined, loginKey: undefined, hostKey: undefined };
  return {
    ...like,
    nodeName: host,
    ssh: { ...unset, host, user, port: port ? Number(port) : undefined },
  };
}
