import type { ClusterDefinition } from "../definition/cluster_definition.ts";
import { listNames } from "../text.ts";
import type { NodeFinding } from "./preflight_checks.ts";

/**
 * A node without DNS, without a route or with a dead proxy fails at each of its downloads. This file turns those findings
 * into one that names the cause. Only curl's message tells the cause, so a message that is not known here stays as it is.
 */

interface Cause {
  /** Follows the names of the servers. */
  readonly text: string;
  readonly hint: string;
}

const withoutInternet = "without internet access, set proxy, mirrors or pack in the definition";

const deadProxy: Cause = {
  text: "the proxy cannot be reached",
  hint: "check the address and the port of proxy in the definition, and that the proxy runs",
};

/** The first pattern that matches counts. curl has changed some of its words between its versions. */
const causes: readonly (readonly [RegExp, Cause])[] = [
  [/Could not resolve proxy/, {
    text: "the name of the proxy cannot be resolved",
    hint: "check the name servers of the node, or write an IP address into proxy in the definition",
  }],
  [/(?:CONNECT tunnel failed, response|Received HTTP code) 407\b/, {
    text: "the proxy asks for a login",
    hint: "let the proxy accept the addresses of the nodes without a login",
  }],
  [/(?:CONNECT tunnel failed, response|Received HTTP code) [45]\d\d\b|Proxy CONNECT aborted/, {
    text: "the proxy refuses the request, or cannot reach them",
    hint: "allow these servers in the proxy, or add those of your own network to proxy.noProxy",
  }],
  [/Could not resolve host|Resolving timed out/, {
    text: "DNS gives no address",
    hint:
      `check /etc/resolv.conf on the node, and that its name servers know these names; ${withoutInternet}`,
  }],
  [/self.signed certificate|unable to get local issuer certificate/, {
    text: "the node does not know the CA of the certificate",
    hint:
      "if the server, your proxy or your firewall has its own CA, add it to trustedCAs in the definition",
  }],
  [/certificate (?:is not yet valid|has expired)/, {
    text: "the certificate is not valid at the node's time",
    hint:
      "set the clock of the node; if it is right, the server or your proxy needs a new certificate",
  }],
  [/Failed to connect to|Could(?:n't| not) connect to|Connection time(?:d out|out)/, {
    text: "no connection",
    hint:
      `check the default route of the node, and the firewalls and the proxy on the way; ${withoutInternet}`,
  }],
  [/Connection reset by peer|SSL_ERROR_SYSCALL/, {
    text: "the connection is cut",
    hint: `allow these servers in the firewall; ${withoutInternet}`,
  }],
];

/** How many servers one finding lists. */
const maxListedServers = 8;

/** Gives the failed downloads with the same cause the same text on all nodes, so that the report has them once. */
export function nameDownloadCauses(
  findings: readonly NodeFinding[],
  { proxy }: Pick<ClusterDefinition, "proxy">,
): NodeFinding[] {
  const proxies = [proxy?.http, proxy?.https].flatMap((url) => url ? endpointOf(url) : []);
  const groups = Map.groupBy(findings, (finding) => causeOf(finding, proxies));
  return [...groups].flatMap(([cause, same]) => {
    if (cause === undefined) return same;
    // Only add-ons may need a server, and then it must not appear in an error.
    const equallySevere = Map.groupBy(same, ({ id, severity }) => `${id} ${severity}`);
    return [...equallySevere.values()].flatMap((group) => {
      const message = describe(group.map(({ message }) => message), cause);
      return group.map((finding) => ({ ...finding, message, hint: cause.hint }));
    });
  });
}

/** As curl names a server that does not answer. */
function endpointOf(url: string): string {
  const { hostname, port } = new URL(url);
  return `${hostname.replaceAll(/[[\]]/g, "")} port ${port}`;
}

/** @returns undefined for other findings, and for those that have a better hint already */
function causeOf({ message, hint }: NodeFinding, proxies: readonly string[]): Cause | undefined {
  if (hint !== undefined || !message.startsWith("cannot download ")) return undefined;
  const isAboutProxy = /Failed to connect to .* (?:via|proxy) /.test(message) ||
    proxies.some((endpoint) => message.includes(`Failed to connect to ${endpoint}`));
  return isAboutProxy ? deadProxy : causes.find(([pattern]) => pattern.test(message))?.[1];
}

/** A single download keeps its URL and the words of curl. */
function describe(texts: readonly string[], cause: Cause): string {
  const [first = ""] = texts;
  const withoutDuration = (text: string): string => text.replaceAll(/\d+ (?:ms|milliseconds)/g, "");
  if (new Set(texts.map(withoutDuration)).size === 1) return first;
  const servers = [...new Set(texts.flatMap((text) => serverIn(text, cause) ?? []))];
  const from = servers.length === 0 ? "" : ` from ${listNames(servers, maxListedServers)}`;
  return `cannot download${from}: ${cause.text}`;
}

/** The server that has failed. After a redirect, it is not the one in the URL. */
function serverIn(text: string, cause: Cause): string | undefined {
  const named = cause === deadProxy
    ? null
    : /(?:resolve host:|Failed to connect to) ([\w.:-]+)/.exec(text);
  return (/redirects to (\S+): /.exec(text) ?? named ?? /https?:\/\/([^\s/]*[^\s/:])/.exec(text))
    ?.[1];
}
