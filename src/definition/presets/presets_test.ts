import assert from "node:assert/strict";
import { parsePresets, presetEntries, presetNames, presetPosition } from "./presets.ts";

Deno.test("parsePresets() takes all for the four presets that released scripts expect", () => {
  const four = ["metrics-server", "local-storage", "metallb", "traefik"];
  assert.deepEqual(parsePresets("all"), four);
  assert.deepEqual(parsePresets("flux,all cert-manager"), [...four, "cert-manager", "flux"]);
});

Deno.test("presetPosition() gives two presets the same order, whichever is added first", () => {
  for (const first of presetNames) {
    for (const second of presetNames.filter((name) => name !== first)) {
      const [addons, added] = [presetEntries([first], []), presetEntries([second], [])];
      assert.deepEqual(
        addons.toSpliced(presetPosition(addons, added), 0, ...added),
        presetEntries(parsePresets(`${first},${second}`), []),
      );
    }
  }
});

Deno.test("presetPosition() stays before the user's add-ons if they end with flux", () => {
  const addons = ["metrics-server", "web", "flux"].map((name) => ({ name }));
  assert.equal(presetPosition(addons, presetEntries(["traefik", "cert-manager"], [])), 1);
});
