import { createHash } from "node:crypto";
import { hakubeCommand } from "../../../scripts/hakube_command.ts";
import { checkIds } from "../../../src/preflight/preflight_checks.ts";
import { PackSources } from "../../support/fakes/pack_sources.ts";
import { smallPack } from "../../support/fakes/packing.ts";
import { outputOf, runProgram } from "../../support/run_program.ts";
import { Administrator, expectSuccess } from "../cluster/administrator.ts";
import { addressOf, enterLab, masters, onMachine } from "../cluster/lab.ts";
import { type Measurement, measurementOf, timed } from "./measure.ts";

/** Large images have layers of about this size. */
const layerMegabytes = 100;

/** A server on loopback whose sources give a large pack, by default of 2 GB. */
export interface LargeSources extends AsyncDisposable {
  readonly definition: object;
}

/** Starts that server. */
export function serveLargeSources(layers = 20): LargeSources {
  const contents = new Map(Array.from({ length: layers }, (_, index) => {
    const chunks: Uint8Array[] = Array(layerMegabytes).fill(new Uint8Array(1e6).fill(index));
    const hash = chunks.reduce((hash, chunk) => hash.update(chunk), createHash("sha256"));
    return [`sha256:${hash.digest("hex")}`, chunks];
  }));
  const sources = new PackSources();
  const amd64 = [...contents.keys()].map((digest) => ({ digest, size: layerMegabytes * 1e6 }));
  sources.addImage("registry.k8s.io/kube-proxy:v1.36.8", ["amd64"], { amd64 });
  const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen: () => {} }, (request) => {
    const chunks = contents.get(new URL(request.url).pathname.split("/").at(-1) ?? "");
    return chunks ? new Response(ReadableStream.from(chunks)) : sources.respond(request);
  });
  return {
    definition: sources.definition(`http://127.0.0.1:${server.addr.port}`),
    [Symbol.asyncDispose]: () => server.shutdown(),
  };
}

/** Writes such a pack, and renders a definition with it for the lab's masters. @returns its size in bytes */
export async function defineLargePack(admin: Administrator, layers?: number): Promise<number> {
  await using sources = serveLargeSources(layers);
  // Its packages are not real, so neither the checks nor an installation could pass.
  await admin.redefine({
    ...sources.definition,
    masters: masters.map(addressOf),
    ignorePreflight: checkIds,
  });
  const command = [...hakubeCommand(), "pack", "--json", "-o", "site.tar", ...smallPack];
  const { sha256, size } = JSON.parse(await outputOf(command, { cwd: admin.directory }));
  await admin.redefine({ pack: { file: "./site.tar", sha256 } });
  await admin.succeed("render");
  return size;
}

/** Measures `hakube install` from its start until all masters have the pack. Then it removes the pack from them. */
export async function measureUpload(
  { directory: cwd }: Administrator,
  program: readonly string[],
  ...options: string[]
): Promise<Measurement> {
  const onMasters = async (script: string): Promise<void> => {
    for (const name of masters) await expectSuccess(onMachine(name, "sh", "-ec", script));
  };
  // Without this program, the command ends where it would start the boot scripts.
  await onMasters("ln -sf /bin/false /usr/local/sbin/systemd-run");
  const command = [...program, "install", "--yes", "--accept-new-host-keys", ...options];
  const result = await runProgram([...enterLab, ...timed(command)], { cwd });
  await onMasters("rm -rf /var/lib/hakube-mirror");
  return measurementOf(command, { ...result, code: 0 }, /(: has the pack.*){3}/s);
}
