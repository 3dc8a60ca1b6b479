/** Lists of nodes and pods, as the API server sends them. Each object has its own line, so tests can edit it as text. */

/** @param objects in JSON */
export function apiList(objects: readonly string[]): string {
  return `{"apiVersion":"v1","metadata":{"resourceVersion":"1"},"items":[\n${
    objects.join(",\n")
  }\n]}`;
}

/** The start of the line of an object, for a regular expression. @param name may be a pattern too */
export function lineOf(name: string): string {
  return `^\\{"metadata":\\{"name":"${name}"`;
}

export interface ListedNode {
  readonly address?: string;
  readonly ready?: string;
  /** Of the kubelet, such as `1.37.2`. */
  readonly version?: string;
  readonly isCordoned?: boolean;
  readonly taints?: readonly unknown[];
  readonly labels?: object;
  readonly annotations?: Readonly<Record<string, string>>;
}

export function nodeJson(name: string, node: ListedNode = {}): string {
  const { address, ready = "True", version, isCordoned = false, taints = [], annotations } = node;
  return JSON.stringify({
    metadata: { name, creationTimestamp: "2026-11-01T00:00:00Z", annotations, labels: node.labels },
    spec: { unschedulable: isCordoned, taints },
    status: {
      conditions: [{ type: "Ready", status: ready, reason: "KubeletReady" }],
      addresses: address && [{ type: "InternalIP", address }],
      nodeInfo: { kubeletVersion: version && `v${version}` },
    },
  });
}

/** A pod that is ready. */
export function podJson(name: string, nodeName: string, labels: object): string {
  return JSON.stringify({
    metadata: { name, labels },
    spec: { nodeName },
    status: {
      conditions: [{ type: "Ready", status: "True" }],
      containerStatuses: [{ restartCount: 0 }],
    },
  });
}

/** The arguments of `replace()` that put an object at the end of a list. */
export function appending(object: string): [from: RegExp, to: string] {
  return [/\n\]\}$/g, `,\n${object}\n]}`];
}
