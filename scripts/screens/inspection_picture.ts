import { join } from "node:path";
import { denoFiles } from "../../src/adapters/deno_files.ts";
import { runInProcess } from "../../tests/support/fakes/cli_context.ts";
import { Browser } from "../../tests/support/browser.ts";
import { repositoryRoot } from "../repository_files.ts";

/** Has the lines that the picture shows, so that a test without a browser can compare them with the page. */
export const inspectionText = "tests/cli/screens/inspect.txt";

/** Opens one short step, removes all but the step before it, and returns the text that is left. */
const openStep = `
  const steps = [...document.querySelectorAll("#master-master0 .steps > li")];
  const index = steps.findIndex((step) => step.querySelector("strong").textContent === "file-modes");
  steps[index].querySelector("details").open = true;
  steps[0].parentElement.replaceChildren(steps[index - 1], steps[index]);
  const list = steps[index].parentElement;
  document.querySelector("main").replaceChildren(list);
  document.querySelectorAll("body > :not(main)").forEach((element) => element.remove());
  document.body.innerText;
`;

/** Writes the page of `hakube inspect --html` for samples/ha.json into a directory, and returns its path. */
export async function writeInspectionPage(directory: string): Promise<string> {
  const page = join(directory, "cluster.html");
  const { code, stderr } = await runInProcess([
    ...["inspect", `${repositoryRoot}samples/ha.json`, "--html", page],
    ...["--assets-dir", join(directory, "assets")],
  ], { files: denoFiles });
  if (code !== 0) throw new Error(stderr);
  return page;
}

/** Updates `docs/images/inspect.webp`: a part of that page. */
if (import.meta.main) {
  const directory = await Deno.makeTempDir();
  try {
    const page = await writeInspectionPage(directory);
    await using browser = await Browser.start();
    const view = { width: 860, height: 1, scheme: "light", forPublication: true } as const;
    const { screenshot, value } = await browser.open(page, view, openStep);
    await Deno.writeFile(`${repositoryRoot}docs/images/inspect.webp`, screenshot);
    await Deno.writeTextFile(`${repositoryRoot}${inspectionText}`, `${value}\n`);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}
