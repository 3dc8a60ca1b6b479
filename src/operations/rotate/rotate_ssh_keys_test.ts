import assert from "node:assert/strict";
import { ConnectionError } from "../../errors.ts";
import { skippedOutcome } from "../../runs/node_outcome.ts";
import { rotateSshKeys } from "./rotate_ssh_keys.ts";

const keys = ["m0", "m1", "w0"].map((nodeName) => ({
  nodeName,
  privateKey: `private ${nodeName}`,
  publicLine: `public ${nodeName}`,
}));

Deno.test("rotateSshKeys() removes an old key only after a login with the new one", async () => {
  const events: string[] = [];
  const record = (what: string) => (nodes: readonly { nodeName: string }[]) => {
    events.push(`${what} ${nodes.map(({ nodeName }) => nodeName).join(" ")}`);
    return Promise.resolve();
  };
  const outcomes = await rotateSshKeys(keys, {
    runs: {
      run: (node, _operation, inputs) => {
        if (inputs?.["removeOld"] === "yes") events.push(`remove ${node}`);
        const state = node === "w0" ? "unreachable" : "ok";
        return Promise.resolve({ ...skippedOutcome(node, ""), state, message: undefined });
      },
    },
    assets: { adopt: record("adopt"), finish: record("finish") },
    logIn: ({ nodeName }) =>
      nodeName === "m1"
        ? Promise.reject(new ConnectionError("login-refused", "refused"))
        : Promise.resolve(),
    onEvent: () => {},
  });
  assert.deepEqual(events, ["adopt m0", "remove m0", "finish m0"]);
  assert.deepEqual(outcomes.map(({ state }) => state), ["ok", "failed", "unreachable"]);
  assert.match(outcomes[1]?.message ?? "", /the old one stays: refused/);
});
