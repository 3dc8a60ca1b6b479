import assert from "node:assert/strict";
import { FakeTerminal } from "../../../../tests/support/fakes/fake_terminal.ts";
import { ConnectionError } from "../../../errors.ts";
import type { ListedCertificate } from "../../../cluster/certificates/list_certificates.ts";
import { certificateList, printCertificates, printRenewalHints } from "./run_certs_list.ts";

const certificate = (
  node: string | undefined,
  path: string,
  daysLeft: number | undefined,
): ListedCertificate => ({
  node,
  path,
  purpose: "etcd peer",
  renewal: "renew",
  commonName: "m0",
  notAfter: daysLeft === undefined ? undefined : "2027-11-28T00:00:00.000Z",
  daysLeft,
});

const list = certificateList(
  [
    certificate(undefined, "pki/etcd/etcd-m0-peer.pem", 364),
    certificate("m0", "/etc/etcd/pki/peer.crt", 1),
    certificate("m0", "/etc/etcd/pki/server.crt", -3),
    certificate("m1", "/etc/etcd/pki/peer.crt", undefined),
  ],
  new Map([["w0", new ConnectionError("unreachable", "no answer")]]),
  90,
);

Deno.test("printCertificates() prints a table per node, and the unreachable nodes", () => {
  const terminal = new FakeTerminal();
  printCertificates(list, terminal);
  assert.deepEqual(terminal.stdout.split("\n").map((line) => line.trimEnd()), [
    "assets",
    "  pki/etcd/etcd-m0-peer.pem  etcd peer   364 days  2027-11-28",
    "m0",
    "  /etc/etcd/pki/peer.crt     etcd peer      1 day  2027-11-28",
    "  /etc/etcd/pki/server.crt   etcd peer    expired  2027-11-28",
    "m1",
    "  /etc/etcd/pki/peer.crt     etcd peer  damaged",
    "",
  ]);
  assert.equal(terminal.stderr, "warning: w0 is missing: no answer\n");
});

Deno.test("printRenewalHints() counts the expiring certificates, and prints how to renew them", () => {
  const terminal = new FakeTerminal();
  printRenewalHints(list, "cluster.json", terminal);
  assert.equal(
    terminal.stderr,
    "warning: 3 of 4 certificates have fewer than 90 days left\n" +
      "  hint: to renew them: hakube certs renew cluster.json\n",
  );
});

Deno.test("printRenewalHints() says how to replace a CA that expires soon", () => {
  const terminal = new FakeTerminal();
  const ca = { ...certificate("m0", "ca.crt", 30), purpose: "etcd CA", renewal: "none" } as const;
  printRenewalHints(certificateList([ca], new Map(), 90), "cluster.json", terminal);
  assert.match(terminal.stderr, /90 days left\n {2}hint: .*: hakube rotate ca cluster\.json\n$/);
});

Deno.test("certificateList() fails if a certificate expires soon", () => {
  assert.equal(list.passed, false);
  assert.equal(certificateList(list.certificates.slice(0, 1), new Map(), 90).passed, true);
  assert.deepEqual(list.unreachable, [{ node: "w0", message: "no answer" }]);
});
