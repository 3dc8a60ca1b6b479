import { join } from "node:path";
import { denoFiles } from "../../src/adapters/deno_files.ts";
import { runInProcess } from "../../tests/fakes/cli_context.ts";
import { Browser } from "../../tests/integration/browser.ts";
import { repositoryRoot } from "../repository_files.ts";

/** Opens a step, and removes everything that would make the picture too long. */
const openStep = `
  const steps = [...document.querySelectorAll(".steps > li")];
  steps[2].querySelector("details").open = true;
  steps.slice(3).forEach((step) => step.remove());
  document.querySelectorAll("header > :not(h1, .kicker), .pictures, .nodes, #master-master0 > :is(p, details)")
    .forEach((element) => element.remove());
  document.querySelectorAll("main > :not(#master-master0), footer")
    .forEach((element) => element.remove());
  document.querySelector("section").style.margin = "1rem 0";
`;

/** Updates `docs/images/inspect.webp`: a part of the page that `hakube inspect --html` writes for samples/ha.json. */
if (import.meta.main) {
  const directory = await Deno.makeTempDir();
  try {
    const page = join(directory, "cluster.html");
    const { code, stderr } = await runInProcess([
      ...["inspect", `${repositoryRoot}samples/ha.json`, "--html", page],
      ...["--assets-dir", join(directory, "assets")],
    ], { files: denoFiles });
    if (code !== 0) throw new Error(stderr);
    await using browser = await Browser.start();
    const view = { width: 860, scheme: "light", forPublication: true } as const;
    const { screenshot } = await browser.open(page, view, openStep);
    await Deno.writeFile(`${repositoryRoot}docs/images/inspect.webp`, screenshot);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}
