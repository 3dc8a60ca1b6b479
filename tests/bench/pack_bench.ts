import { createHash } from "node:crypto";
import { PackSources } from "../fakes/pack_sources.ts";
import { smallPack } from "../fakes/packing.ts";
import { packName } from "./bench_goals.ts";
import type { BenchPrograms } from "./bench_programs.ts";
import { Sampler, type Samples } from "./measure.ts";

const megabyte = new Uint8Array(1e6);
const chunks = Array.from({ length: 2000 }, () => megabyte);

/** Measures `pack` with a layer of 2 GB, from a server on loopback. */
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
  const directory = await Deno.makeTempDir();
  try {
    const definition = sources.definition(`http://127.0.0.1:${server.addr.port}`);
    await Deno.writeTextFile(`${directory}/cluster.json`, JSON.stringify(definition));
    const sampler = new Sampler(directory, { ...Deno.env.toObject(), NO_PROXY: "*" });
    await sampler.take(packName, [...chosen, "pack", ...smallPack]);
    return sampler.samples;
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}
