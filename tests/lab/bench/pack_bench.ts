import { smallPack } from "../../support/fakes/packing.ts";
import { InstallSite, renderTestAssets } from "../../support/ssh/install_site.ts";
import { outputOf } from "../../support/run_program.ts";
import { packName, uploadName } from "./bench_goals.ts";
import type { BenchPrograms } from "./bench_programs.ts";
import { serveLargeSources } from "./large_pack.ts";
import { Sampler, type Samples } from "./measure.ts";

/** Measures `pack` with 2 GB of layers, from a server on loopback, and then its upload through sshd. Needs root. */
export async function benchPack({ chosen }: BenchPrograms): Promise<Samples> {
  await using sources = serveLargeSources();
  await using site = await InstallSite.make({ masters: 3, workers: 0 });
  const path = `${site.directory}/cluster.json`;
  const definition = {
    ...sources.definition,
    ...JSON.parse(await Deno.readTextFile(path)),
  };
  await Deno.writeTextFile(path, JSON.stringify(definition));
  const sampler = new Sampler(site.directory, site.environment);
  await sampler.take(packName, [...chosen, "pack", "-o", "site.tar", ...smallPack]);

  const [sha256] = (await outputOf(["sha256sum", `${site.directory}/site.tar`])).split(" ");
  const pack = { file: "./site.tar", sha256 };
  await Deno.writeTextFile(path, JSON.stringify({ ...definition, pack }));
  await renderTestAssets(site.directory);
  await sampler.take(
    uploadName,
    [...chosen, "install", "--yes", "--accept-new-host-keys"],
    /has the pack/,
  );
  return sampler.samples;
}
