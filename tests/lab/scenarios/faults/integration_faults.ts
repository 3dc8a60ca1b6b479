import type { Fault } from "./fault.ts";

/** A fault that an integration test covers. */
export interface IntegrationFault extends Pick<Fault, "id" | "what" | "seen"> {
  /** Path from the repository's root. */
  readonly file: string;
}

const install = "tests/programs/quick/install_sshd_test.ts";
const ends = "tests/programs/node/launcher_ends_test.ts";
const launcher = "tests/programs/node/launcher_test.ts";
const output = "tests/programs/commands/install_faults_test.ts";

/** Faults that can be tested without a cluster. */
export const integrationFaults: readonly IntegrationFault[] = [
  {
    id: "connection breaks",
    what: "The connection breaks in the middle of an output line",
    seen: "hakube shows and logs every line once",
    file: install,
  },
  {
    id: "deadline passes",
    what: "hakube cannot reconnect to a node within `--reconnect-timeout`",
    seen: "Exit code 8. The node continues",
    file: install,
  },
  {
    id: "restart",
    what: "A node restarts during a step",
    seen: "Only the interrupted step starts again",
    file: install,
  },
  {
    id: "bundle cut off",
    what: "The connection breaks while hakube sends the bundle",
    seen: "The node deletes the part, and gets it again",
    file: launcher,
  },
  {
    id: "another script",
    what: "Another script is running on a node",
    seen: "Exit code 7. hakube changes no node",
    file: install,
  },
  {
    id: "full disk, node",
    what: "A node's disk is too full for logs",
    seen: "hakube names the step and the cause. **Output is lost**",
    file: ends,
  },
  {
    id: "full disk, here",
    what: "Your own disk is too full for logs",
    seen: "hakube continues, and lists incomplete logs. `hakube logs` gets them from the node",
    file: output,
  },
  {
    id: "90 MB",
    what: "A script prints 90 MB of output",
    seen: "The log is complete, and memory use stays low",
    file: output,
  },
];

/** Faults that are not tested, and why. */
export const untestedFaults: readonly { readonly what: string; readonly why: string }[] = [
  {
    what: "A clock that is wrong by ten minutes",
    why:
      "All test machines share one clock. Unit tests show that `hakube preflight` reports wrong clocks. " +
      "New certificates are valid from five minutes before their creation",
  },
  {
    what: "High network latency",
    why: "The host's kernel has no `netem`",
  },
  {
    what: "Data that was not yet written to disk when the power failed",
    why: "A simulated power cut leaves the page cache intact",
  },
];
