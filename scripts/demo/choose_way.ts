import type { DemoOptions } from "./demo_options.ts";

/** Facts about this machine that decide whether the demo can run on it. */
export interface MachineFacts {
  /** As `Deno.build.os`. */
  readonly system: string;
  readonly isRoot: boolean;
  /** ID and VERSION_CODENAME of `/etc/os-release`, or empty. */
  readonly distribution: string;
  readonly codename: string;
  /** As `Deno.build.arch`. */
  readonly architecture: string;
  /** Available memory, and free disk space for the containers, in MiB. */
  readonly memory: number;
  readonly disk: number;
}

/** The parts of the local mirror that must be built first, or why they cannot be built. */
export type BuildNeed = "nothing" | "mirror" | "programs" | { readonly cannot: string };

/** The source of the cluster's packages. */
export type Source = "public" | "mirror";

const distributions = [
  "debian bookworm",
  "debian trixie",
  "ubuntu jammy",
  "ubuntu noble",
  "ubuntu resolute",
];

/** The reason why the demo cannot start containers here, and only renders a sample. */
export type Obstacle = "system" | "distribution" | "root";

/** Finds out whether this machine can run the demo's containers. */
export function findObstacle(facts: MachineFacts): Obstacle | undefined {
  if (facts.system !== "linux") return "system";
  const isSupported = distributions.includes(`${facts.distribution} ${facts.codename}`);
  if (!isSupported) return "distribution";
  return facts.isRoot ? undefined : "root";
}

/** Required MiB. An idle master uses 460 of memory and 2000 of disk space, a worker 100 and 1300. */
function requiredSpace(
  { masters, workers }: Pick<DemoOptions, "masters" | "workers">,
  build: BuildNeed = "nothing",
): { readonly memory: number; readonly disk: number } {
  const buildsPrograms = build === "programs";
  return {
    memory: Math.max(512 + 640 * masters + 256 * workers, buildsPrograms ? 3072 : 0),
    // Go's caches take most of the space for the build.
    disk: 1024 + 2048 * masters + 1536 * workers + (buildsPrograms ? 13_312 : 0),
  };
}

/** Lists everything that this machine has too little of. */
export function findShortages(
  facts: MachineFacts,
  options: DemoOptions,
  build: BuildNeed = "nothing",
): string[] {
  const { memory, disk } = requiredSpace(options, build);
  const purpose = `${options.masters} masters and ${options.workers} workers` +
    (build === "programs" ? ", and the build," : "");
  const shortages: string[] = [];
  if (!["x86_64", "aarch64"].includes(facts.architecture)) {
    shortages.push(`Kubernetes has packages for amd64 and arm64, not for ${facts.architecture}`);
  }
  if (facts.memory < memory) {
    shortages.push(`${purpose} need ${gib(memory)} of memory; ${gib(facts.memory)} is available`);
  }
  if (facts.disk < disk) {
    shortages.push(`${purpose} need ${gib(disk)} of disk space; ${gib(facts.disk)} is free`);
  }
  return shortages;
}

/** Formats MiB as GiB, for example `3.5 GiB`. */
function gib(mib: number): string {
  return `${(mib / 1024).toFixed(1)} GiB`;
}

/**
 * Chooses the source of the packages, or explains why there is none.
 * @param unreachable public hosts that do not answer
 * @param build what must be built for a mirror; undefined if the public hosts can be used
 */
export function chooseSource(
  unreachable: readonly string[],
  build?: BuildNeed,
): Source | { readonly problems: readonly string[] } {
  if (build === undefined) return "public";
  if (typeof build === "string") return "mirror";
  const problems = unreachable.length === 0 ? [] : [`cannot reach ${unreachable.join(", ")}`];
  return { problems: [...problems, build.cannot] };
}
