import { isObject } from "../../json.ts";
import { listNames, quote } from "../../text.ts";
import { addressesInUse, findOverlap, parsePoolRange } from "../addons/address_pools.ts";
import { imagesIn } from "../addons/object_images.ts";
import type { KubernetesObject } from "../addons/read_manifest.ts";
import type { Addon, ClusterDefinition } from "../cluster_definition.ts";
import { errorAt, type FindingAt, warningAt } from "../finding.ts";
import { fullImageName } from "../image_name.ts";
import { type JsonPath, valueAt } from "../json_path.ts";

/** An add-on, with its objects as far as this computer has them. */
export interface ReadAddon {
  readonly addon: Addon;
  /** Of its key `chart` or `manifest`. */
  readonly path: JsonPath;
  readonly objects: readonly KubernetesObject[];
}

/** Finds add-ons that do not fit the rest of the definition. */
export function checkAcrossAddons(
  definition: ClusterDefinition,
  addons: readonly ReadAddon[],
): FindingAt[] {
  return [
    ...addons.flatMap((one) => [...checkPools(definition, one), ...checkImages(definition, one)]),
    ...checkStrictArp(definition, addons),
    ...checkTraefik(definition, addons),
    ...addons.flatMap(checkListeners),
  ];
}

/** MetalLB does not check this itself: https://github.com/metallb/metallb/issues/364 */
function checkPools(definition: ClusterDefinition, { path, objects }: ReadAddon): FindingAt[] {
  return objects.filter(({ kind }) => kind === "IPAddressPool")
    .filter((pool) => valueAt(pool, ["spec", "autoAssign"]) !== false)
    .flatMap((pool) => valueAt(pool, ["spec", "addresses"]) ?? []).flatMap((text) => {
      const range = parsePoolRange(String(text));
      const taken = range && findOverlap(range, addressesInUse(definition));
      if (taken === undefined) return [];
      const message = `MetalLB's pool ${quote(text)} overlaps ${taken}, which the cluster uses`;
      const hint =
        "choose unused addresses; if a service should ask for this one, add autoAssign: false to the pool";
      return [errorAt(path, "pool-overlap", message, hint)];
    });
}

/** https://metallb.io/installation/#preparation */
function checkStrictArp({ kubeadm }: ClusterDefinition, addons: readonly ReadAddon[]): FindingAt[] {
  const path = ["kubeadm", "kubeProxyConfiguration"];
  const setting = (...keys: string[]): unknown => valueAt({ kubeadm }, [...path, ...keys]);
  if (setting("mode") !== "ipvs" || typeof setting("ipvs", "strictARP") === "boolean") return [];
  if (!addons.some((one) => isProject(one, /metallb/))) return [];
  const message =
    "with IPVS but without strictARP, every node answers for the addresses of MetalLB";
  return [errorAt([...path, "mode"], "strict-arp", message, 'add "ipvs": { "strictARP": true }')];
}

function checkTraefik(
  { hooks, podNetwork }: ClusterDefinition,
  addons: readonly ReadAddon[],
): FindingAt[] {
  const traefik = addons.find(({ addon }) => addon.kind === "chart" && addon.name === "traefik");
  if (
    traefik === undefined || hooks.cloudProvider !== undefined ||
    podNetwork?.values?.["l2announcements"]
  ) return [];
  const service = (...keys: string[]): unknown =>
    valueAt(traefik.addon.values, ["service", ...keys]);
  const type = service("spec", "type") ?? service("type") ?? "LoadBalancer";
  const hasAddresses = addons.some((one) =>
    isProject(one, /metallb|kube-vip|purelb|loxilb|LoadBalancerIPPool/)
  );
  if (type !== "LoadBalancer" || service("enabled") === false || hasAddresses) return [];
  const message =
    "Traefik's service gets no address, because the cluster has no load balancer for services";
  const hint =
    "add one: hakube addons add metallb --metallb-addresses FIRST-LAST; or use its NodePorts";
  return [warningAt(traefik.path, "no-load-balancer", message, hint)];
}

/** The defaults of `ports` in Traefik's chart, as far as its service exposes them. */
const traefikPorts: Readonly<Record<string, object>> = {
  web: { port: 8000, exposedPort: 80 },
  websecure: { port: 8443, exposedPort: 443 },
};

/** Traefik's chart does not render if a listener names a port of the service instead of one of the pods. */
function checkListeners(one: ReadAddon): FindingAt[] {
  if (one.addon.kind !== "chart" || !isProject(one, /^traefik$|\/traefik-\d/)) return [];
  const { values } = one.addon;
  const keysAt = (...path: string[]): string[] => {
    const value = valueAt(values, path);
    return isObject(value) ? Object.keys(value) : [];
  };
  const setting = (name: string, key: string): unknown =>
    valueAt(values, ["ports", name, key]) ?? valueAt(traefikPorts, [name, key]);
  const names = [...Object.keys(traefikPorts), ...keysAt("ports")];
  return keysAt("gateway", "listeners").flatMap((listener) => {
    const path = ["gateway", "listeners", listener, "port"];
    const port = valueAt(values, path);
    if (port === undefined || names.some((name) => setting(name, "port") === port)) return [];
    const meant = names.find((name) => setting(name, "exposedPort") === port);
    const podPort = meant && setting(meant, "port");
    if (typeof podPort !== "number") return [];
    const message = `Traefik's chart refuses the listener ${
      quote(listener)
    }, because ${port} is a port of the service, not of the pods`;
    // With its quotes, the key is valid in JSON and in YAML.
    const hint = `clients still connect to ${port} if you write "port": ${podPort}`;
    return [
      warningAt([...one.path.slice(0, -1), "values", ...path], "listener-port", message, hint),
    ];
  });
}

function isProject({ addon: { name, source }, objects }: ReadAddon, project: RegExp): boolean {
  const place = "url" in source
    ? source.url
    : "name" in source
    ? source.name
    : "reference" in source
    ? source.reference
    : "";
  return [name, place, ...objects.map(({ apiVersion, kind }) => `${apiVersion} ${kind}`)]
    .some((text) => project.test(text));
}

/** A list that is not complete is only noticed at a site without the internet. */
function checkImages(
  { pack }: ClusterDefinition,
  { addon, path, objects }: ReadAddon,
): FindingAt[] {
  if (addon.images === undefined && pack === undefined) return [];
  const listed = new Set(addon.images?.map(fullImageName));
  const missing = [...new Set(objects.flatMap(imagesIn))].filter((image) =>
    !listed.has(fullImageName(image))
  );
  if (missing.length === 0) return [];
  const message = `add-on ${quote(addon.name)} runs ${
    listNames(missing.map(quote), 3)
  }, which a pack would lack`;
  return [
    warningAt(
      path,
      "addon-images",
      message,
      "to complete its key images, run: hakube addons images DEFINITION",
    ),
  ];
}
