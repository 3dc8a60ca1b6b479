// needs: node namespaces
import assert from "node:assert/strict";
import { ScriptedNode } from "../../support/node/scripted_node.ts";

Deno.test("an add-on that was edited in the assets gets the checksum of its real files", async () => {
  await using master = await ScriptedNode.make("addons", "master");
  await master.write("/run/here/cluster/addons/web/settings.sh", "addon_digest=defined\n");
  const digest = async (edited: string, manifest: string): Promise<string> => {
    await master.writeDecisions({ edited });
    await master.write("/run/here/cluster/addons/web/manifest.yaml", manifest);
    const load =
      `eval "$(declare -f load_addon | sed s,.here,/run/here,)"; addon=web load_addon; echo $addon_digest`;
    return (await master.call("eval", load)).stdout.trim();
  };
  assert.equal(await digest("other webshop", "a"), "defined");
  assert.equal(
    new Set(["defined", await digest("web", "a"), await digest("other web", "b")]).size,
    3,
  );
});

Deno.test("the master cuts objects out of the errors of Helm and kubectl, and keeps the cause", async () => {
  await using master = await ScriptedNode.make("addons", "master");
  const errors = [
    String
      .raw`cannot patch "db": patch: Invalid value: "{\"data\":{\"a\":\"MARKER\"},\"port\":1}": json: cannot unmarshal number`,
    'error when applying patch: {"stringData":{"a":"MARKER"}}',
    'Object: &{map["data":map["a":"MARKER"]]} is invalid',
    "Invalid value: []byte{0x4d, 0x41}: too long",
    "Deployment web is not ready [0/1]",
  ];
  await master.write("/run/errors", `${errors.join("\n")}\n`);
  const { stderr } = await master.call(
    "eval",
    "holding_lock() { cat /run/errors >&2; }; with_addon_lock any",
  );
  assert.deepEqual(stderr.trimEnd().split("\n"), [
    'cannot patch "db": patch: Invalid value: "[an object]": json: cannot unmarshal number',
    "error when applying patch: [an object]",
    "Object: [an object] is invalid",
    "Invalid value: [an object]: too long",
    "Deployment web is not ready [0/1]",
  ]);
});
