import assert from "node:assert/strict";
import { stageLine } from "./progress.ts";
import {
  adviceNotice,
  buildNotice,
  introduction,
  mirrorReason,
  nextSteps,
  notPossible,
  resumeHint,
  sampleOnly,
} from "./texts.ts";

const npx = "npx --yes deno@2.9.6 task demo";

Deno.test("all texts of the demo fit into 80 columns", () => {
  const texts = [
    ...[1, 3].flatMap((masters) =>
      [0, 1, 80].flatMap((workers) => [
        ...introduction({ masters, workers }),
        ...nextSteps(1234, { masters, workers }, `${npx}:down`),
      ])
    ),
    ...mirrorReason([]),
    ...mirrorReason(["pkgs.k8s.io", "download.docker.com", "registry.k8s.io", "github.com"]),
    ...buildNotice("mirror", false),
    ...buildNotice("programs", false),
    ...buildNotice("programs", true),
    adviceNotice,
    ...notPossible(["there is no disk"], "Add a disk."),
    ...resumeHint(npx, `${npx}:down`),
    ...(["system", "distribution", "root"] as const).flatMap((why) => sampleOnly(why, npx)),
    stageLine("✓", "kubeconfig", "x".repeat(200), 12_345),
  ];
  const wide = texts.filter((line) => [...line].length > 80);
  assert.deepEqual(wide, []);
});

Deno.test("introduction() counts the nodes, and leaves out workers if there are none", () => {
  assert.match(
    introduction({ masters: 3, workers: 1 })[0] ?? "",
    /: 3 masters and 1 worker\.$/,
  );
  assert.match(introduction({ masters: 1, workers: 0 })[0] ?? "", /: 1 master\.$/);
});

Deno.test("mirrorReason() names the servers that do not answer, or the option", () => {
  assert.match(mirrorReason(["pkgs.k8s.io"]).join("\n"), /do not answer:\n +pkgs\.k8s\.io\n/);
  assert.match(mirrorReason([]).join("\n"), /As you chose/);
});

Deno.test("buildNotice() announces a compilation only if programs are missing", () => {
  assert.match(buildNotice("programs", false).join("\n"), /compiles Kubernetes/);
  assert.match(buildNotice("programs", true).join("\n"), /downloads Kubernetes/);
  assert.doesNotMatch(buildNotice("mirror", false).join("\n"), /compiles/);
  assert.deepEqual(buildNotice("nothing", false), []);
});

Deno.test("stageLine() keeps its columns, whatever a program prints", () => {
  assert.equal(stageLine("✓", "x", "\x1b[31ma\tb", 1.9).length, stageLine("✓", "x", "", 0).length);
});

Deno.test("nextSteps() suggests stopping a master only if the cluster tolerates it", () => {
  const text = (masters: number) => nextSteps(1, { masters, workers: 0 }, "down").join("\n");
  assert.match(text(3), /kill m0/);
  assert.doesNotMatch(text(1), /kill/);
  assert.doesNotMatch(text(3), /w0/);
});

Deno.test("sampleOnly() suggests sudo if only root is missing", () => {
  assert.match(sampleOnly("root", npx).join("\n"), /sudo npx/);
  assert.doesNotMatch(sampleOnly("system", npx).join("\n"), /sudo/);
});
