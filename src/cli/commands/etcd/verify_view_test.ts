import assert from "node:assert/strict";
import { describeReport } from "./verify_view.ts";

Deno.test("the last line of etcd verify says if an upgrade has to come first", () => {
  const lastLine = (isLaterRelease: boolean, restorable = true) =>
    `${
      describeReport({
        kind: "SnapshotReport",
        clusterName: "lab",
        snapshot: { name: "lab.db", size: 1, sha256: "ab".repeat(32) },
        node: "m0",
        restorable,
        problems: [],
        hints: [],
        objects: [],
        dataBytes: 1,
        alarms: [],
        differences: {
          missingKeys: [],
          oldKeys: [],
          outdatedSecrets: 0,
          outdatedTokens: 0,
          otherCA: false,
          joinTokens: false,
          settings: [],
          otherKubernetes: { version: "1.37.3", isLaterRelease },
        },
      })
    }`.trimEnd().split("\n").at(-1) ?? "";
  assert.match(lastLine(true), /can be restored with these assets, after an upgrade/);
  assert.match(lastLine(false), /can be restored with these assets\.$/);
  assert.match(lastLine(true, false), /cannot be restored with these assets\.$/);
});
