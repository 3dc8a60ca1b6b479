import { labDefinition, labProgram } from "../../cluster/lab.ts";
import { slowSettings } from "../../vm/slow_machine.ts";
import { VirtualMachine } from "../../vm/virtual_machine.ts";
import { nodeNames, type Site } from "./site.ts";

/**
 * Starts virtual machines in the lab's network, with Debian 13 unless HAKUBE_MACHINES_SYSTEM names another system.
 * @param key the path of the administrator's SSH key
 */
export async function startVirtualMachines(key: string): Promise<Site> {
  const running = new Map<string, VirtualMachine>();
  const start = async (name: string) => {
    const memory = name.startsWith("m") ? "3G" : "2G";
    const machine = await VirtualMachine.start({ name, suite: "trixie", key, memory });
    running.set(name, machine);
    await machine.waitForBoot();
  };
  const cutPower = async (name: string) => {
    await running.get(name)?.[Symbol.asyncDispose]();
    running.delete(name);
  };
  // The disks are made from one directory, so only one can be made at a time.
  for (const name of nodeNames) await start(name);
  return {
    definition: { ...await labDefinition(key, nodeNames), masterFQDNs: undefined, ...slowSettings },
    enter: [labProgram, "net"],
    isSlow: true,
    run: (name, command) =>
      running.get(name)?.asRoot(command) ?? Promise.reject(new Error(`${name} is off`)),
    cutPower,
    replace: start,
    [Symbol.asyncDispose]: async () => void await Promise.all(nodeNames.map(cutPower)),
  };
}
