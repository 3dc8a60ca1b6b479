import assert from "node:assert/strict";
import { isCustom } from "./plan_objects.ts";

Deno.test("isCustom() also knows operators whose API is below k8s.io", () => {
  const custom = [
    "objectstorage.k8s.io/v1alpha1",
    "app.k8s.io/v1beta1",
    "snapshot.storage.k8s.io/v1",
    "postgresql.cnpg.io/v1",
  ];
  const plain = ["v1", "apps/v1", "storage.k8s.io/v1", "gateway.networking.k8s.io/v1"];
  const found = [...custom, ...plain].filter((apiVersion) =>
    isCustom({ apiVersion, kind: "Any", namespace: "shop", name: "one" })
  );
  assert.deepEqual(found, custom);
});
