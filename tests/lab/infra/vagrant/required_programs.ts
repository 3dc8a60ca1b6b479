import { repositoryRoot } from "../../../../scripts/repository_files.ts";

/** The Debian and Ubuntu packages of all programs in these tests. */
const packages = {
  dnsmasq: "dnsmasq-base",
  haproxy: "haproxy",
  iptables: "iptables",
  libvirtd: "libvirt-daemon",
  nft: "nftables",
  openssl: "openssl",
  "qemu-img": "qemu-utils",
  "qemu-system-x86_64": "qemu-system-x86",
  ruby: "ruby",
  shellcheck: "shellcheck",
  "ssh-keygen": "openssh-client",
  sshd: "openssh-server",
  sudo: "sudo",
  vagrant: "vagrant",
  "virt-qemu-run": "libvirt-daemon-driver-qemu",
} as const;

export type RequiredProgram = keyof typeof packages;

const libvirtPlugin = "vagrant-libvirt";

/** Installs missing programs, as root on Debian or Ubuntu. @throws Error if that is not possible */
export async function requirePrograms(...programs: readonly RequiredProgram[]): Promise<void> {
  const missing: string[] = [];
  for (const program of programs) {
    if (!await isInstalled(program)) missing.push(packages[program]);
  }
  if (
    programs.includes("vagrant") && !await succeeds("gem", ["contents", "--quiet", libvirtPlugin])
  ) {
    missing.push(libvirtPlugin);
  }
  if (missing.length > 0) await installPackages(missing);
}

/**
 * Installs packages of Debian or Ubuntu, without their services. Can run in several tests at the same time.
 * @throws Error if that is not possible, with the reason and the necessary command
 */
export async function installPackages(names: readonly string[]): Promise<void> {
  const install = ["apt-get", "install", "--yes", "--no-install-recommends", ...names];
  const failure = (reason: string) =>
    new Error(`this test needs more programs; run: ${install.join(" ")}\n${reason}`);
  if (Deno.uid() !== 0) throw failure("only root can install them");
  const { success, stderr } = await new Deno.Command(
    `${repositoryRoot}scripts/install_packages.sh`,
    {
      args: [...names],
      stdin: "null",
      stdout: "null",
      stderr: "piped",
    },
  ).output();
  if (!success) throw failure(new TextDecoder().decode(stderr));
}

async function isInstalled(program: RequiredProgram): Promise<boolean> {
  const command = `PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin command -v ${program}`;
  return await succeeds("sh", ["-c", command]);
}

async function succeeds(program: string, args: readonly string[]): Promise<boolean> {
  const quiet = { stdin: "null", stdout: "null", stderr: "null" } as const;
  try {
    return (await new Deno.Command(program, { args: [...args], ...quiet }).output()).success;
  } catch (error) {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
    return false;
  }
}
