import type { Files } from "../../ports.ts";
import type { ClusterSpec } from "../../spec/spec.ts";
import { type ScriptRenderer, scriptRenderer } from "../render_script.ts";
import { readTemplates } from "../templates.ts";
import { renderUserData } from "./render_user_data.ts";

/** Renders all scripts of the assets. With autoscaling, they include the user data without its secrets, for review. */
export async function assetScripts(spec: ClusterSpec, files: Files): Promise<ScriptRenderer> {
  const templates = await readTemplates(files);
  const renderer = scriptRenderer(spec, templates);
  if (spec.definition.autoscaling === undefined) return renderer;
  const userData = renderUserData(spec, templates, undefined);
  return {
    ...renderer,
    sharedFiles: new Map([...renderer.sharedFiles, ["cluster/user_data.sh", userData]]),
  };
}
