import { existsSync } from "node:fs";
import type { MachineFacts } from "./choose_way.ts";
import { runForOutput } from "./run_program.ts";

/** Collects facts about this machine. @param directory will contain the machines' disks */
export async function readMachineFacts(directory: string): Promise<MachineFacts> {
  const release = await readOsRelease();
  const path = existsSync(directory) ? directory : "/";
  const disk = Deno.build.os === "linux"
    ? await runForOutput(["df", "--output=avail", "--block-size=1M", path])
    : "";
  return {
    system: Deno.build.os,
    isRoot: Deno.uid() === 0,
    distribution: release.get("ID") ?? "",
    codename: release.get("VERSION_CODENAME") ?? "",
    architecture: Deno.build.arch,
    memory: Math.floor(Deno.systemMemoryInfo().available / 2 ** 20),
    disk: Number(disk.trim().split("\n").at(-1)),
  };
}

/** Reads /etc/os-release: https://www.freedesktop.org/software/systemd/man/latest/os-release.html */
async function readOsRelease(): Promise<Map<string, string>> {
  if (!existsSync("/etc/os-release")) return new Map();
  const text = await Deno.readTextFile("/etc/os-release");
  return new Map(
    text.split("\n").map((line) => line.split("=")).map((
      [key = "", value = ""],
    ) => [key, value.replace(/^"(.*)"$/, "$1")]),
  );
}
