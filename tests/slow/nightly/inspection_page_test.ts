// needs: chromium
import assert from "node:assert/strict";
import { join } from "node:path";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { samplesDirectory } from "../../support/rendered_samples.ts";
import { Browser, type PageView } from "../../support/browser.ts";
import { Workstation } from "../../support/in_process/workstation.ts";

/** Measures how much wider the page is than its window, and what is visible. */
const expression = `({
  overflow: document.documentElement.scrollWidth - innerWidth,
  background: getComputedStyle(document.body).backgroundColor,
  images: [...document.querySelectorAll("svg")].filter((svg) => svg.checkVisibility()).length,
  steps: document.querySelectorAll(".steps > li").length,
  scripts: document.scripts.length,
})`;

interface PageFacts {
  readonly overflow: number;
  readonly background: string;
  readonly images: number;
  readonly steps: number;
  readonly scripts: number;
}

/** Reads the width and height from the first chunk of a PNG. */
function pngSize(png: Uint8Array): [number, number] {
  const view = new DataView(png.buffer, png.byteOffset);
  return [view.getUint32(16), view.getUint32(20)];
}

Deno.test("the inspection page opens in a browser without console messages, requests or a scroll bar", async () => {
  const directory = await Deno.makeTempDir();
  try {
    await using browser = await Browser.start();
    for (const sample of ["ha", "aws", "site-with-mirrors"]) {
      const page = join(directory, `${sample}.html`);
      await new Workstation({ files: denoFiles }).succeed(...[
        "inspect",
        join(samplesDirectory, `${sample}.json`),
        "--html",
        page,
      ], ...["--assets-dir", join(directory, "assets")]);
      const backgrounds = new Set<string>();
      for (const width of [1280, 400]) {
        for (const scheme of ["light", "dark"] as const) {
          const opened = await browser.open(page, { width, scheme }, expression);
          const { overflow, background, images, steps, scripts } = opened.value as PageFacts;
          const description = `${sample}, ${width} pixels, ${scheme}`;
          assert.deepEqual([opened.messages, opened.requests], [[], []], description);
          assert.deepEqual([overflow, images, scripts], [0, 1, 0], description);
          assert.ok(steps > 15, description);
          assert.equal(pngSize(opened.screenshot)[0], width, description);
          assert.ok(pngSize(opened.screenshot)[1] > 2000, description);
          backgrounds.add(background);
        }
      }
      assert.equal(backgrounds.size, 2, "light and dark have different backgrounds");
    }
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});

Deno.test("the steps of the inspection page open with the keyboard, and are open in print", async () => {
  const directory = await Deno.makeTempDir();
  try {
    const page = join(directory, "cluster.html");
    await new Workstation({ files: denoFiles }).succeed(...[
      "inspect",
      join(samplesDirectory, "ha.json"),
      "worker1",
      "--html",
      page,
    ], ...["--assets-dir", join(directory, "assets")]);
    const text = await Deno.readTextFile(page);
    const links = text.split("<a href=").length - 1;
    await using browser = await Browser.start();
    const visibleScripts = `[...document.querySelectorAll(".inside > details:last-child pre")]
      .filter((script) => script.checkVisibility()).length`;
    const view = { width: 1280, scheme: "light" } as const;
    const open = async (more: Partial<PageView>) =>
      (await browser.open(page, { ...view, ...more }, visibleScripts)).value;
    assert.equal(await open({}), 0);
    const tabs = Array.from({ length: links + 1 }, () => "Tab" as const);
    assert.equal(await open({ keys: [...tabs, "Enter"] }), 1);
    assert.equal(await open({ isPrinted: true }), text.split('class="toggle"').length - 1);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});
