import { linesIf } from "../../definition/quote.ts";
import type { Machine, Review } from "./review.ts";
import { parsePod, type StaticPod } from "./static_pod.ts";

const directory = "/etc/kubernetes/manifests";
const kubeadmPods = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"];

/** Reviews the manifests on a node that are not from kubeadm, such as that of kube-vip. */
export function reviewStaticPods({ staticPods }: Machine): Review {
  const others = staticPods.split("\x1e").flatMap((entry) => {
    const [file = "", ...lines] = entry.split("\n");
    const pod = parsePod(lines.join("\n"));
    const isOwn = kubeadmPods.some((name) => file === `${name}.yaml`);
    return pod === undefined || isOwn ? [] : [{ file, pod }];
  });
  return {
    obstacles: others.flatMap(({ file, pod }) => podObstacles(`${directory}/${file}`, pod)),
    notes: others.map(({ file }) =>
      `the static pod in ${file} keeps running, but a node that hakube installs does not get it`
    ),
  };
}

function podObstacles(path: string, { name, hostPaths }: StaticPod): string[] {
  // The kubelet would keep the old pod when hakube changes or removes its manifest.
  if (kubeadmPods.includes(name)) {
    return [`${path} is a second manifest of ${name}; move it out of ${directory}`];
  }
  const keys = hostPaths.find((one) =>
    /^\/etc\/kubernetes\/pki\/(?:front-proxy-ca\.key$|etcd(?:$|\/(?!ca\.crt$)))/.test(one)
  );
  return linesIf([
    // kube-vip needs this file only during `kubeadm init`, and would fail at its next start.
    hostPaths.includes("/etc/kubernetes/super-admin.conf"),
    `${path} mounts /etc/kubernetes/super-admin.conf, which hakube deletes; write admin.conf there instead`,
  ], [
    keys !== undefined,
    `${path} mounts ${keys}, where hakube deletes the keys; give this pod its own copy`,
  ]);
}
