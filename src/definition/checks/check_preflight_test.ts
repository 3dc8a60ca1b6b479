import { deepEqual } from "node:assert/strict";
import { brokenRules } from "../../../tests/support/in_process/definition_problems.ts";

Deno.test("checkPreflight() rejects unknown checks", () => {
  deepEqual(brokenRules({ ignorePreflight: ["cpus", "memory"] }), []);
  deepEqual(brokenRules({ ignorePreflight: ["cpus", "memroy"] }), [
    "unknown-check /ignorePreflight/1",
  ]);
  deepEqual(brokenRules({ ignorePreflight: ["NumCPU"] }), ["preflight-id /ignorePreflight/0"]);
});
