import { parse } from "smol-toml";
import { isSameSetting } from "../../assets/compare_setting.ts";
import { type JsonPath, valueAt } from "../../definition/json_path.ts";
import { linesIf } from "../../text.ts";
import { fieldsOf, formatField, type NodeSetup, type Review } from "./review.ts";

/** Without these settings, containerd does not find its containers, or cannot start or pull some of them. */
const essential =
  /^(?:root|state)$|grpc\.address$|\.(?:snapshotter|default_runtime_name|conf_dir)$|\.runtimes\.(?!runc\.)|\.registry\.(?:mirrors|configs|auths)\./;

/** Logins for registries. */
const secret = /\.(?:auths?|headers)\./;

/** Finds the settings of containerd that go with its `config.toml`. Those in `conf.d` stay. */
export function reviewContainerd(machine: NodeSetup): Review {
  const [now, after, defaults] = [
    machine.containerd,
    machine.containerdAfter,
    machine.containerdDefaults,
  ]
    .map(parseToml);
  if (now === undefined || after === undefined || defaults === undefined) {
    return {
      problems: ["containerd does not print its settings: containerd config migrate"],
      notes: [],
    };
  }
  const fields = fieldsOf(now);
  const lost = fields.filter(([path, value]) =>
    path[0] !== "imports" &&
    ![after, defaults].some((other) => isSameSetting("containerd", valueAt(other, path), value))
  );
  const { needed = [], others = [] } = Object.groupBy(
    lost,
    ([path]) => essential.test(path.join(".")) ? "needed" : "others",
  );
  const remedy = "to keep that, copy it to a file in /etc/containerd/conf.d";
  return {
    problems: linesIf(
      [needed.length > 0, `containerd would lose ${describe(needed)}; ${remedy}`],
      [
        !usesSystemd(fields),
        "containerd does not have SystemdCgroup = true; drain the node, and set it",
      ],
    ),
    notes: linesIf([others.length > 0, `containerd loses ${describe(others)}; ${remedy}`]),
  };
}

/** The kubelet asks containerd for the cgroup driver, whatever its own configuration says. Running pods cannot change it. */
function usesSystemd(fields: readonly [JsonPath, unknown][]): boolean {
  const [, runtime] = fields.find(([path]) => path.at(-1) === "default_runtime_name") ?? [];
  return fields.some(([path, value]) =>
    path.join(".").endsWith(`.${runtime}.options.SystemdCgroup`) && value === true
  );
}

function describe(fields: readonly [JsonPath, unknown][]): string {
  return fields.map((field) => {
    const name = field[0].join(".");
    return secret.test(name) ? name : formatField(field);
  }).join(", ");
}

function parseToml(text: string): unknown {
  try {
    return text.trim() === "" ? undefined : parse(text);
  } catch {
    return undefined;
  }
}
