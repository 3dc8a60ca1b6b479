import type { Fault } from "./fault.ts";

/** A fault that an integration test covers. */
export interface IntegrationFault extends Pick<Fault, "id" | "what" | "seen" | "lost"> {
  /** Path from the repository's root. */
  readonly file: string;
  /** Name of the Deno test. */
  readonly test: string;
}

const install = "tests/integration/install_sshd_test.ts";
const ends = "tests/integration/launcher_ends_test.ts";
const launcher = "tests/integration/launcher_test.ts";
const output = "tests/integration/install_faults_test.ts";

/** Faults that can be tested without a cluster. */
export const integrationFaults: readonly IntegrationFault[] = [
  {
    id: "connection breaks",
    what: "The connection breaks in the middle of an output line",
    seen: "hakube reports the lost connection and reconnects. It shows and logs every line once",
    lost: "Nothing",
    file: install,
    test: "install reconnects after a lost connection, and reports each line once",
  },
  {
    id: "deadline passes",
    what: "hakube cannot reconnect to a node within `--reconnect-timeout`",
    seen: "Exit code 8, with the command to reattach",
    lost: "Nothing. The node continues by itself",
    file: install,
    test: "install gives up a node it cannot reconnect to in time, and reattaches later",
  },
  {
    id: "restart",
    what: "A node restarts during a step",
    seen: "The node is shown as restarted. Completed steps are `ok`",
    lost: "Nothing. The interrupted step starts again",
    file: install,
    test: "install sends the bundle again after a node restarts, and completed steps are ok",
  },
  {
    id: "bundle cut off",
    what: "The connection breaks while hakube sends the bundle (script and secrets)",
    seen: "hakube reconnects and sends it again",
    lost: "Nothing. The node deletes the incomplete bundle",
    file: launcher,
    test: "a launcher that loses the connection during the upload leaves no files",
  },
  {
    id: "another script",
    what: "A different script is already running on one of the nodes",
    seen: "Exit code 7, with the name of the person who started it, and the time",
    lost: "Nothing. hakube changes no node",
    file: install,
    test: "install starts nothing while another script runs on a node",
  },
  {
    id: "full disk, node",
    what: "A node's disk is full, so that it cannot write logs",
    seen: "The failed step, and that the disk is full",
    lost: "Output that did not fit on the disk",
    file: ends,
    test: "a run whose output fills the disk still reports its result and the reason",
  },
  {
    id: "full disk, here",
    what: "The disk of your own machine is full, so that hakube cannot write logs",
    seen: "The installation continues. At the end, hakube lists the incomplete logs",
    lost: "Part of your local logs. `hakube logs` gets them from the node",
    file: output,
    test: "install continues when the disk for its logs is full",
  },
  {
    id: "90 MB",
    what: "A script prints 90 MB of output",
    seen: "The complete output is in the log. Memory use stays low",
    lost: "Nothing",
    file: output,
    test: "install logs 90 MB of output completely, with little memory",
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
    why: "The test machine's kernel does not support `netem`. Packet loss is tested",
  },
  {
    what: "Data that was not yet written to disk when the power failed",
    why:
      "The tests simulate a power cut by killing all processes, so the page cache survives. The host's kernel also closes their connections",
  },
];
