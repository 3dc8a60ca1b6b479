import { checkAssets, type CheckedAssets } from "../../../src/assets/check_assets.ts";
import {
  renderAssets,
  type RenderOptions,
  type RenderReport,
} from "../../../src/assets/render_assets.ts";
import type { ScriptRenderer } from "../../../src/assets/render_script.ts";
import type { ClusterDefinition } from "../../../src/definition/cluster_definition.ts";
import type { Files, Random } from "../../../src/ports.ts";
import { clusterSpec } from "../../../src/spec/cluster_spec.ts";
import type { NodeSpec } from "../../../src/spec/spec.ts";
import { FixedClock } from "../fakes/fixed_clock.ts";
import { resolvedDefinition } from "../samples/resolved_definition.ts";
import { SeededRandom } from "../fakes/seeded_random.ts";

/** A boot script that only contains its input. */
export function plainScript({ node }: NodeSpec, loginPublicKey: string): string {
  return `#!/bin/bash\n# ${node.role} ${node.nodeName}\n# ${loginPublicKey}\n`;
}

export const plainScripts: ScriptRenderer = { bootScript: plainScript, sharedFiles: new Map() };

/** Renders definitions into the same directory, again and again, like a user. */
export class Rendering<SomeFiles extends Files> {
  readonly clock = new FixedClock();
  readonly random: Random = new SeededRandom();

  constructor(readonly files: SomeFiles, readonly directory = "/assets") {}

  /** @param overrides keys of `resolvedDefinition` to replace */
  render(
    overrides: Partial<ClusterDefinition> = {},
    options: Partial<RenderOptions> = {},
  ): Promise<RenderReport> {
    const spec = clusterSpec(resolvedDefinition(overrides));
    return renderAssets(spec, plainScripts, this.directory, this, {
      overwriteSecrets: false,
      destroyCluster: undefined,
      overwriteScripts: true,
      prune: false,
      ...options,
    });
  }

  check(
    overrides: Partial<ClusterDefinition> = {},
    options = { allowEdited: false },
  ): Promise<CheckedAssets> {
    const spec = clusterSpec(resolvedDefinition(overrides));
    return checkAssets(spec, this.directory, this, options);
  }
}
