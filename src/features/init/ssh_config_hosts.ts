import { isAddress } from "../../definition/address.ts";
import { ConnectionError } from "../../errors.ts";
import type { Ports } from "../../ports.ts";
import { localUserName } from "../../ssh/built_in_connector.ts";
import { SshConfig } from "../../ssh/ssh_config.ts";
import type { SshConfigHost } from "./node_names.ts";

/**
 * Lists the hosts in `~/.ssh/config`.
 * @param names list these hosts instead, with the settings that apply to them
 * @returns an empty list when the file is unreadable or unsupported; `install` reports the reason
 */
export async function sshConfigHosts(
  { ports, environment }: {
    readonly ports: Pick<Ports, "files">;
    readonly environment: (name: string) => string | undefined;
  },
  names?: readonly string[],
): Promise<SshConfigHost[]> {
  const home = environment("HOME");
  if (!home) return [];
  const localUser = localUserName(environment);
  try {
    const config = await SshConfig.load(ports.files, home);
    return (names ?? config.hostNames()).map((name) => {
      const query = { host: name, user: undefined, defaultUser: localUser, localUser };
      const settings = config.settingsFor(query);
      const address = settings.first("hostname")?.args[0] ?? name;
      return {
        name,
        address: isAddress(address) ? address : undefined,
        user: settings.first("user")?.args[0],
      };
    });
  } catch (error) {
    if (error instanceof ConnectionError) return [];
    throw error;
  }
}

/** Finds the hosts whose names look like those of masters or workers. */
export function findHostsByRole(
  role: "masters" | "workers",
  hosts: readonly SshConfigHost[],
): SshConfigHost[] {
  const pattern = role === "masters"
    ? /^(?:.*[-_.])?(?:master|control|cp)[-_]?\w*$/i
    : /^(?:.*[-_.])?(?:worker|node)[-_]?\w*$/i;
  return hosts.filter(({ name, address, isLookedUp, isOutsideNetwork }) =>
    (address !== undefined || isOutsideNetwork) && !isLookedUp && pattern.test(name)
  );
}
