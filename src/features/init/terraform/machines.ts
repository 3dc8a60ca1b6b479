import { isIpv4 } from "../../../definition/address.ts";
import { isObject } from "../../../json.ts";
import { isGlobalAddress, isLocalAddress, machineAddress } from "../find_addresses.ts";
import { maxNodes } from "../input_limits.ts";
import { meaningOf, type NameMeaning, type Role } from "./output_names.ts";

/** An entry in the value of an output. */
export interface Machine {
  readonly name: string | undefined;
  /** From its name, or from a field such as `role`. */
  readonly role: Role | undefined;
  /** The private address, or the only one. undefined: the machine has none. */
  readonly address: string | undefined;
  readonly publicAddress: string | undefined;
  /** It is a list with addresses of the same network. They could also be several machines. */
  readonly isAmbiguous: boolean;
}

/** Reads a text with addresses, a list, an object by name, or one machine. */
export function machinesIn(value: unknown): Machine[] {
  if (typeof value === "string") {
    return wordsIn(value).map((word) => readMachine(word));
  }
  if (isObject(value)) {
    if (isMachine(value)) return [readMachine(value)];
    return Object.entries(value).flatMap(([name, item]) => readEntry(item, name));
  }
  if (!Array.isArray(value)) return [];
  if (hasLoopback(value)) return [readMachine(value)];
  // `[server.master.*.ip]` gives a list in a list.
  const [only] = value;
  if (value.length === 1 && Array.isArray(only) && !isOneMachine(only)) return machinesIn(only);
  return value.flatMap((item: unknown) => readEntry(item, undefined));
}

/** Splits a list of nodes that is one long text. More words than nodes would only cost time. */
export function wordsIn(text: string): string[] {
  return text.split(/[\s,]+/, maxNodes + 2).filter((word) => word !== "");
}

function readEntry(item: unknown, name: string | undefined): Machine[] {
  const isGroup = isObject(item)
    ? !isMachine(item) && Object.keys(item).length > 0 && !Object.keys(item).some(isInterface)
    : Array.isArray(item) && item.length > 0 && item.every(isObject);
  return isGroup ? machinesIn(item) : [readMachine(item, name)];
}

function isInterface(name: string): boolean {
  return /^(?:eth|ens|enp|eno|bond)\d/.test(name);
}

/** Whether the keys of an object are fields, and not the names of machines. */
export function isMachine(value: Readonly<Record<string, unknown>>): boolean {
  return Object.keys(value).some((key) =>
    /^(?:id|name|hostname|private|public|internal|external)$/i.test(key) ||
    // AWS calls a machine ip-10-0-0-5.
    !/^ip-\d/.test(key) && meaningOf(key).isAddress
  );
}

/** Proxmox lists the addresses of each interface, and starts with those of `lo`. */
function hasLoopback(list: readonly unknown[]): boolean {
  const [first] = list;
  return Array.isArray(first) && first.length > 0 &&
    first.every((item) => typeof item === "string" && isLocalAddress(item));
}

/** Whether a list has at most one address of each kind: private, public and IPv6. */
function isOneMachine(list: readonly unknown[]): boolean {
  if (list.some(isObject)) return false;
  if (hasLoopback(list) || hasLoopback([list.slice(0, 1)])) return true;
  if (list.some((item) => item === null || item === "")) return false;
  const kinds = fieldsOf(list).map(({ address }) =>
    `${isIpv4(address)} ${isGlobalAddress(address)}`
  );
  return new Set(kinds).size === kinds.length;
}

/** An address in a machine, and what the names of the fields around it say. */
interface Field {
  readonly address: string;
  readonly meaning: NameMeaning;
}

const noName = meaningOf("");

function fieldsOf(value: unknown, path = ""): Field[] {
  if (Array.isArray(value)) return value.flatMap((item: unknown) => fieldsOf(item, path));
  if (isObject(value)) {
    return Object.entries(value).flatMap(([key, item]) => fieldsOf(item, `${key}_${path}`));
  }
  const address = typeof value === "string" ? machineAddress(value) : undefined;
  if (address === undefined) return [];
  const meaning = path === "" ? noName : meaningOf(path);
  const isOther = meaning.topic === "other" || meaning.topic === "api" ||
    meaning.words.includes("dns");
  return isOther ? [] : [{ address, meaning }];
}

/** The lower, the more likely it is the address that other nodes use. */
function rank({ address, meaning: { scope, family, pool } }: Field): number {
  return (isIpv4(address) ? 0 : 8) + (scope === "private" ? 0 : isGlobalAddress(address) ? 4 : 2) +
    (family === "" && pool === "" ? 0 : 1);
}

function readMachine(value: unknown, key?: string): Machine {
  const all = fieldsOf(value);
  const fields = all.length > 1 ? all.toSorted((one, other) => rank(one) - rank(other)) : all;
  const [own, ...others] = fields.filter(({ meaning }) => meaning.scope !== "public");
  const outer = fields.find(({ meaning }) => meaning.scope === "public") ??
    others.find(({ address, meaning }) =>
      own?.meaning.scope === "private" && meaning.scope === undefined && meaning.family === "" &&
      isIpv4(address) && isGlobalAddress(address)
    );
  const name = textField(value, /^(?:node_?|host_?)?name$/i) ?? key?.replace(/^\d+$/, "");
  const network = (field: Field | undefined) => field?.address.replace(/[^.:]*$/, "");
  return {
    name: name || undefined,
    role: roleOf(textField(value, /^(?:node_?)?(?:role|type)$/i)) ?? roleOf(name),
    address: own?.address,
    publicAddress: outer?.address,
    isAmbiguous: Array.isArray(value) && !hasLoopback(value) &&
      others.some((other) => network(other) === network(own)),
  };
}

function textField(value: unknown, name: RegExp): string | undefined {
  const [, text] = Object.entries(isObject(value) ? value : {})
    .find(([key, item]) => name.test(key) && typeof item === "string" && item !== "") ?? [];
  return typeof text === "string" ? text : undefined;
}

function roleOf(name: string | undefined): Role | undefined {
  const topic = name === undefined ? undefined : meaningOf(name).topic;
  return topic === "masters" || topic === "workers" ? topic : undefined;
}
