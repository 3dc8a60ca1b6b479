import assert from "node:assert/strict";
import { resolvedDefinition } from "../../tests/fakes/resolved_definition.ts";
import type { Mirror } from "../definition/cluster_definition.ts";
import { flannel } from "../plan/network/flannel.ts";
import { withEarlierImages } from "./measure_earlier_images.ts";
import { imageSource } from "./measurements.ts";
import type { FetchResult, PreflightSession } from "./preflight_protocol.ts";

const mirror: Mirror = {
  url: "https://mirror.example",
  keyFingerprint: undefined,
  sha256: {},
  ca: undefined,
  credentialsFile: undefined,
};
const { hooks, mirrors } = resolvedDefinition();
const definition = resolvedDefinition({
  hooks: { ...hooks, networkProvider: { reference: "flannel", source: "bundled", text: "" } },
  mirrors: { ...mirrors, manifests: { flannel: mirror }, images: { "ghcr.io": mirror } },
});
const [{ images }] = flannel.releases;

function answer(status: number): FetchResult {
  return { status, message: "", server: "" };
}

/** The images that preflight reports on, if the mirror answers with these statuses. */
async function reported(current: number, earlier: readonly number[]): Promise<string[]> {
  const sources = images.map((image) => ({
    source: imageSource(image, definition),
    result: answer(current),
  }));
  const ask = () => Promise.resolve({ fetch: earlier.map(answer) });
  const session = { ask } as unknown as PreflightSession;
  const result = await withEarlierImages(sources, session, { definition, credentials: new Map() });
  return result.map(({ source }) => source.name);
}

Deno.test("withEarlierImages() accepts a mirror with all images of an earlier release", async () => {
  assert.deepEqual(await reported(404, [200, 200]), flannel.earlierReleases?.[0]?.images);
  assert.deepEqual(await reported(404, [200, 404]), images);
  assert.deepEqual(await reported(200, [200, 200]), images);
});
