import assert from "node:assert/strict";
import type { EtcdInput } from "../keys/etcd_keys.ts";
import { checkEtcdSettings } from "./check_etcd.ts";

Deno.test("checkEtcdSettings() refuses what cannot work, also together with a default", () => {
  const cases: [EtcdInput, string][] = [
    [{ quotaBytes: "8Gi", heartbeatInterval: "200ms" }, ""],
    [{ quotaBytes: 8589934592, heartbeatInterval: "1s", electionTimeout: "5s" }, ""],
    [{ quotaBytes: 8 }, "error"],
    [{ quotaBytes: "9Gi" }, "warning"],
    [{ heartbeatInterval: "0.2s", electionTimeout: "1s500ms" }, ""],
    [{ heartbeatInterval: "201ms" }, "error"],
    [{ heartbeatInterval: "0ms" }, "error"],
    [{ electionTimeout: "499ms" }, "error"],
    [{ electionTimeout: "50s" }, "warning"],
    [{ electionTimeout: "51s" }, "error"],
  ];
  for (const [etcd, expected] of cases) {
    assert.equal(
      checkEtcdSettings({ etcd }).map(({ severity }) => severity).join(),
      expected,
      JSON.stringify(etcd),
    );
  }
});
