import { isIpv4, isIpv6 } from "../address.ts";
import { addressesOf, type DefinitionDraft, draftNodes } from "../definition_draft.ts";
import { apiServerPort, localEndpoint, parseEndpoint } from "../endpoint.ts";
import { errorAt, errorAtKey, type FindingAt } from "../finding.ts";
import { quote } from "../../text.ts";

/** Checks `loadBalancer`, and whether the address of the API fits its type. */
export function checkLoadBalancer(draft: DefinitionDraft): FindingAt[] {
  const { loadBalancer } = draft;
  if (loadBalancer === undefined) return [];
  if (loadBalancer.type === "keepalived") return checkVirtualIp(draft);
  const local = loadBalancer.type === "local" ? checkLocalEndpoint(draft) : [];
  // With an invalid type, the other keys may be right.
  if (Object.hasOwn(loadBalancer, "type") && loadBalancer.type === undefined) return [];
  const unused = (["interface", "virtualRouterId"] as const)
    .filter((key) => Object.hasOwn(loadBalancer, key))
    .map((key) => {
      const message = `${key} only works with "type": "keepalived"`;
      return errorAtKey(
        ["loadBalancer", key],
        "not-keepalived",
        message,
        'add "type": "keepalived"',
      );
    });
  return [...local, ...unused];
}

function checkLocalEndpoint({ masterLoadBalancerAddress: written }: DefinitionDraft): FindingAt[] {
  const { host, port } = parseEndpoint(written ?? localEndpoint);
  if (host === parseEndpoint(localEndpoint).host && port !== apiServerPort) return [];
  const message = `masterLoadBalancerAddress ${quote(written)} does not fit "type": "local": ` +
    `each node reaches the API at ${localEndpoint}`;
  const hint = "remove it, and put names for clients outside of the cluster into masterFQDNs";
  return [errorAt(["masterLoadBalancerAddress"], "local-address", message, hint)];
}

function checkVirtualIp(draft: DefinitionDraft): FindingAt[] {
  if (isIpv6(draft.masters?.[0]?.privateIP ?? "")) {
    const message = "keepalived is not supported in a cluster that only has IPv6 addresses";
    const hint = 'write "type": "local", and remove masterLoadBalancerAddress';
    return [errorAt(["loadBalancer", "type"], "keepalived-ipv6", message, hint)];
  }
  const written = draft.masterLoadBalancerAddress;
  if (written === undefined) return [];
  const { host, port } = parseEndpoint(written);
  const path = ["masterLoadBalancerAddress"];
  const subject = `masterLoadBalancerAddress ${quote(written)}`;
  const findings: FindingAt[] = [];
  if (!isIpv4(host)) {
    const message = `${subject} is ${
      isIpv6(host) ? "an IPv6 address" : "a DNS name"
    }, but keepalived needs an IPv4 address`;
    const hint =
      "write a free IPv4 address in the masters' network, and put the name into masterFQDNs";
    findings.push(errorAt(path, "keepalived-address", message, hint));
  }
  if (port !== apiServerPort) {
    // There is no separate load balancer: clients connect to the API server of a master.
    const message = `${subject} must use port ${apiServerPort} with keepalived`;
    findings.push(errorAt(path, "keepalived-port", message, `write ${quote(host)}`));
  }
  const holder = draftNodes(draft).find(({ node }) => addressesOf(node).includes(host));
  if (holder !== undefined) {
    const message = `${subject} is the address of a node, but keepalived needs a free one`;
    findings.push(
      errorAt(
        path,
        "keepalived-address",
        message,
        "choose an unused address in the masters' network",
      ),
    );
  }
  return findings;
}
