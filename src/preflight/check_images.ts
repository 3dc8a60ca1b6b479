import type { ClusterDefinition } from "../definition/cluster_definition.ts";
import { listNames } from "../text.ts";
import { loginAdvice } from "../download/download_error.ts";
import { retryAdvice } from "../download/rate_limit.ts";
import type { ImageProblem } from "./measure_images.ts";
import type { CheckContext } from "./measurements.ts";
import type { NodeFindings } from "./preflight_checks.ts";

/** How many images one finding lists. */
const maxListedImages = 5;

/** Such a problem can be an error on a working node too, because its boot script would replace the login that works. */
export function isWrongLogin({ failure }: ImageProblem): boolean {
  return failure.login?.isRefused ?? false;
}

/** Checks whether a node can pull its images. */
export function checkImages(
  problems: readonly ImageProblem[],
  { definition, assets, isQuick }: Pick<CheckContext, "definition" | "assets" | "isQuick">,
  findings: NodeFindings,
): void {
  // An add-on must not keep a cluster from getting a node, or from being restored.
  const hasCluster = assets?.etcdClusterId !== undefined;
  const isWarning = ({ kind, isForAddons, isPublic, failure }: ImageProblem): boolean =>
    // A token that has expired must not keep a cluster from getting a node.
    (isQuick === true && failure.login?.isRefused === true &&
      (isPublic === true || isForAddons && hasCluster)) ||
    // The cluster itself needs no image of this registry.
    (kind === "login" && failure.status === undefined) ||
    // containerd sends a login without TLS too, so its pulls may work.
    failure.login?.isWithheld === true ||
    (isForAddons && !failure.login?.isRefused && (hasCluster || failure.limit !== undefined));
  // One mirror has many images, and they usually fail for the same reason.
  const groups = Map.groupBy(
    problems,
    (one) => [one.kind, one.server, one.failure.reason, isWarning(one)].join(" "),
  );
  for (const [first, ...others] of groups.values()) {
    if (first === undefined) continue;
    const names = listNames([first, ...others].map(({ name }) => name), maxListedImages);
    const hint = hintFor(first, definition);
    findings.add("sources", describe(first, names), {
      ...(hint !== undefined && { hint }),
      ...(isWarning(first) && { severity: "warning" }),
    });
  }
}

function describe({ kind, server, failure: { reason } }: ImageProblem, names: string): string {
  if (kind === "layers") return `cannot download the layers of ${names}: ${reason}`;
  const what = kind === "image" || kind === "pause" ? names : `images of ${names}`;
  return `cannot download ${what} from ${server}: ${reason}`;
}

/** @returns undefined if the network is the likely cause */
function hintFor(
  { kind, mirror, failure: { status, limit, login } }: ImageProblem,
  definition: ClusterDefinition,
): string | undefined {
  if (limit !== undefined) {
    return `${retryAdvice(limit)}; or set a mirror or a login in mirrors.images, or use a pack`;
  }
  if (kind === "layers") return undefined;
  if (kind === "pause") {
    return `containerd ${definition.containerdVersion} does not use a login to get a token: ` +
      "set containerdVersion to 2.1 or newer, or make this image public";
  }
  if (login?.isWithheld) {
    return `hakube did not send it, but containerd will: ${loginAdvice(login)}`;
  }
  if (mirror?.credentialsFile !== undefined && (status === 401 || status === 403)) {
    return loginAdvice(login ?? { file: mirror.credentialsFile, isRefused: false });
  }
  if (status !== 404) return undefined;
  return "copy the image to the mirror; if the mirror has it in a project, add the project " +
    "to the URL in the definition: https://HOST/v2/PROJECT";
}
