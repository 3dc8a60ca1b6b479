import { posix } from "node:path";
import * as z from "zod";
import type { Flag } from "../../cluster/facts/control_plane_flags.ts";
import { parseYaml } from "../../cluster/facts/parse_yaml.ts";

/** A manifest that kubeadm or a person has written. */
export interface StaticPod {
  readonly name: string;
  /** Of its first container, with all arguments. */
  readonly command: readonly string[];
  readonly variables: readonly Flag[];
  /** The files and directories of the node that it mounts. */
  readonly hostPaths: readonly string[];
  /** Where the node has a directory that the first container mounts. */
  readonly hostPathOf: (mountPath: string) => string | undefined;
}

const list = <Item extends z.ZodType>(item: Item) => z.array(item).catch([]);

const podSchema = z.object({
  metadata: z.object({ name: z.string() }),
  spec: z.object({
    containers: z.array(z.object({
      command: list(z.string()),
      args: list(z.string()),
      env: list(z.object({ name: z.string(), value: z.coerce.string().default("") })),
      volumeMounts: list(z.object({ name: z.string(), mountPath: z.string() })),
    })),
    volumes: list(
      z.object({ name: z.string(), hostPath: z.object({ path: z.string() }).optional() }),
    ),
  }),
});

/** @returns undefined if the text is not a pod */
export function parsePod(text: string): StaticPod | undefined {
  const pod = podSchema.safeParse(parseYaml(text)).data;
  const [container] = pod?.spec.containers ?? [];
  if (pod === undefined || container === undefined) return undefined;
  const normalize = (path: string): string => posix.join("/", path).replace(/(.)\/$/, "$1");
  const hostPaths = new Map(
    pod.spec.volumes.flatMap(({ name, hostPath }) =>
      hostPath ? [[name, normalize(hostPath.path)]] : []
    ),
  );
  return {
    name: pod.metadata.name,
    command: [...container.command, ...container.args],
    variables: container.env,
    hostPaths: [...hostPaths.values()],
    hostPathOf(path) {
      const mount = container.volumeMounts.find(({ mountPath }) =>
        normalize(mountPath) === normalize(path)
      );
      return mount && hostPaths.get(mount.name);
    },
  };
}

/** Reads `--name=value`, `--name value` and `--name` from a command line. */
export function parseFlags(words: readonly string[]): Flag[] {
  return words.flatMap((word, index) => {
    const [, name, value] = /^--?([a-z][\w-]*)(?:=(.*))?$/s.exec(word) ?? [];
    if (name === undefined) return [];
    const next = words[index + 1] ?? "";
    const separate = next === "" || next.startsWith("-") ? "true" : next;
    return [{ name: name.replaceAll("_", "-"), value: value ?? separate }];
  });
}
