// needs: curl, kube-apiserver, kube-controller-manager, kube-scheduler, kubeadm, kubelet
import assert from "node:assert/strict";
import { dirname } from "node:path";
import { readNames } from "../../../scripts/upstream/read_names.ts";
import { nameKinds, releasesByName } from "../../../src/definition/checks/kubernetes_names.ts";
import { labProgram } from "../../support/lab_program.ts";

Deno.test("hakube knows the flags, feature gates and admission plugins of the lab's Kubernetes", async () => {
  const { release, names } = await readNames(dirname(await labProgram("kubeadm")));
  for (const kind of nameKinds) {
    const known = [...releasesByName(kind)].filter(([, releases]) => releases.includes(release))
      .map(([name]) => name);
    assert.deepEqual(
      new Set(known),
      new Set(names[kind]),
      `${kind}: run deno run -P=tests scripts/upstream/write_names.ts`,
    );
  }
});
