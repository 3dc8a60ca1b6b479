import { allNodes, type ClusterDefinition } from "../definition/cluster_definition.ts";
import { downloadMirrors } from "./site/mirror_access.ts";
import { addonAccess } from "./addons/addon_downloads.ts";

/** A file of the user with a secret. */
export interface SecretFile {
  /** The key of the definition that names it. */
  readonly key: "credentialsFile" | "cloudProviderConfig" | "secretFile" | "host.files";
  /** Its path, as the definition has it. */
  readonly reference: string;
  /** The name of the add-on, if only that needs the file. */
  readonly addon?: string;
  /** No node gets it, and no download needs it. */
  readonly isUnused?: boolean;
}

/** Says which secret files the nodes need, and for what. hakube masks what it sends. */
export function secretFiles(definition: ClusterDefinition): SecretFile[] {
  const { mirrors, snapshots, hooks, addons } = definition;
  const servers = [
    ...downloadMirrors(definition).map(([, mirror]) => mirror),
    ...Object.values(mirrors.images),
    snapshots?.s3,
  ];
  const named = (key: SecretFile["key"], references: (string | undefined)[]): SecretFile[] =>
    [...new Set(references)].flatMap((reference) => reference ? [{ key, reference }] : []);
  return [
    ...named("credentialsFile", servers.map((server) => server?.credentialsFile)),
    ...named("cloudProviderConfig", [hooks.cloudProviderConfig]),
    ...named(
      "host.files",
      allNodes(definition).flatMap(({ host }) => host?.secretFiles ?? []).map(({ reference }) =>
        reference
      ),
    ),
    ...addons.flatMap((addon) => {
      // A mirror or a pack takes the place of the add-on's server.
      const isUnused = addonAccess(definition, addon) === undefined;
      return [
        ...named("secretFile", [addon.secretFile]),
        ...named("credentialsFile", [addon.access?.credentialsFile]).map((file) => ({
          ...file,
          isUnused,
        })),
      ].map((file) => ({ ...file, addon: addon.name }));
    }),
  ];
}
