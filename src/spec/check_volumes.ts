import { posix } from "node:path";
import type { ClusterDefinition, JsonObject } from "../definition/cluster_definition.ts";
import { errorAt, type FindingAt } from "../definition/finding.ts";
import { valueAt } from "../definition/json_path.ts";
import type { Finding } from "../finding.ts";
import { quote } from "../text.ts";
import { apiServerVolumes } from "./cluster_configuration.ts";
import { entries, mergedApiServer } from "./merged_settings.ts";

const list = ["kubeadm", "clusterConfiguration", "apiServer", "extraVolumes"];

type Volume = Readonly<Record<string, unknown>>;

/** Finds the user's volumes that are in the way of another volume of the API server, by their path or by their name. */
export function checkVolumes(definition: ClusterDefinition): FindingAt[] {
  const written = valueAt(definition, list);
  if (!Array.isArray(written)) return [];
  const apiServer = mergedApiServer(definition);
  const hakubes = apiServerVolumes(definition);
  // Of the volumes with one name, kubeadm uses the last.
  const byName = new Map(entries(apiServer["extraVolumes"]).map((one) => [one["name"], one]));
  const used = [...byName.values()];
  return used.flatMap((volume) => {
    const index = written.findLastIndex((one) => valueAt(one, ["name"]) === volume["name"]);
    const found = index < 0 ? undefined : findSamePath(volume, used, hakubes) ??
      findSameName(volume, used, hakubes, apiServer);
    return found ? [errorAt([...list, index], "harmful-setting", found.message, found.hint)] : [];
  });
}

function findSamePath(
  volume: Volume,
  used: readonly Volume[],
  hakubes: readonly JsonObject[],
): Finding | undefined {
  const path = quote(volume["mountPath"]);
  const others = used.filter((one) => one !== volume && mountOf(one) === mountOf(volume));
  const isHakubes = (one: Volume): boolean =>
    hakubes.some((known) => known["name"] === one["name"] && mountOf(known) === mountOf(one));
  if (isHakubes(volume)) return undefined;
  const hakube = others.find(isHakubes);
  if (hakube !== undefined) {
    const name = quote(hakube["name"]);
    return {
      message:
        `the volume ${name} of hakube is at ${path} already, and a pod cannot have two there`,
      hint: hakube["readOnly"] === true
        ? "remove your volume, or give it another mountPath"
        : `remove your volume; to keep the files at your hostPath, give it the name ${name}`,
    };
  }
  // Kubernetes compares the texts, so it accepts one path in two spellings.
  const earlier = used.slice(0, used.indexOf(volume)).find((one) =>
    one["mountPath"] === volume["mountPath"]
  );
  return earlier && {
    message: `the volume ${
      quote(earlier["name"])
    } is at ${path} already, and a pod cannot have two there`,
    hint: "remove one, or give it another mountPath",
  };
}

/** To replace a volume of hakube is fine, as long as the API server has no flag for a file that is gone. */
function findSameName(
  volume: Volume,
  used: readonly Volume[],
  hakubes: readonly JsonObject[],
  apiServer: JsonObject,
): Finding | undefined {
  const replaced = hakubes.find(({ name }) => name === volume["name"]);
  if (replaced === undefined) return undefined;
  const isLost = entries(apiServer["extraArgs"]).some(({ value }) =>
    has(replaced, `${value}`) && !used.some((one) => has(one, `${value}`))
  );
  return !isLost ? undefined : {
    message: `this replaces hakube's volume with the same name, so the API servers lose ${
      quote(replaced["mountPath"])
    }`,
    hint: "give your volume another name",
  };
}

function mountOf(volume: Volume): string {
  return posix.join(`${volume["mountPath"]}`, "/");
}

function has(volume: Volume, path: string): boolean {
  return `${posix.normalize(path)}/`.startsWith(mountOf(volume));
}
