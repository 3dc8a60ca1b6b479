import type { LoginKeySettings, LoginRoute } from "../../../src/ssh/login_route.ts";

/** The default key settings of a node. */
export const usualKeys: LoginKeySettings = {
  loginKey: undefined,
  onlyLoginKey: true,
  identityFiles: undefined,
  identitiesOnly: false,
  agentSocket: undefined,
};

/**
 * The route to `worker0` at 10.0.0.1.
 * @param overrides top-level keys to replace
 */
export function loginRoute(overrides: Partial<LoginRoute> = {}): LoginRoute {
  return {
    nodeName: "worker0",
    name: "worker0",
    host: "10.0.0.1",
    port: 22,
    user: "ubuntu",
    hostKey: undefined,
    hostKeyAlias: undefined,
    knownHostsFiles: [],
    jumpHost: undefined,
    keys: usualKeys,
    timeoutSeconds: 30,
    keepalive: undefined,
    ...overrides,
  };
}
