import type { UserKubeconfig } from "../state/master_state.ts";
import { note, type ObservedCluster, type StatusFinding } from "./cluster_status.ts";

/** Lists the kubeconfigs that an earlier hakube made for login users. Scripts may need them, so hakube keeps them. */
export function checkUserKubeconfigs({ reached }: ObservedCluster): StatusFinding[] {
  return reached.flatMap(({ node: { nodeName }, master }) =>
    master.userKubeconfigs.map((kubeconfig) =>
      note(
        "user-kubeconfig",
        `${describe(kubeconfig)}; use sudo kubectl instead, and remove it: ` +
          `hakube ssh DEFINITION ${nodeName} -- sudo rm -r /etc/kubernetes/users/${kubeconfig.user}`,
        nodeName,
      )
    )
  );
}

function describe({ user, validUntil }: UserKubeconfig): string {
  const subject = `the kubeconfig that an earlier hakube made for ${user}`;
  if (validUntil === undefined) return `${subject} no longer works`;
  const day = validUntil.toISOString().slice(0, 10);
  return `${subject} gives all rights without sudo, and stops working on ${day} or with hakube rotate ca`;
}
