import { expectSuccess } from "../../cluster/administrator.ts";
import { inNetwork } from "../../cluster/lab.ts";

/** Limits all that the administrator sends to the lab's machines. Traffic between the machines stays fast. */
export async function limitAdministrator(megabits: number): Promise<void> {
  const queue = `qdisc add dev hkbr0 root tbf rate ${megabits}mbit burst 512kb limit 16mb`;
  await expectSuccess(inNetwork(["tc", ...queue.split(" ")]));
}

/** What the administrator has sent so far, as the kernel counts it on the lab's bridge. */
export async function bytesFromAdministrator(): Promise<number> {
  const [{ stats64 }] = JSON.parse(
    await expectSuccess(inNetwork(["ip", "-json", "-stats", "link", "show", "hkbr0"])),
  );
  return stats64.tx.bytes;
}
