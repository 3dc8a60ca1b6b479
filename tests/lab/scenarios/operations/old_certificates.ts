import { denoFiles } from "../../../../src/adapters/deno_files.ts";
import { denoRandom } from "../../../../src/adapters/deno_random.ts";
import { renewLeaves } from "../../../../src/assets/renew_leaves.ts";
import { clusterSpec } from "../../../../src/spec/cluster_spec.ts";
import type { ClusterSpec } from "../../../../src/spec/spec.ts";
import { loadDefinition } from "../../../../src/workspace/load_definition.ts";
import type { Administrator } from "../../cluster/administrator.ts";
import { FixedClock } from "../../../support/fakes/fixed_clock.ts";
import { installedSecrets } from "../../../support/kubernetes/master_secrets.ts";
import { onEach } from "./running_cluster.ts";

/** Replaces all certificates in the assets except the CAs, as if hakube had rendered them some days ago. */
export async function renderOldCertificates(
  { directory, definitionFile }: Administrator,
  days: number,
): Promise<ClusterSpec> {
  const { definition } = await loadDefinition(
    definitionFile,
    { files: denoFiles, clock: new FixedClock(new Date().toISOString()) },
    () => Promise.reject(new Error("standard input is not expected")),
    { allowTwoMasters: false },
  );
  const spec = clusterSpec(definition);
  const clock = new FixedClock(new Date(Date.now() - days * 86_400_000).toISOString());
  const ports = { files: denoFiles, clock, random: denoRandom };
  await renewLeaves(spec, `${directory}/assets`, ports, () => true);
  return spec;
}

/** Replaces etcd's certificates on masters with expired ones, as after a year without renewal. */
export async function expireCertificates(
  admin: Administrator,
  masters: readonly string[],
): Promise<void> {
  const spec = await renderOldCertificates(admin, 366);
  for (const master of masters) {
    for (
      const { path, bytes } of await installedSecrets(spec, master, `${admin.directory}/assets`)
    ) {
      if (!path.startsWith("/etc/etcd/pki/")) continue;
      await onEach([master], `base64 --decode <<<'${bytes.toBase64()}' >${path}`);
    }
  }
  await onEach(masters, "systemctl restart --no-block etcd");
}
