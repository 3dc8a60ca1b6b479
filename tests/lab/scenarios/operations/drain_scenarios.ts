import assert from "node:assert/strict";
import { type Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { until } from "../../../support/until.ts";
import { oneMasterCluster } from "./cluster_shapes.ts";
import type { Scenario } from "./scenario.ts";

/** Tests pods that are hard to drain. */
export const drainScenarios: readonly Scenario[] = [
  {
    id: "difficult-pods",
    title: "Reboot nodes with pods that are hard to drain",
    what:
      "A pod without a controller is named in the plan, and stops the reboot. Pods that tolerate the cordon " +
      "return at once to a master and a worker, and do not stop it",
    cluster: oneMasterCluster,
    run: difficultPods,
  },
];

const container = `containers: [{ name: pause, image: "registry.k8s.io/pause:3.10.2" }]`;

const tolerantPod = (node: string) => `
apiVersion: apps/v1
kind: Deployment
metadata: { name: agent-${node} }
spec:
  selector: { matchLabels: { app: agent-${node} } }
  template:
    metadata: { labels: { app: agent-${node} } }
    spec:
      nodeSelector: { kubernetes.io/hostname: ${node} }
      tolerations: [{ operator: Exists }]
      ${container}
`;

const unmanagedPod = `
apiVersion: v1
kind: Pod
metadata: { name: debug }
spec:
  nodeName: w0
  ${container}
`;

async function difficultPods(admin: Administrator): Promise<void> {
  await admin.apply([tolerantPod("m0"), tolerantPod("w0"), unmanagedPod].join("---"));
  await untilRunning(admin, 3);
  const { stderr } = await admin.fail(6, "reboot", "w0", "--yes");
  assert.match(
    stderr,
    /will fail unless this changes:\n +w0: Pod default\/debug has no controller/,
  );
  assert.match(stderr, /w0: Deployment default\/agent-w0 has one ready replica/);
  assert.match(stderr, /kubectl delete pod --namespace default debug/);
  assert.doesNotMatch(stderr, /--force|within 300 s/);
  assert.equal(await admin.findNodeProblem(2), undefined);

  await expectSuccess(admin.kubectl("delete", "pod", "debug", "--request-timeout=60s"));
  await admin.succeed("reboot", "--yes");
  await untilRunning(admin, 2);
  await until(60, "all nodes Ready", () => admin.findNodeProblem(2));
}

async function untilRunning(admin: Administrator, count: number): Promise<void> {
  await until(120, "the pods", async () => {
    const { stdout } = await admin.kubectl("get", "pods", "--no-headers");
    return stdout.match(/ 1\/1 +Running /g)?.length === count ? undefined : stdout;
  });
}
