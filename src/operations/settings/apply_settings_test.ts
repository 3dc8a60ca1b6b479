import assert from "node:assert/strict";
import { skippedOutcome } from "../../runs/node_outcome.ts";
import type { ScriptInputs } from "../../runs/script_runs.ts";
import { RunSequence } from "../sequence.ts";
import { applySettings, type EncryptionStart } from "./apply_settings.ts";

/** Changes two masters and three workers. The run whose log line is `failing` fails. @returns what happened, in order */
async function play(
  stage?: EncryptionStart["stage"] | "off",
  failing?: string,
  oldAddresses: readonly string[] = [],
  needsNodeCertificates = false,
  changesKubelet = false,
): Promise<string[]> {
  const log: string[] = [];
  const run = (node: string, script: string, inputs: ScriptInputs = {}) => {
    const text = `${node} ${script}${inputs.first === "yes" ? " first" : ""}${
      inputs.kubelet ? `, kubelet ${inputs.kubelet}` : ""
    }`;
    log.push(text);
    const state = text === failing ? "failed" as const : "ok" as const;
    return Promise.resolve({ ...skippedOutcome(node, ""), state });
  };
  const advance = (next: string) => Promise.resolve(void log.push(next));
  await applySettings(new RunSequence({ run }), {
    masters: ["m0", "m1"],
    workers: ["w0", "w1", "w2"],
    maxUnavailable: 2,
    oldAddresses,
    needsNodeCertificates,
    changesKubelet,
    changesKubeProxy: false,
    encryption: stage === "off" ? undefined : { keyName: "key1", stage, advance },
  });
  return log;
}

const masters = ["m0 apply_settings first", "m1 apply_settings"];
const workers = ["w0 apply_settings", "w1 apply_settings", "w2 apply_settings"];
const encryption = ["m0 use_keys", "m1 use_keys", "m0 rewrite_secrets"];

Deno.test("applySettings() changes masters one by one, then workers", async () => {
  assert.deepEqual(await play("off"), [...masters, ...workers]);
});

Deno.test("applySettings() makes a new address work on all nodes before anything uses it", async () => {
  const first = ["m0", "m1", "w0", "w1", "w2"].map((name) => `${name} api_address`);
  assert.deepEqual(await play("off", undefined, ["10.0.0.9:6443"]), [
    ...first,
    ...masters,
    ...workers,
  ]);
  assert.deepEqual(await play("off", "w0 api_address", ["10.0.0.9:6443"]), first);
});

Deno.test("applySettings() signs the certificates of all kubelets before API servers check them", async () => {
  const first = ["m0", "m1", "w0", "w1", "w2"].map((name) => `${name} renew_kubelet`);
  assert.deepEqual(await play("off", undefined, [], true), [...first, ...masters, ...workers]);
  assert.deepEqual(await play("off", "w1 renew_kubelet", [], true), first);
});

Deno.test("applySettings() starts nothing after a failure", async () => {
  assert.deepEqual(await play("off", masters[0]), masters.slice(0, 1));
});

Deno.test("applySettings() encrypts nothing before all masters can read it", async () => {
  const all = ["accepted", ...masters, "used", ...encryption, ...workers];
  assert.deepEqual(await play(), all);
  assert.deepEqual(await play(undefined, masters[1]), ["accepted", ...masters]);
  assert.deepEqual(await play("accepted"), all.slice(1));
  assert.deepEqual(await play("used"), [...masters, ...encryption, ...workers]);
});

Deno.test("applySettings() tries the settings of the kubelets on one worker, and undoes them if they fail", async () => {
  const tried = [
    ...masters.map((run) => `${run}, kubelet later`),
    "w0 apply_settings, kubelet first",
  ];
  const others = ["m0", "m1", "w1", "w2"].map((name) => `${name} apply_settings`);
  assert.deepEqual(await play("off", undefined, [], false, true), [...tried, ...others]);
  assert.deepEqual(await play("off", tried[2], [], false, true), [...tried, "m0 undo_settings"]);
});
