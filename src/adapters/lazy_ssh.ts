/**
 * This folder implements the interfaces in `ports.ts` with Deno and with libraries. Only `main.ts` imports it.
 */

import type { InstalledSsh, Ssh } from "../ports.ts";

/**
 * The built-in SSH client, loaded on first use. Most commands talk to no node, and ssh2 is a large library.
 * @param agentSocket SSH_AUTH_SOCK
 */
export function lazySsh(agentSocket: string | undefined): Ssh {
  let loaded: Promise<Ssh> | undefined;
  const load = (): Promise<Ssh> =>
    loaded ??= import("./ssh2/ssh2.ts").then(({ Ssh2 }) => new Ssh2({ agentSocket }));
  return {
    connect: async (target, options) => await (await load()).connect(target, options),
    readLoginKey: async (path, passphrase, agentKeys) =>
      await (await load()).readLoginKey(path, passphrase, agentKeys),
    parseLoginKey: async (text, label) => await (await load()).parseLoginKey(text, label),
    agentKeys: async (socket) => await (await load()).agentKeys(socket),
  };
}

/**
 * The installed `ssh`, whose adapter is loaded on first use.
 * @param parents directories for temporary files, in order of preference
 */
export function lazyInstalledSsh(...parents: readonly (string | undefined)[]): InstalledSsh {
  let loaded: Promise<InstalledSsh> | undefined;
  const load = (): Promise<InstalledSsh> =>
    loaded ??= import("./openssh/openssh.ts").then(({ OpenSsh }) => new OpenSsh(...parents));
  return { connect: async (target, options) => await (await load()).connect(target, options) };
}
