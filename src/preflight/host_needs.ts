import type { ClusterDefinition } from "../definition/cluster_definition.ts";
import type { HostSettings } from "../definition/host_settings.ts";
import { proxyEnvironment } from "../spec/site/proxy.ts";
import { type MeasuredMount, measureMounts } from "./host_disks.ts";
import type { NodeFindings } from "./preflight_checks.ts";
import type { PreflightSession } from "./preflight_protocol.ts";

/** What a node lacks for the key `host`. */
export interface HostNeeds {
  /** The packages that it has to install. */
  readonly absent: readonly string[];
  /** Those of them that neither a pack nor its sources have. */
  readonly unavailable: readonly string[];
  readonly haveSourcesAnswered: boolean;
  /** Modules and kernel settings. */
  readonly notInKernel: readonly string[];
  readonly mounts: readonly MeasuredMount[];
}

/** Asks a node about its entries. @param packed the packages of the distribution in the pack */
export async function measureHost(
  host: HostSettings,
  session: PreflightSession,
  definition: ClusterDefinition,
  packed: ReadonlySet<string> | undefined,
): Promise<HostNeeds> {
  const { missing } = await session.ask("kernel", ...host.modules, ...Object.keys(host.sysctl));
  const { packages } = await session.ask("absent", ...host.packages);
  const absent = host.packages.filter((name) => packages.includes(name));
  const needed = absent.filter((name) => !packed?.has(name));
  const proxy = proxyEnvironment(definition).map((variable) => variable.join("="));
  const offered = needed.length === 0
    ? undefined
    : await session.ask("offered", ...proxy, ...needed);
  return {
    absent,
    unavailable: needed.filter((name) => !offered?.packages.includes(name)),
    haveSourcesAnswered: offered?.answered ?? true,
    notInKernel: missing,
    mounts: await measureMounts(host, session),
  };
}

/** Names the packages that the node cannot get. @param hasPack whether hakube has looked into a pack */
export function checkHostPackages(
  { files }: HostSettings,
  { unavailable, haveSourcesAnswered }: HostNeeds,
  hasPack: boolean,
  findings: NodeFindings,
): void {
  if (unavailable.length === 0) return;
  const names = unavailable.join(", ");
  if (files.some(({ path }) => /^\/etc\/(?:apt\/sources\.list|yum\.repos\.d)/.test(path))) {
    findings.addSkipped("host-packages", `${names} may come from a source in host.files`);
  } else if (hasPack) {
    const hint = "check the name, and write a new pack: hakube pack --distribution-mirror URL";
    findings.add("host-packages", `neither the pack nor the node's sources have ${names}`, {
      hint,
    });
  } else if (haveSourcesAnswered) {
    findings.add("host-packages", `no such package: ${names}`);
  } else {
    findings.add(
      "host-packages",
      `not found, but some sources of the node did not answer: ${names}`,
      { severity: "warning" },
    );
  }
}

/** Names the modules and settings that the kernel lacks. They are only warnings if `host` itself may add them. */
export function checkHostKernel(
  host: HostSettings,
  { absent, notInKernel }: HostNeeds,
  findings: NodeFindings,
): void {
  const report = (what: string, wanted: readonly string[], mayCome: boolean): void => {
    const missing = wanted.filter((name) => notInKernel.includes(name));
    if (missing.length === 0) return;
    findings.add(
      "host-kernel",
      `no such ${what}: ${missing.join(", ")}`,
      mayCome ? { severity: "warning" } : {},
    );
  };
  report("module", host.modules, absent.some((name) => /modules|dkms|kmod|driver/.test(name)));
  // A module or a service can add settings, for example those of a new interface.
  const settings = Object.keys(host.sysctl).filter((name) => !name.startsWith("net.bridge."));
  report("kernel setting", settings, host.modules.length + host.services.length > 0);
}
