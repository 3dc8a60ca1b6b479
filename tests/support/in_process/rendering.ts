import { checkAssets, type CheckedAssets } from "../../../src/assets/check_assets.ts";
import {
  renderAssets,
  type RenderOptions,
  type RenderReport,
} from "../../../src/assets/render_assets.ts";
import type { ScriptRenderer } from "../../../src/assets/render_script.ts";
import type { ClusterDefinition } from "../../../src/definition/cluster_definition.ts";
import type { NodePlan } from "../../../src/plan/plan.ts";
import { planCluster } from "../../../src/plan/plan_cluster.ts";
import type { Files, Random } from "../../../src/ports.ts";
import { FixedClock } from "../fakes/fixed_clock.ts";
import { resolvedDefinition } from "../samples/resolved_definition.ts";
import { SeededRandom } from "../fakes/seeded_random.ts";

/** A boot script that only contains its input. */
export function plainScript({ node }: NodePlan, loginPublicKey: string): string {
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
    const plan = planCluster(resolvedDefinition(overrides));
    return renderAssets(plan, plainScripts, this.directory, this, {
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
    const plan = planCluster(resolvedDefinition(overrides));
    return checkAssets(plan, this.directory, this, options);
  }
}
