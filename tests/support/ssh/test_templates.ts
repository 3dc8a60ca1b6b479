import assert from "node:assert/strict";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { readTemplates, type Templates } from "../../../src/assets/templates.ts";

/** The templates, with `boot_script.sh.eta` in place of the boot scripts. @param suffix text to append to it */
export async function testTemplates(suffix = ""): Promise<Templates> {
  const text = await Deno.readTextFile(new URL("boot_script.sh.eta", import.meta.url)) + suffix;
  const templates = await readTemplates(denoFiles);
  assert.ok(
    templates.texts.has("node"),
    "otherwise the real boot script would run on this machine",
  );
  return { ...templates, texts: new Map([...templates.texts, ["node", text]]) };
}

const rejoin = `allow_return_steps() {
  step nodes 60 nodes_are_allowed allow_nodes
}
nodes_are_allowed() { [ -e /run/allowed ]; }
allow_nodes() { decision nodes >/run/allowed; }
`;

/** Also replaces the script that runs before removed nodes join again. */
export function withoutKubernetes(templates: Templates): Templates {
  const library = new Map([...templates.library, ["operations/allow_return.sh", rejoin]]);
  return { ...templates, library };
}
