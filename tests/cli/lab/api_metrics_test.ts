import assert from "node:assert/strict";
import { ApiMetrics } from "../../lab/bench/api_metrics.ts";

/** @param counts of requests within 0.1 s, within 1 s, and all */
function buckets(verb: string, counts: readonly number[]): string {
  const limits = ["0.1", "1", "+Inf"];
  return counts.map((count, index) =>
    `apiserver_request_duration_seconds_bucket{resource="nodes",verb="${verb}",le="${
      limits[index]
    }"} ${count}\n`
  ).join("");
}

const earlier = new ApiMetrics(buckets("GET", [0, 0, 1000]));

Deno.test("sum() adds up all labels, and only this metric", () => {
  const text = '# TYPE total counter\ntotal{a="1"} 2\ntotal{a="2"} 1.5e+01\ntotal_bytes 7\n';
  assert.equal(new ApiMetrics(text).sum("total"), 17);
});

Deno.test("requestSeconds() counts only new requests, of all verbs but WATCH", () => {
  const text = buckets("GET", [50, 90, 1090]) + buckets("PUT", [9, 10, 10]) +
    buckets("WATCH", [0, 0, 5000]);
  const metrics = new ApiMetrics(text);
  assert.equal(metrics.requestSeconds(0.5, earlier), 0.1);
  assert.equal(metrics.requestSeconds(0.99, earlier), 1);
});

Deno.test("requestSeconds() returns Infinity for requests that took too long to measure", () => {
  assert.equal(
    new ApiMetrics(buckets("GET", [50, 90, 1100])).requestSeconds(0.99, earlier),
    Infinity,
  );
});
