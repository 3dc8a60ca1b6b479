import assert from "node:assert/strict";
import { drilled } from "../../../../tests/support/samples/drilled.ts";
import { denoFiles } from "../../../adapters/deno_files.ts";
import { readPageTemplate } from "../../../assets/page_template.ts";
import { drillPage, timelinePicture } from "./drill_page.ts";

const template = await readPageTemplate(denoFiles, "drill");

Deno.test("drillPage() loads nothing and runs no scripts", () => {
  const page = drillPage(drilled({ seconds: 3 }), template);
  assert.doesNotMatch(page, /<script|<img|https?:|@import|undefined|NaN/i);
  assert.match(page, /content="default-src 'none';/);
});

Deno.test("drillPage() contains the result, key figures, and a timeline for each master", () => {
  const page = drillPage(drilled({ seconds: 3 }), template);
  assert.match(page, /class="state well">Passed: after the loss of any master/);
  assert.match(page, /<dd>6 of 60<\/dd>/);
  assert.equal(page.match(/<svg /g)?.length, 2, "one for wide windows, one for narrow ones");
  const failed = drillPage(drilled({ seconds: 6 }), template);
  assert.match(failed, /class="state bad">Failed</);
  assert.match(failed, /<li>writes failed for 6\.0 s after m0 stopped; the limit is 5 s<\/li>/);
});

Deno.test("drillPage() escapes names", () => {
  const page = drillPage(
    drilled({ seconds: 3, clusterName: `<script>alert("x")</script>` }),
    template,
  );
  assert.doesNotMatch(page, /<script/);
  assert.match(page, /&lt;script&gt;alert\(&quot;x&quot;\)/);
});

const [report] = drilled({ seconds: 3 }).masters;
if (report === undefined) throw new Error("the report has no masters");

Deno.test("timelinePicture() combines consecutive writes with the same result", () => {
  const { rects, paths } = timelinePicture(report.timeline, {
    width: 400,
    seconds: 30,
    maxSeconds: 5,
  });
  assert.deepEqual(rects.map(({ look }) => look), ["away", "ok", "failed", "ok"]);
  assert.equal(rects[2]?.title, "6 writes failed in 3.0 s");
  assert.equal(paths.length, 1, "the line for the limit");
});

Deno.test("timelinePicture() stays within its width, and keeps labels apart", () => {
  for (const width of [1000, 400]) {
    for (const seconds of [30, 95, 600]) {
      const { rects, texts } = timelinePicture(report.timeline, { width, seconds, maxSeconds: 5 });
      for (const rect of rects) assert.ok(Number(rect.x) + Number(rect.width) <= width + 2);
      const ticks = texts.slice(2).map(({ x }) => Number(x));
      assert.ok(ticks.length >= 3 && ticks.length <= 1 + width / 70, `${ticks}`);
    }
  }
});
