import { fileURLToPath } from "node:url";
import { expectSuccess } from "../cluster/administrator.ts";
import { addressOf, inNetwork, networkNamespace, run } from "../cluster/lab.ts";
import { until } from "../../support/until.ts";

/** A virtual machine with Debian and its own kernel, in the lab's network. It stops with this process. */
export class VirtualMachine implements AsyncDisposable {
  private constructor(
    readonly name: string,
    private readonly key: string,
    private readonly process: Deno.ChildProcess,
  ) {}

  /**
   * Creates a machine and starts it.
   * @param suite Debian's name of the release, such as `trixie`
   * @param key path of the administrator's private SSH key
   */
  static async start(
    { name, suite, key, memory }: {
      readonly name: string;
      readonly suite: string;
      readonly key: string;
      readonly memory: string;
    },
  ): Promise<VirtualMachine> {
    const kernel = await (builtKernel ??= buildKernel());
    const args = [suite, name, addressOf(name), `${key}.pub`, `${kernel}/lib/modules`];
    const diskPath = (await expectSuccess(run(program("disk"), args, { seconds: 1200 }))).trim();
    const linux = [
      ...[`${kernel}/linux`, `mem=${memory}`, "seccomp=on"],
      // Go's programs sleep for microseconds again and again. With exact timers, that keeps such a machine busy.
      "highres=off",
      ...[`ubd0=${diskPath}`, "root=/dev/ubda", "rw", "con=null", "con0=null,fd:1"],
      `vec0:transport=raw,ifname=${name},depth=128,gro=1`,
    ];
    const connect = `ip link del "$0" 2>/dev/null
ip link add "$0" up type veth peer name "lan-$0" && ip link set "lan-$0" master hkbr0 up
exec "$@" >"$console" 2>&1`;
    const process = new Deno.Command("nsenter", {
      args: [
        ...[`--net=/run/netns/${networkNamespace}`, "setpriv", "--pdeathsig=KILL"],
        // The kernel and its programs take turns. On one core, no turn has to wake another core.
        ...["taskset", "--cpu-list", `${startedMachines++ % navigator.hardwareConcurrency}`],
        ...["sh", "-c", connect, name, ...linux],
      ],
      // The machine's memory is a file in this directory.
      env: { TMPDIR: "/dev/shm", console: `${diskPath}.log` },
      stdin: "null",
    }).spawn();
    return new VirtualMachine(name, key, process);
  }

  /**
   * Waits until the machine accepts SSH connections.
   * @param before the boot that must have ended
   */
  async waitForBoot(before = ""): Promise<void> {
    await until(900, `${this.name} to boot`, async () => {
      const { code, stdout, stderr } = await this.#ssh(readBoot);
      return code === 0 && stdout.trim() !== before ? undefined : `${stdout}${stderr}`;
    });
  }

  /** Runs a shell command on the machine. @returns its output */
  async output(command: string, seconds = 120): Promise<string> {
    return (await expectSuccess(this.#ssh(command, seconds))).trim();
  }

  /** Runs a shell command as root. */
  asRoot(command: string): ReturnType<typeof run> {
    return this.#ssh("sudo bash", 120, command);
  }

  /** Reboots the machine, and waits until it accepts SSH connections again. */
  async reboot(): Promise<void> {
    const before = await this.output(readBoot);
    // The connection may end before the command does.
    await this.#ssh("sudo systemctl reboot");
    await this.waitForBoot(before);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.process.kill("SIGKILL");
    await this.process.status;
  }

  #ssh(command: string, seconds = 120, stdin = ""): ReturnType<typeof run> {
    const options = ["StrictHostKeyChecking=no", "UserKnownHostsFile=/dev/null", "LogLevel=ERROR"];
    const login = ["-i", this.key, `ubuntu@${addressOf(this.name)}`];
    return inNetwork(["ssh", ...options.map((option) => `-o${option}`), ...login, command], {
      seconds,
      stdin,
    });
  }
}

/** Prints another value after each boot. */
const readBoot = "cat /proc/sys/kernel/random/boot_id";

let startedMachines = 0;
let builtKernel: Promise<string> | undefined;

/** @returns the directory with the kernel and its modules */
async function buildKernel(): Promise<string> {
  return (await expectSuccess(run(program("kernel"), [], { seconds: 3600 }))).trim();
}

/** @returns the path of a program in this directory */
function program(file: string): string {
  return fileURLToPath(new URL(file, import.meta.url));
}
