import type { Endpoint, NodeDefinition } from "./cluster_definition.ts";

/** The port of the API servers, and the default port of the load balancer. */
export const apiServerPort = 6443;

/** Where each node reaches the API with the load balancer `local`. On masters, port 6443 belongs to the API server. */
export const localEndpoint = "127.0.0.1:7443";

/** Parses `host` or `host:port`, which the schema has accepted. Names become lowercase. */
export function parseEndpoint(text: string): Endpoint {
  const [, host = "", port] = /^\[?(.*?)\]?(?::(\d+))?$/.exec(text.toLowerCase()) ?? [];
  return { host, port: port === undefined ? apiServerPort : Number(port) };
}

/** Returns a host as it is written in a URL: IPv6 addresses are in brackets. */
export function urlHost(host: string): string {
  // Not isIpv6(): it loads zod, which would slow down the start of every command.
  return /^[0-9a-f]*:[0-9a-f]*:[0-9a-f:.]*$/i.test(host) ? `[${host}]` : host;
}

/** Formats an address with a port: `10.0.0.9:6443`, `[fd00::9]:6443`. */
export function formatEndpoint({ host, port }: Endpoint): string {
  return `${urlHost(host)}:${port}`;
}

/** Where other machines reach the API server of a master. */
export function apiServerAddress({ privateIP }: Pick<NodeDefinition, "privateIP">): string {
  return formatEndpoint({ host: privateIP, port: apiServerPort });
}
