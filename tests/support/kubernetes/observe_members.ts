import { denoClock } from "../../../src/adapters/deno_clock.ts";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { builtInPrograms } from "../../../src/assets/scripts/library.ts";
import { observeNodes } from "../../../src/cluster/observe.ts";
import { statusFacts, type StatusObservation } from "../../../src/cluster/status.ts";
import type { SshConnection } from "../../../src/ports.ts";
import type { ClusterSpec } from "../../../src/spec/spec.ts";

/** Reads what `hakube status` reads, with the real `lib/sessions/state.sh`. @param connections to the first masters */
export async function observeMembers(
  spec: ClusterSpec,
  connections: readonly SshConnection[],
): Promise<StatusObservation> {
  const nodes = spec.definition.masters.slice(0, connections.length);
  return await observeNodes({
    clock: denoClock,
    spec,
    nodes,
    program: await builtInPrograms(denoFiles).program("state"),
    concurrency: 1,
    async withConnection(node, use) {
      const connection = connections[nodes.indexOf(node)];
      if (connection !== undefined) await use(connection);
    },
  }, statusFacts);
}
