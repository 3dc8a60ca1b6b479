import type { Files } from "../ports.ts";
import { cloudControllerManagers } from "../spec/cloud/cloud_files.ts";
import { networkProviders } from "../spec/network/network_providers.ts";
import { readBundledText } from "./bundled_files.ts";
import { type Library, readLibrary } from "./scripts/library.ts";

export interface Templates {
  /** The text of each template by its name in `templates/`, without extensions: `node`, `script/body`. */
  readonly texts: ReadonlyMap<string, string>;
  readonly library: Library;
}

/** Names of the bundled hooks, by key in the definition. */
export const bundledHooks = {
  preinstall: ["aws"],
  networkProvider: [...networkProviders.map(({ name }) => name), "none"],
  cloudControllerManager: cloudControllerManagers,
  postinstall: [] as string[],
};

const names = ["node", "user_data", "script/body", "script/operations"];

/** Reads all templates. */
export async function readTemplates(files: Files): Promise<Templates> {
  const texts = await Promise.all(
    names.map(async (name) =>
      [name, await readBundledText(files, `templates/${name}.sh.eta`)] as const
    ),
  );
  return { texts: new Map(texts), library: await readLibrary(files) };
}
