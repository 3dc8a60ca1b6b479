import { UsageError } from "../../errors.ts";

/** The JSON that another program prints. */
export interface OutputFormat {
  /** The command that prints it. */
  readonly command: string;
  /** What it has many of. */
  readonly entry: "variable" | "output";
  readonly maxMebibytes: number;
  readonly maxValues: number;
}

/** Each host has a copy of all group variables: 5000 hosts with Kubespray's sample need 37 MB and 750,000 values. */
export const inventoryFormat: OutputFormat = {
  command: "ansible-inventory -i inventory.ini --list",
  entry: "variable",
  maxMebibytes: 128,
  maxValues: 4_000_000,
};

export const terraformFormat: OutputFormat = {
  command: "terraform output -json",
  entry: "output",
  maxMebibytes: 32,
  maxValues: 500_000,
};

/** The largest range for pods has room for this many. */
export const maxNodes = 65_536;

/** Two for each node of the largest cluster that Kubernetes supports. */
export const maxOutputs = 10_000;

/** The error for an input above one of its limits. */
export function limitError(source: string, limit: string): UsageError {
  return new UsageError(`${source} is too large to import: it has more than ${limit}`, [
    "name a file that only describes one cluster, or give the nodes with --masters and --workers",
  ]);
}

/** Stops before the work for each node starts. @throws UsageError */
export function assertNodeCount(count: number, source: string): void {
  if (count > maxNodes) throw limitError(source, `${maxNodes} nodes`);
}
