import { OpenSsh } from "../../../src/adapters/openssh/openssh.ts";
import { Ssh2 } from "../../../src/adapters/ssh2/ssh2.ts";
import type { InstalledSshOptions, SshConnection } from "../../../src/ports.ts";
import { makeKey, type TestSshd, trustOnly } from "./sshd.ts";

/** Logs in to a test's sshd with a new key. */
export type LogIn = (sshd: TestSshd) => Promise<SshConnection>;

/** The SSH clients, by their names in `--ssh-transport`. */
export const sshClients: Readonly<Record<"ssh2" | "openssh", LogIn>> = {
  async ssh2(sshd) {
    const ssh = new Ssh2({ agentSocket: undefined });
    return await ssh.connect(sshd.target, {
      keys: [await ssh.readLoginKey(await authorizedKey(sshd))],
      preferredHostKeyTypes: [],
      verifyHostKey: trustOnly(sshd),
      timeoutSeconds: 20,
    });
  },
  async openssh(sshd) {
    return await connectInstalled(sshd, { keyFile: await authorizedKey(sshd) });
  },
};

/** Logs in with the installed SSH client. It trusts only the sshd's key. */
export async function connectInstalled(
  sshd: TestSshd,
  options: Partial<InstalledSshOptions> = {},
): Promise<SshConnection> {
  return await new OpenSsh(sshd.directory).connect({ ...sshd.target, jumpHost: undefined }, {
    keyFile: undefined,
    keyText: undefined,
    hostKey: [...sshd.hostKeys].map((words) => words.join(" "))[0],
    knownHosts: "",
    unknownHosts: "refuse",
    onAccepted: () => Promise.reject(new Error("unexpected new host key")),
    interactive: false,
    timeoutSeconds: 20,
    ...options,
  });
}

/** Creates a key that the sshd accepts. @returns its path */
export async function authorizedKey(sshd: TestSshd): Promise<string> {
  const path = `${sshd.directory}/key`;
  await sshd.authorize(await makeKey(path, "-t", "ed25519"));
  return path;
}
