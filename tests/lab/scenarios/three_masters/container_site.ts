import { parse } from "jsonc-parser";
import { outputOf, runProgram } from "../../../support/run_program.ts";
import type { Site } from "./site.ts";

/**
 * Starts containers on this host.
 * @param machines the path of `infra-providers/nspawn/machines`, or of the lab, which has the same commands
 * @param key the path of the administrator's SSH key
 * @param changes to the definition that `machines` prints
 */
export async function startContainers(machines: string, key: string, changes = {}): Promise<Site> {
  const command = async (...args: string[]) => void await outputOf([machines, ...args]);
  await command("up", "--key", `${key}.pub`, "--masters", "3", "--workers", "1");
  const printed = parse(await outputOf([machines, "definition"]));
  // A replaced machine has another host key.
  for (const node of [...printed.masters, ...printed.workers]) delete node.sshHostKey;
  // Without this address, the cluster gets the default: a load balancer on each node.
  delete printed.masterLoadBalancerAddress;
  return {
    definition: { ...printed, ...changes },
    enter: [machines, "net"],
    isSlow: false,
    run: (name, script) => runProgram([machines, "exec", name, "bash", "-c", script]),
    cutPower: (name) => command("kill", name),
    replace: (name) => command("wipe", name),
    [Symbol.asyncDispose]: () => command("down"),
  };
}
