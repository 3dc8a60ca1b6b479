import type { PackageManager } from "../../definition/cluster_definition.ts";

/** An operating system of nodes. */
export interface System {
  readonly name: string;
  readonly packageManager: PackageManager;
  /** The folder in containerd's repository. */
  readonly distribution: string;
  /** The name of the release in that folder. */
  readonly release: string;
}

/** The supported systems. The relatives of RHEL use its repositories. */
export const systems: readonly System[] = [
  { name: "debian-12", packageManager: "apt", distribution: "debian", release: "bookworm" },
  { name: "debian-13", packageManager: "apt", distribution: "debian", release: "trixie" },
  { name: "ubuntu-22.04", packageManager: "apt", distribution: "ubuntu", release: "jammy" },
  { name: "ubuntu-24.04", packageManager: "apt", distribution: "ubuntu", release: "noble" },
  { name: "ubuntu-26.04", packageManager: "apt", distribution: "ubuntu", release: "resolute" },
  { name: "rhel-9", packageManager: "dnf", distribution: "rhel", release: "9" },
];
