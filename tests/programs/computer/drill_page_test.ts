// needs: chromium
import assert from "node:assert/strict";
import { join } from "node:path";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { readPageTemplate } from "../../../src/assets/page_template.ts";
import { drillPage } from "../../../src/features/drill/cli/drill_page.ts";
import { drilled } from "../../support/samples/drilled.ts";
import { Browser } from "../../support/browser.ts";

/** Measures how much wider the page is than its window, and what is visible. */
const expression = `({
  overflow: document.documentElement.scrollWidth - innerWidth,
  background: getComputedStyle(document.body).backgroundColor,
  images: [...document.querySelectorAll("svg")].filter((svg) => svg.checkVisibility()).length,
})`;

Deno.test("the drill page opens in a browser without console messages, requests or a scroll bar", async () => {
  const directory = await Deno.makeTempDir();
  try {
    await using browser = await Browser.start();
    const template = await readPageTemplate(denoFiles, "drill");
    for (const seconds of [0, 3, 8]) {
      const path = join(directory, `${seconds}.html`);
      await Deno.writeTextFile(path, drillPage(drilled({ seconds }), template));
      const backgrounds = new Set<string>();
      for (const width of [1280, 400]) {
        for (const scheme of ["light", "dark"] as const) {
          const { messages, requests, value } = await browser.open(
            path,
            { width, scheme },
            expression,
          );
          const { overflow, background, images } = value as {
            readonly overflow: number;
            readonly background: string;
            readonly images: number;
          };
          const description = `${seconds} s, ${width} pixels, ${scheme}`;
          assert.deepEqual([messages, requests, overflow, images], [[], [], 0, 1], description);
          backgrounds.add(background);
        }
      }
      assert.equal(backgrounds.size, 2, "light and dark have different backgrounds");
    }
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});
