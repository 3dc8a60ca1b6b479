import assert from "node:assert/strict";
import { findImages, updatedImages } from "./found_images.ts";

Deno.test("findImages() reads a key that a chart has twice, and skips Secrets", () => {
  const pod = "kind: Pod\nkind: Pod\nspec: { containers: [{ image: a/b }, { image: auto }] }";
  const secret = "kind: Secret\nstringData: { image: 'user:password' }";
  assert.deepEqual(findImages([`${pod}\n---\n${secret}\n---\n[`]), {
    images: ["docker.io/a/b:latest"],
    mentioned: ["auto"],
    apis: [],
    unread: 1,
  });
});

Deno.test("updatedImages() keeps all versions of an image if several can be meant", () => {
  const listed = ["quay.io/db:15", "quay.io/db:17"];
  assert.deepEqual(updatedImages(listed, { images: ["quay.io/db:18"], mentioned: [] }), [
    ...listed,
    "quay.io/db:18",
  ]);
});
