import assert from "node:assert/strict";
import { ProgramFiles } from "../support/fakes/cli_context.ts";
import { Workstation } from "../support/in_process/workstation.ts";

async function scriptWith(settings: string): Promise<string> {
  const files = new ProgramFiles();
  files.edit("/site/cluster.yaml", `masters: [10.20.0.10, 10.20.0.11, 10.20.0.12]\n${settings}`);
  await new Workstation({ files }).succeed("render", "/site/cluster.yaml");
  return new TextDecoder().decode(await files.read("/site/assets/scripts/master0.sh"));
}

Deno.test("nodes keep their swap if the definition sets failSwapOn to false", async () => {
  assert.match(await scriptWith(""), /swapoff/);
  const script = await scriptWith(
    "kubeadm:\n  kubeletConfiguration:\n    failSwapOn: false\n    memorySwap: { swapBehavior: LimitedSwap }\n",
  );
  assert.doesNotMatch(script, /swapoff/);
  assert.match(script, /^failSwapOn: false$/m);
});
