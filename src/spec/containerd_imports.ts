import { posix } from "node:path";
import { parse, TomlError } from "smol-toml";
import { valueAt } from "../definition/json_path.ts";
import { linesIf, quote } from "../text.ts";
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

/** Version 2 has all settings for Kubernetes in this plugin. containerd converts them when it imports the file. */
const oldPlugin = ["plugins", "io.containerd.grpc.v1.cri"];

/**
 * Finds what harms only new pods, in a file without a {@link containerdImportProblem}.
 * @returns for each harm, the end of a sentence about the file
 */
export function containerdImportHarms(path: string, text: string): string[] {
  if (posix.dirname(path) !== posix.dirname(nodePaths.containerdImports)) return [];
  const settings = parse(text);
  const isOld = settings["version"] === 2;
  const has = (key: string): boolean => valueAt(settings, [...oldPlugin, key]) !== undefined;
  const runtimes = [runc.slice(0, -1), ...isOld ? [[...oldPlugin, "containerd", "runtimes"]] : []]
    .flatMap((place) => Object.entries(valueAt(settings, place) ?? {}));
  return [
    ...runtimes.filter(([name, runtime]) => lacksSystemdCgroup(name, runtime))
      .map(([name]) =>
        `lacks SystemdCgroup = true for the runtime ${quote(name)}, so its pods keep crashing`
      ),
    ...linesIf(
      [isOld && has("registry"), "sets registry, which belongs to hakube; use mirrors.images"],
      [
        !isOld && ["containerd", "registry", "cni", "sandbox_image"].some(has),
        "has settings of version 2, which containerd ignores in version 3",
      ],
      [
        /\bcri\b/.test(JSON.stringify(settings["disabled_plugins"] ?? [])),
        "disables the plugin cri, which the kubelet needs",
      ],
    ),
  ];
}

/** hakube's own file turns it on for `runc`, and for no other runtime. */
function lacksSystemdCgroup(name: string, runtime: unknown): boolean {
  const isRunc = name === "runc" || valueAt(runtime, ["runtime_type"]) === "io.containerd.runc.v2";
  return isRunc && (valueAt(runtime, ["options", "SystemdCgroup"]) ?? name === "runc") !== true;
}
