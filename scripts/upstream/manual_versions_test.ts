// needs: git
import assert from "node:assert/strict";
import { earlierHelms } from "../../src/catalog/helm.ts";
import { releases } from "../../src/catalog/kubernetes.ts";
import { podNetworks } from "../../src/catalog/pod_networks.ts";
import { outputOf } from "../../tests/support/run_program.ts";
import { catalogPins, pinsIn } from "../catalog/read_catalog.ts";
import { manualVersions } from "./manual_versions.ts";

Deno.test("releases.ts looks for a newer release of every version in the catalog", async () => {
  const patched = [releases, podNetworks.flannel];
  // These record what earlier releases of hakube did, and never change.
  const history = [earlierHelms];
  const followed = pinsIn([patched, history, manualVersions.map(({ part }) => part)]);
  const versioned = (await catalogPins()).filter((pin) => /\d\.\d/.test(pin));
  assert.ok(versioned.length > 50);
  assert.deepEqual(versioned.filter((pin) => !followed.includes(pin)), []);
  for (const { name, version } of manualVersions) assert.match(version, /^\d+\.\d+\.\d+$/, name);
});

Deno.test("releases.ts reports new charts and images, and what it could not check", async () => {
  const directory = await Deno.makeTempDir();
  try {
    const git = (...args: string[]) => outputOf(["git", "-C", directory, ...args]);
    const chart = ["-C", "metallb/metallb"];
    await git("init", "--quiet", "metallb/metallb");
    const author = ["-c", "user.name=test", "-c", "user.email=test@example.com"];
    await git(...chart, ...author, "commit", "--allow-empty", "--message=first");
    for (const tag of ["metallb-chart-90.1.0", "metallb-chart-91.0.0-rc.1", "v92.0.0"]) {
      await git(...chart, "tag", tag);
    }
    const go = '#!/bin/sh\ncase $4 in *network-policies) echo "$4 v93.0.0";; *) echo "$4";; esac\n';
    await Deno.writeTextFile(`${directory}/go`, go, { mode: 0o755 });
    const { code, stderr } = await new Deno.Command(Deno.execPath(), {
      args: ["run", "--quiet", "--no-check", "-P=tests", `${import.meta.dirname}/upstream.ts`],
      env: {
        PATH: `${directory}:${Deno.env.get("PATH")}`,
        GIT_CONFIG_COUNT: "1",
        GIT_CONFIG_KEY_0: `url.${directory}/.insteadOf`,
        GIT_CONFIG_VALUE_0: "https://github.com/",
      },
    }).output();
    const text = new TextDecoder().decode(stderr);
    assert.match(text, /metallb chart 90\.1\.0 is .*\n.*chart-90\.1\.0\/metallb-90\.1\.0\.tgz \|/);
    assert.match(text, /crane digest \S+\/kube-network-policies:v93\.0\.0\n/);
    assert.match(text, /traefik chart [\d.]+ was not checked: git ls-remote/);
    assert.doesNotMatch(text, /are current/);
    assert.equal(code, 1);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});
