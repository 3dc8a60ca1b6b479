import { goldenDirectory, goldenFiles, sampleNames } from "../../support/rendered_samples.ts";

/** Updates all golden files, and removes obsolete ones. */

for await (const { name, isDirectory } of Deno.readDir(goldenDirectory)) {
  if (isDirectory) await Deno.remove(`${goldenDirectory}/${name}`, { recursive: true });
}
for (const sample of await sampleNames()) {
  await Deno.mkdir(`${goldenDirectory}/${sample}`);
  for (const [name, text] of await goldenFiles(sample)) {
    await Deno.writeTextFile(`${goldenDirectory}/${sample}/${name}`, text);
  }
}
