import { parse, TomlError } from "smol-toml";
import { valueAt } from "../definition/json_path.ts";
import { nodePaths } from "./node_paths.ts";

const images = ["plugins", "io.containerd.cri.v1.images"];
const runc = ["plugins", "io.containerd.cri.v1.runtime", "containerd", "runtimes", "runc"];
const otherDisk = "to use another disk, mount it at /var/lib/containerd";

/** Settings with which containerd would lose its containers, its mirrors, or the kubelet. */
const reserved: readonly (readonly [readonly string[], string])[] = [
  [["root"], otherDisk],
  [["state"], otherDisk],
  [["grpc", "address"], "the kubelet needs the usual socket"],
  [[...images, "registry"], "use mirrors.images"],
];

/** Checks a file that containerd merges into its settings. @returns the end of a sentence about the file */
export function containerdImportProblem(path: string, text: string): string | undefined {
  const [directory = "", extension = ""] = nodePaths.containerdImports.split("*");
  if (!path.startsWith(directory)) return undefined;
  if (!path.endsWith(extension)) {
    return `would have no effect: containerd reads only ${nodePaths.containerdImports}`;
  }
  if (path.startsWith(`${directory}hakube-login-`)) {
    return "has a name that hakube uses for the logins of registries";
  }
  try {
    return settingsProblem(parse(text));
  } catch (error) {
    if (!(error instanceof TomlError)) throw error;
    return `is not valid TOML in line ${error.line}`;
  }
}

function settingsProblem(settings: Readonly<Record<string, unknown>>): string | undefined {
  const [key, hint] = reserved.find(([path]) => valueAt(settings, path) !== undefined) ?? [];
  if (key !== undefined) return `sets ${key.at(-1)}, which belongs to hakube; ${hint}`;
  if (valueAt(settings, [...runc, "options", "SystemdCgroup"]) === false) {
    return "turns SystemdCgroup off, which the kubelet needs";
  }
  // containerd takes a file without a version for the oldest format, and refuses one that is newer than config.toml.
  return settings["version"] === 2 || settings["version"] === 3
    ? undefined
    : 'must start with "version = 3"';
}
