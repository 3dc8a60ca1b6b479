import assert from "node:assert/strict";
import { userInfo } from "node:os";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import type { LoginRoute } from "../../../src/ssh/login_route.ts";
import { LoginResolver } from "../../../src/ssh/resolve_login.ts";
import { SshConfig } from "../../../src/ssh/ssh_config.ts";
import { resolvedNode } from "../../support/samples/resolved_definition.ts";

/** The user who runs the tests. */
export const localUser = userInfo().username;

/** OpenSSH expands `~` to the home of the account, even if `HOME` names another directory. */
export const accountHome = userInfo().homedir;

/** Resolves the route to a host for a user with this home directory. */
export async function resolveRoute(
  home: string,
  host: string,
  warn = (_: string) => {},
): Promise<LoginRoute> {
  const resolver = new LoginResolver({
    config: await SshConfig.load(denoFiles, home),
    home: accountHome,
    localUser,
    environment: () => undefined,
    warn,
  });
  const { ssh, ...rest } = resolvedNode("worker", "w0", "10.88.0.1");
  // For jump hosts, the default user is the local user, like in OpenSSH.
  const jump = resolver.route({ ...rest, ssh: { ...ssh, jumpHost: host } }).jumpHost;
  return jump ?? assert.fail("no jump host");
}

/** Calls `work` with a home directory that has these files in `.ssh`. `$HOME` in their text is replaced. */
export async function withHome<Result>(
  files: Readonly<Record<string, string>>,
  work: (home: string) => Promise<Result>,
): Promise<Result> {
  const home = await Deno.makeTempDir({ prefix: "hakube-home-" });
  try {
    await Deno.mkdir(`${home}/.ssh`, { mode: 0o700 });
    for (const [name, text] of Object.entries(files)) {
      const written = text.replaceAll("$HOME", home);
      await Deno.writeTextFile(`${home}/.ssh/${name}`, written, { mode: 0o600 });
    }
    return await work(home);
  } finally {
    await Deno.remove(home, { recursive: true });
  }
}
