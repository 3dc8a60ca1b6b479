import { createHash } from "node:crypto";
import { PackSources } from "../../support/fakes/pack_sources.ts";
import { smallPack } from "../../support/fakes/packing.ts";
import { InstallSite, renderTestAssets } from "../../support/ssh/install_site.ts";
import { outputOf } from "../../support/run_program.ts";
import { packName, uploadName } from "./bench_goals.ts";
import type { BenchPrograms } from "./bench_programs.ts";
import { Sampler, type Samples } from "./measure.ts";

const megabyte = new Uint8Array(1e6);
const chunks = Array.from({ length: 2000 }, () => megabyte);

/** Measures `pack` with a layer of 2 GB, from a server on loopback, and then its upload through sshd. Needs root. */
export async function benchPack({ chosen }: BenchPrograms): Promise<Samples> {
  const hash = chunks.reduce((hash, chunk) => hash.update(chunk), createHash("sha256"));
  const layer = { digest: `sha256:${hash.digest("hex")}`, size: 2e9 };
  const sources = new PackSources();
  sources.addImage("registry.k8s.io/kube-proxy:v1.36.8", ["amd64"], { amd64: layer });
  await using server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen: () => {} },
    (request) =>
      request.url.includes(layer.digest)
        ? new Response(ReadableStream.from(chunks))
        : sources.respond(request),
  );
  await using site = await InstallSite.make({ masters: 3, workers: 0 });
  const path = `${site.directory}/cluster.json`;
  const definition = {
    ...sources.definition(`http://127.0.0.1:${server.addr.port}`),
    ...JSON.parse(await Deno.readTextFile(path)),
  };
  await Deno.writeTextFile(path, JSON.stringify(definition));
  const sampler = new Sampler(site.directory, site.environment);
  await sampler.take(packName, [...chosen, "pack", "-o", "site.tar", ...smallPack]);

  const [sha256] = (await outputOf(["sha256sum", `${site.directory}/site.tar`])).split(" ");
  const pack = { file: "./site.tar", sha256 };
  await Deno.writeTextFile(path, JSON.stringify({ ...definition, pack }));
  await renderTestAssets(site.directory);
  await sampler.take(uploadName, [...chosen, "install", "--accept-new-host-keys"], /has the pack/);
  return sampler.samples;
}
