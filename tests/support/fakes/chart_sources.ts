import { Buffer } from "node:buffer";
import { gzipSync } from "node:zlib";
import { pack } from "tar-stream";
import { stringify } from "yaml";
import { sha256 } from "../../../src/assets/digest.ts";
import { Packing } from "./packing.ts";

/**
 * Servers in memory with the chart `shop`, in the repository `/charts` and in the registry below `/team`.
 * `addon_downloads_test.ts` has real ones.
 */
export async function chartSources(
  ...versions: string[]
): Promise<Packing & { sums: Record<string, string> }> {
  const packing = Object.assign(new Packing(), { sums: {} as Record<string, string> });
  const { sources: { files }, sums } = packing;
  const mediaType = "application/vnd.cncf.helm.chart.content.v1.tar+gzip";
  for (const version of versions) {
    const tar = pack();
    tar.entry(
      { name: "shop/Chart.yaml", mtime: new Date(0) },
      stringify({ name: "shop", version }),
    );
    tar.finalize();
    const chunks = await Array.fromAsync(tar as AsyncIterable<Uint8Array>);
    // Without compression, the checksum is the same on every machine.
    const archive = gzipSync(Buffer.concat(chunks), { level: 0 });
    const digest = `sha256:${sums[version] = sha256(archive)}`;
    files.set(`/charts/files/${version}.tgz`, archive).set(`/v2/team/shop/blobs/${digest}`, archive)
      .set(
        `/v2/team/shop/manifests/${version}`,
        JSON.stringify({ layers: [{ mediaType, digest }] }),
      );
  }
  const shop = versions.map((version) => ({
    version,
    urls: [`files/${version}.tgz`],
    digest: sums[version],
  }));
  const moved = [{ version: "1.0.0", urls: ["oci://registry.example/team/moved:1.0.0"] }];
  files.set("/charts/index.yaml", stringify({ entries: { moved, shop } }))
    .set(
      "/v2/team/shop/tags/list",
      JSON.stringify({ tags: [...versions, "latest", "sha256-1.sig"] }),
    )
    .set("/page/index.yaml", "<html>").set("/v2/team/image/tags/list", "<html>")
    .set("/v2/team/image/manifests/1.0.0", '{"layers":[]}');
  return packing;
}
