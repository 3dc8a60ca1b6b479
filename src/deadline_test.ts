import { equal, rejects } from "node:assert/strict";
import { unlessAborted, withDeadline } from "./deadline.ts";

Deno.test("withDeadline() returns a result that arrives in time", async () => {
  equal(await withDeadline(Promise.resolve(1), 10, () => new Error("late")), 1);
});

Deno.test("withDeadline() throws its own error when the time is up", async () => {
  await rejects(withDeadline(new Promise(() => {}), 0, () => new Error("late")), /late/);
});

Deno.test("withDeadline() throws the error of the work", async () => {
  await rejects(
    withDeadline(Promise.reject(new Error("broken")), 10, () => new Error("late")),
    /broken/,
  );
});

Deno.test("unlessAborted() throws for a signal that was aborted before", async () => {
  const stopped = new Error("stopped");
  await rejects(unlessAborted(new Promise(() => {}), AbortSignal.abort(), stopped), /stopped/);
});
