import { resolve } from "node:path";
import type { ClusterDefinition, Mirror } from "../../../definition/cluster_definition.ts";
import {
  dockerHub,
  isRegistryServer,
  meansDockerHub,
  registryServer,
} from "../../../definition/image_name.ts";
import type { LoginFile } from "../../../spec/site/mirror_access.ts";
import { neededSources } from "../../../spec/sources/needed_sources.ts";
import type { ClusterSpec } from "../../../spec/spec.ts";
import { quote } from "../../../text.ts";
import { UsageError } from "../../../errors.ts";
import { expandHome } from "../../../ssh/expand_value.ts";
import { homeDirectory } from "../../../workspace/context.ts";
import { decodeText } from "../../../formats/decode_text.ts";
import { maxLoginSize, parseLoginFile } from "../../../workspace/secrets/login_file.ts";
import { readSecretOption } from "../../../workspace/secrets/secret_file.ts";
import type { CliContext } from "../../cli_context.ts";
import { readCredentials } from "../../../workspace/secrets/user_secrets.ts";

/** The servers that `pack` asks, and the logins for them. */
export interface PackAccess {
  readonly definition: ClusterDefinition;
  /** By `credentialsFile` of the mirrors. */
  readonly credentials: ReadonlyMap<string, LoginFile>;
}

/**
 * Reads the logins of the definition's mirrors and of `--login`. The second kind becomes a mirror that is the registry
 * itself, but only for this command: nodes never get it.
 * @param logins `REGISTRY=FILE`
 * @throws UsageError
 */
export async function readLogins(
  spec: ClusterSpec,
  logins: readonly string[],
  definitionPath: string,
  context: CliContext,
): Promise<PackAccess> {
  const { definition, definition: { mirrors } } = spec;
  // The keys for snapshots need not be on this computer.
  const withoutSnapshots = { ...definition, snapshots: undefined };
  const credentials = new Map(await readCredentials(withoutSnapshots, definitionPath, context));
  const registries = [...new Set(neededSources(spec).images.map(({ registry }) => registry))];
  const images = { ...mirrors.images };
  for (const [registry, file] of parseLogins(logins, registries)) {
    const server = loginServer(registry, images[registry]);
    // A shell does not expand ~ after the equals sign.
    const path = resolve(expandHome(file, homeDirectory(context)));
    const text = decodeText(
      await readSecretOption(context.ports.files, path, "--login", maxLoginSize),
    );
    credentials.set(path, parseLoginFile(text, `--login ${quote(path)}`, { urls: [server.url] }));
    images[registry] = { ...server, credentialsFile: path };
  }
  return { definition: { ...definition, mirrors: { ...mirrors, images } }, credentials };
}

/** @returns the files by registry */
function parseLogins(
  logins: readonly string[],
  registries: readonly string[],
): Map<string, string> {
  const files = new Map<string, string>();
  for (const login of logins) {
    // A colon is most likely that of USER:TOKEN, which no message may repeat.
    const [, name = "", file] = /^([^=]+)=([^:]+)$/.exec(login) ?? [];
    const registry = meansDockerHub(name) && !registries.includes(name) ? dockerHub : name;
    if (file === undefined) {
      throw new UsageError("--login needs REGISTRY=FILE", [
        `the images come from: ${registries.join(", ")}`,
        "write USER:TOKEN into the file, and give it the mode 0600",
      ]);
    }
    if (!registries.includes(registry) || files.has(registry)) {
      const problem = files.has(registry)
        ? `--login names ${registry} twice`
        : "--login names a registry that no image comes from";
      throw new UsageError(problem, [`the images come from: ${registries.join(", ")}`]);
    }
    files.set(registry, file);
  }
  return files;
}

/** @throws UsageError if the registry has a mirror, which must not get the registry's password */
function loginServer(
  registry: string,
  mirror: Mirror | undefined,
): Omit<Mirror, "credentialsFile"> {
  if (mirror === undefined) {
    return { url: registryServer(registry), keyFingerprint: undefined, sha256: {}, ca: undefined };
  }
  if (isRegistryServer(registry, mirror.url) && mirror.url.startsWith("https:")) return mirror;
  throw new UsageError(
    `--login is for ${registry}, but its images come from ${quote(mirror.url)}`,
    [
      `to download from ${registry} itself, add --public`,
      "to log in to the mirror, set its credentialsFile in the definition",
    ],
  );
}
