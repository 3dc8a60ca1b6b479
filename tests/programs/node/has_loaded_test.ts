// needs: node namespaces
import assert from "node:assert/strict";
import { ScriptedNode } from "../../support/node/scripted_node.ts";

Deno.test("has_loaded finds a file that changed after its service was last reloaded", async () => {
  await using node = await ScriptedNode.make();
  // The format of systemctl.
  await node.addProgram("systemctl", "date --date=@1700000000 '+%a %Y-%m-%d %H:%M:%S %Z'");
  await node.node.shell("touch --date=@1700000000 /run/same; touch --date=@1700000001 /run/newer");
  const loaded = await node.call("has_loaded", "keepalived", "/run/same");
  assert.equal(loaded.code, 0, loaded.stderr);
  const { code, stderr } = await node.call("has_loaded", "keepalived", "/run/same", "/run/newer");
  assert.equal(code, 1);
  assert.match(stderr, /keepalived has not loaded \/run\/newer since it changed/);
});

Deno.test("has_loaded does not depend on what date thinks that the name of a time zone means", async () => {
  await using node = await ScriptedNode.make();
  await node.addProgram("systemctl", "printf '%(%a %F %T %Z)T\\n' 1782000000");
  await node.node.shell("touch --date=@1781999940 /run/old; touch --date=@1782000060 /run/new");
  // As in Shanghai, London and Hong Kong, whose names some versions of date take for other zones. GNU's date
  // prefers the local meaning, so it must not know the zone.
  await node.addProgram("date", 'TZ=UTC exec /bin/date "$@"');
  for (const zone of ["CST-8", "IST-1", "HKT-8"]) {
    const check = (file: string) =>
      node.node.shell(`TZ=${zone} bash /run/script.sh has_loaded x ${file}`);
    assert.deepEqual(
      [(await check("/run/old")).code, (await check("/run/new")).code],
      [0, 1],
      zone,
    );
  }
});
