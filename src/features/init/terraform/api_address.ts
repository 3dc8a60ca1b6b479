import { isIpv6 } from "../../../definition/address.ts";
import { formatEndpoint, parseEndpoint, urlHost } from "../../../definition/endpoint.ts";
import { isLocalAddress, machineAddress } from "../find_addresses.ts";
import type { DraftNode } from "../../../definition/edit/new_definition.ts";
import { type ChoiceContext, chooseReading } from "./choose_output.ts";
import { namesControlPlane, namesKubernetes } from "./output_names.ts";
import type { Output } from "./outputs.ts";

export interface ApiAddress {
  readonly output: Output;
  /** `host` or `host:port` */
  readonly address: string;
}

/**
 * Finds the output with the address of the load balancer.
 * @throws UsageError when several fit and there is no terminal; InterruptedError
 */
export async function findApiAddress(
  outputs: readonly Output[],
  masters: readonly DraftNode[],
  context: ChoiceContext,
): Promise<ApiAddress | undefined> {
  // The cluster would stop with this one master.
  const isOneMaster = (address: string) =>
    masters.length > 1 &&
    masters.some(({ privateIP, publicIP }) =>
      [privateIP, publicIP].includes(parseEndpoint(address).host)
    );
  let found = outputs.filter(isAboutApi).flatMap((output): ApiAddress[] => {
    const address = toEndpoint(output.value);
    return address === undefined || isOneMaster(address) ? [] : [{ output, address }];
  });
  for (const isBetter of preferences) {
    if (found.some(isBetter)) found = found.filter(isBetter);
  }
  const distinct = new Map(found.map((one) => [formatEndpoint(parseEndpoint(one.address)), one]));
  const readings = [...distinct.values()]
    .map((value) => ({ name: value.output.name, addresses: [value.address], value }));
  const hint = `choose one, for example: --address ${readings[0]?.value.address}`;
  return await chooseReading(readings, "the address of the API", hint, context);
}

/** A cluster often has another load balancer for its applications, and each has several addresses. */
const preferences: readonly ((found: ApiAddress) => boolean)[] = [
  ({ output: { meaning } }) => namesControlPlane(meaning) || meaning.words.includes("api"),
  ({ address }) => !isIpv6(parseEndpoint(address).host),
  ({ output }) => output.meaning.scope !== "public",
];

function isAboutApi({ meaning, value }: Output): boolean {
  if (meaning.topic !== "api") return false;
  if (namesControlPlane(meaning)) return true;
  // Without a port, `api_url` is that of a web application.
  const isWebsite = typeof value === "string" && /^\s*https?:\/\/[\w.-]+\/?\s*$/.test(value);
  if (isWebsite && !namesKubernetes(meaning)) return false;
  const isBare = meaning.words.length === 1 && meaning.words[0] === "endpoint";
  const isForApi = meaning.scope !== "public" || meaning.words.includes("api");
  return meaning.family === "" && isForApi && !isBare;
}

/** Reads an address, a DNS name or a URL without a path, also as the only entry of a list. */
function toEndpoint(value: unknown): string | undefined {
  const text: unknown = Array.isArray(value) && value.length === 1 ? value[0] : value;
  if (typeof text !== "string" || text.length > 300) return undefined;
  const address = machineAddress(text);
  if (address !== undefined) return urlHost(address);
  const endpoint = text.trim().replace(/^https?:\/\/|\/$/g, "");
  const isHost = /^(?:[\w-]+(?:\.[\w-]+)+\.?(?::\d+)?|[\w-]+:\d+|\[[\da-f:]+\](?::\d+)?)$/i.test(
    endpoint,
  );
  return isHost && !isLocalAddress(endpoint) ? endpoint : undefined;
}
