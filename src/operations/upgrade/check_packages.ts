import type { LiveCluster } from "../../cluster/live_cluster.ts";
import { mapLimit } from "../../concurrency.ts";
import { listNames } from "../../text.ts";
import { PreconditionError } from "../../errors.ts";
import { checkPack, type PackSupport } from "../../preflight/check_pack.ts";
import { checkRepositories } from "../../preflight/check_repositories.ts";
import { measureRepositories } from "../../preflight/measure_repositories.ts";
import { NodeFindings } from "../../preflight/preflight_checks.ts";
import { openPreflight } from "../../preflight/preflight_protocol.ts";
import { ignoredChecks, makeReport } from "../../preflight/preflight_report.ts";
import { listRepositories } from "../../preflight/repositories.ts";

/** How many nodes read the repositories at a time. */
const concurrency = 32;

/**
 * Checks that the nodes of an upgrade can get their new packages. Otherwise the upgrade would stop with a new control
 * plane and a drained node.
 * @throws PreconditionError
 */
export async function assertPackagesExist(
  { spec: { definition }, runs, userSecrets: { credentials }, ports: { clock } }: LiveCluster,
  names: readonly string[],
  pack: PackSupport | undefined,
  purpose: "upgrade" | "rollback" = "upgrade",
): Promise<void> {
  const ignored = ignoredChecks(definition, []);
  if (names.length === 0 || ignored.has("sources")) return;
  const program = await runs.scripts.program("preflight");
  const found = await mapLimit(names, concurrency, async (name) => {
    const connected = runs.nodes.get(name);
    if (connected === undefined) return [];
    await using session = await openPreflight(connected.connection, program, name);
    const profile = await session.ask("facts");
    const findings = new NodeFindings(name);
    if (pack === undefined) {
      const repositories = listRepositories(definition, connected.node, profile);
      const options = { definition, credentials, clock };
      const measured = await measureRepositories(session, repositories, profile, options);
      checkRepositories(measured, definition, findings);
    } else checkPack(profile, definition, pack, findings);
    return findings.found;
  });
  const errors = makeReport(found.flat(), ignored, names).findings
    .filter(({ severity }) => severity === "error");
  if (errors.length === 0) return;
  throw new PreconditionError(
    `the nodes of "${definition.clusterName}" cannot get the packages for the ${purpose}`,
    errors.flatMap((
      { nodes, measured, remedy },
    ) => [`${listNames(nodes, 5)}: ${measured}`, remedy]),
  );
}
