import type { Fault } from "./fault.ts";
import { installerFaults } from "./installer_faults.ts";
import { machineFaults } from "./machine_faults.ts";
import { networkFaults } from "./network_faults.ts";

/** All faults that are tested with a full cluster in the lab. */
export const labFaults: readonly Fault[] = [
  ...installerFaults,
  ...networkFaults,
  ...machineFaults,
];
