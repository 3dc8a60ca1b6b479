import assert from "node:assert/strict";
import { guardedMembers } from "../../../tests/support/fakes/guard_table.ts";
import { resolvedDefinition } from "../../../tests/support/samples/resolved_definition.ts";
import { PreconditionError } from "../../errors.ts";
import type { ListedCertificate } from "../../cluster/certificates/list_certificates.ts";
import { chooseRenewalOrder, type RenewalState, sortUnhealthyFirst } from "./renew_certificates.ts";

const { masters } = resolvedDefinition();

/** The result of `guardedMembers`, with the masters' addresses. */
const members = (text: string) =>
  guardedMembers(text).map((member, index) => ({
    ...member,
    peerUrl: `https://${masters[index]?.privateIP}:2380`,
  }));

const peerOf = (node: string, daysLeft: number): ListedCertificate => ({
  node,
  path: "/etc/etcd/pki/peer.crt",
  purpose: "etcd peer",
  renewal: "renew",
  commonName: node,
  notAfter: undefined,
  daysLeft,
});

const state = (changes: Partial<RenewalState>): RenewalState => ({
  clusterName: "lab",
  masters,
  selected: masters,
  connected: new Set(["m0", "m1", "m2"]),
  etcdMembers: members("+++"),
  certificates: [peerOf("m0", 1)],
  etcdClusters: new Map([["m0", "1"], ["m1", "1"], ["m2", "1"]]),
  forceQuorumLoss: false,
  ...changes,
});

const preconditionError = (expected: RegExp) => (error: unknown) =>
  error instanceof PreconditionError && expected.test(error.message);

Deno.test("chooseRenewalOrder() returns one by one while etcd has quorum", () => {
  assert.equal(chooseRenewalOrder(state({})), "one by one");
  // The selected master may be the one that is down, for example because its certificates have expired.
  assert.equal(
    chooseRenewalOrder(state({ selected: masters.slice(0, 1), etcdMembers: members("-++") })),
    "one by one",
  );
});

Deno.test("chooseRenewalOrder() throws if etcd would lose quorum, with the numbers", () => {
  assert.throws(
    () => chooseRenewalOrder(state({ etcdMembers: members("++-") })),
    preconditionError(/lose quorum if you restart "m0": 1 of 3/),
  );
  assert.equal(
    chooseRenewalOrder(state({ etcdMembers: members("++-"), forceQuorumLoss: true })),
    "one by one",
  );
});

Deno.test("chooseRenewalOrder() expects members with expired certificates to come back", () => {
  const given = { etcdMembers: members("++-"), certificates: [peerOf("m2", -1)] };
  assert.equal(chooseRenewalOrder(state(given)), "one by one");
  // Unless that member is not renewed.
  assert.throws(
    () => chooseRenewalOrder(state({ ...given, selected: masters.slice(0, 2) })),
    preconditionError(/restart "m0"/),
  );
});

Deno.test("sortUnhealthyFirst() puts masters with unhealthy members first", () => {
  const order = (text: string) =>
    sortUnhealthyFirst(masters, members(text)).map(({ nodeName }) => nodeName).join(" ");
  assert.equal(order("++-"), "m2 m0 m1");
  assert.equal(order("+++"), "m0 m1 m2");
});

Deno.test("chooseRenewalOrder() returns together if expired certificates have cost etcd its quorum", () => {
  const expired = { etcdMembers: undefined, certificates: [peerOf("m0", -3)] };
  assert.equal(chooseRenewalOrder(state(expired)), "together");
  assert.equal(chooseRenewalOrder(state({ ...expired, etcdMembers: members("---") })), "together");
  // Two of three members are a quorum.
  assert.equal(
    chooseRenewalOrder(state({ ...expired, connected: new Set(["m0", "m1"]) })),
    "together",
  );
  const alone = { ...expired, selected: masters.slice(0, 1) };
  assert.throws(
    () => chooseRenewalOrder(state(alone)),
    preconditionError(/missing: "m1", "m2"/),
  );
  assert.equal(chooseRenewalOrder(state({ ...alone, forceQuorumLoss: true })), "together");
});

Deno.test("chooseRenewalOrder() never starts the masters of two etcd clusters together", () => {
  const recovered = {
    etcdMembers: undefined,
    certificates: [peerOf("m0", -3)],
    etcdClusters: new Map([["m0", "2"], ["m1", "1"], ["m2", "1"]]),
  };
  assert.throws(
    () => chooseRenewalOrder(state(recovered)),
    preconditionError(/different etcd clusters: m0 \(2\); m1, m2 \(1\)$/),
  );
  // The recovered master is the only member of its cluster.
  const alone = { ...recovered, selected: masters.slice(0, 1) };
  assert.equal(chooseRenewalOrder(state(alone)), "together");
});

Deno.test("chooseRenewalOrder() throws if etcd does not work for another reason", () => {
  const throws = (text: string, expected: RegExp) =>
    assert.throws(
      () => chooseRenewalOrder(state({ etcdMembers: members(text) })),
      preconditionError(expected),
    );
  throws("---", /cannot renew certificates: etcd has no quorum/);
  throws("sss", /cannot renew certificates: etcd is slow/);
});
