import * as z from "zod";
import type { DeepReadonly } from "../../deep_readonly.ts";

/** The checks of `hakube verify`, in order. Their names are the steps of `lib/operations/verify.sh`. */
export const verifyChecks = {
  leftovers: "nothing is left of an earlier verify",
  members: "the masters are the etcd members",
  "etcd-writes": "data written to one etcd member can be read from all",
  "api-servers": "all API servers are ready",
  "load-balancer": "the load balancer forwards to the API servers",
  kubeconfig: "an administrator's kubeconfig works through the load balancer",
  pods: "every node runs a pod",
  "pod-network": "pods reach each other, and a service by its name",
  dns: "DNS answers on several nodes",
  cleanup: "all test data is removed",
} as const;

export type VerifyCheckName = keyof typeof verifyChecks;

const checkNames = Object.keys(verifyChecks) as VerifyCheckName[];
export const verifyCheckSchema = z.enum(checkNames).describe("Name of the check.");

const check = z.object({
  check: verifyCheckSchema,
  result: z.enum(["ok", "failed", "skipped"])
    .describe("`skipped`: verify ended before this check."),
  problems: z.array(z.string()).describe("What is wrong."),
  details: z.array(z.string()).describe("Measurements and other facts."),
});

export const verifyReportSchema = z.object({
  clusterName: z.string().describe("Name of the cluster."),
  node: z.string().describe("The master that ran the checks."),
  passed: z.boolean().describe("Whether all checks passed."),
  highlyAvailable: z.boolean().describe(
    "Whether all checks passed and the cluster has at least three masters. Otherwise the exit code is 7.",
  ),
  checks: z.array(check).describe("All checks, in order."),
});

export type VerifyReport = DeepReadonly<z.infer<typeof verifyReportSchema>>;
type VerifyCheck = VerifyReport["checks"][number];

/** Collects the messages that a run reports: `CHECK`, `CHECK problem`, `CHECK detail`. */
export class VerifyFindings {
  readonly #messages = new Map<string, Set<string>>();

  /** Adds a message. Duplicates are ignored, because a run may be followed from its start again. */
  add(name: string, value: string): void {
    const values = this.#messages.get(name) ?? new Set();
    this.#messages.set(name, values.add(value));
  }

  /** @param cluster its name, its number of masters, and the master that ran the checks */
  report(
    { clusterName, masters, node }: {
      readonly clusterName: string;
      readonly masters: number;
      readonly node: string;
    },
  ): VerifyReport {
    const checks = checkNames.map((name) => this.#check(name));
    const passed = checks.every(({ result }) => result === "ok");
    // Two masters cannot lose one: quorum of two is two.
    return { clusterName, node, passed, highlyAvailable: passed && masters >= 3, checks };
  }

  #check(check: VerifyCheckName): VerifyCheck {
    const values = (name: string) => [...this.#messages.get(name) ?? []];
    const problems = values(`${check} problem`);
    const [reported] = values(check).slice(-1);
    // A check with problems has failed, even if the node reports "ok".
    const result = problems.length > 0 || reported === "failed"
      ? "failed"
      : reported === "ok"
      ? "ok"
      : "skipped";
    return { check, result, problems, details: values(`${check} detail`) };
  }
}
