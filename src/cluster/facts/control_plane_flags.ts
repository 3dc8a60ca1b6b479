import * as z from "zod";
import { parseYaml } from "./parse_yaml.ts";

/** The programs of a control plane, by their keys in kubeadm's ClusterConfiguration. */
export const controlPlanePrograms = ["apiServer", "controllerManager", "scheduler"] as const;

export type ControlPlaneProgram = typeof controlPlanePrograms[number];

/** An argument of a program, without the dashes. */
export type Flag = Readonly<{ name: string; value: string }>;

/** The flags of one master. A program is absent if its manifest cannot be read, or if it does not run. */
export type ControlPlaneFlags = Readonly<Partial<Record<ControlPlaneProgram, readonly Flag[]>>>;

const pod = z.object({
  spec: z.object({ containers: z.array(z.object({ command: z.array(z.string()).default([]) })) }),
});

/** @param text as `control_plane_manifests` in `state.sh` prints it */
export function parseControlPlaneFlags(text: string): ControlPlaneFlags {
  const manifests = text.split("\x1e").slice(1);
  return Object.fromEntries(controlPlanePrograms.flatMap((program, index) => {
    const [container] = pod.safeParse(parseYaml(manifests[index] ?? "")).data?.spec.containers ??
      [];
    return container === undefined ? [] : [[program, container.command.flatMap(parseFlag)]];
  }));
}

/** The name of each program's file, and of its pod. */
export const programNames: Readonly<Record<ControlPlaneProgram, string>> = {
  apiServer: "kube-apiserver",
  controllerManager: "kube-controller-manager",
  scheduler: "kube-scheduler",
};

/** @param text as `running_control_plane` in `state.sh` prints it */
export function parseRunningFlags(text: string): ControlPlaneFlags {
  const commands = text.split("\x1e").map((command) => command.split("\0"));
  return Object.fromEntries(controlPlanePrograms.flatMap((program) => {
    const words = commands.find(([name]) => name === programNames[program]);
    return words === undefined ? [] : [[program, words.flatMap(parseFlag)]];
  }));
}

function parseFlag(word: string): Flag[] {
  const [, name, value = ""] = /^--([^=]+)=(.*)$/s.exec(word) ?? [];
  return name === undefined ? [] : [{ name, value }];
}

/** The versions of the images in a master's manifests. @param text as `control_plane_manifests` prints it */
export function parseControlPlaneVersions(
  text: string,
): Partial<Record<ControlPlaneProgram, string>> {
  return Object.fromEntries(controlPlanePrograms.flatMap((program) => {
    const image = new RegExp(`image: .*${programNames[program]}:v(\\d{1,4}(?:\\.\\d{1,4}){2})\\b`);
    const version = image.exec(text)?.[1];
    return version === undefined ? [] : [[program, version]];
  }));
}
