import assert from "node:assert/strict";
import { nameDownloadCauses } from "./download_causes.ts";
import type { NodeFinding } from "./preflight_checks.ts";
import { makeReport, type ReportedFinding } from "./preflight_report.ts";

const proxy = { http: undefined, https: "http://proxy.example:3128", noProxy: [] };

function failed(node: string, server: string, reason: string): NodeFinding {
  const message = `cannot download a file from https://${server}/file: ${reason}`;
  return { id: "sources", severity: "error", node, message };
}

function report(findings: readonly NodeFinding[]): readonly ReportedFinding[] {
  return makeReport(nameDownloadCauses(findings, { proxy }), new Set(), ["m0", "w0"]).findings;
}

/** What curl says about the server `HOST`, and a part of the remedy. */
const messages: readonly (readonly [string, RegExp])[] = [
  ["Could not resolve host: HOST", /resolv\.conf/],
  ["Resolving timed out after 5000 milliseconds", /resolv\.conf/],
  ["Failed to connect to HOST port 443 after 0 ms: Couldn't connect to server", /default route/],
  ["Connection timed out after 5001 milliseconds", /default route/],
  ["Failed to connect to proxy.example port 3128 after 0 ms: Connection refused", /proxy runs/],
  ["Could not resolve proxy: proxy.example", /IP address into proxy/],
  ["CONNECT tunnel failed, response 403", /allow these servers in the proxy/],
  ["Received HTTP code 407 from proxy after CONNECT", /without a login/],
  ["SSL certificate problem: unable to get local issuer certificate", /trustedCAs/],
  ["SSL certificate problem: self-signed certificate in certificate chain", /trustedCAs/],
  ["SSL certificate problem: certificate is not yet valid", /clock/],
  ["Recv failure: Connection reset by peer", /in the firewall/],
];

Deno.test("nameDownloadCauses() makes one finding of all downloads with one cause", () => {
  for (const [message, remedy] of messages) {
    const downloads = [["m0", "a.example"], ["m0", "b.example"], ["w0", "a.example"]] as const;
    const [first, ...others] = report(
      downloads.map(([node, server]) => failed(node, server, message.replace("HOST", server))),
    );
    assert.deepEqual([first?.id, first?.nodes, others], ["sources", ["m0", "w0"], []], message);
    assert.match(first?.measured ?? "", /^cannot download from a\.example, b\.example: /, message);
    assert.match(first?.remedy ?? "", remedy, message);
  }
});

Deno.test("nameDownloadCauses() keeps the URL of one download, however long each node waited", () => {
  const [m0, w0] = [["m0", 5001], ["w0", 5003]].map(([node, time]) =>
    failed(`${node}`, "a.example", `Connection timed out after ${time} milliseconds`)
  );
  assert.ok(m0 && w0);
  assert.deepEqual(report([m0, w0]).map(({ measured }) => measured), [m0.message]);
});

Deno.test("nameDownloadCauses() names the server that a redirect leads to", () => {
  const [finding] = report(
    ["a.example", "b.example"].map((server) =>
      failed("m0", server, `it redirects to cdn.${server}: CONNECT tunnel failed, response 403`)
    ),
  );
  assert.match(finding?.measured ?? "", /from cdn\.a\.example, cdn\.b\.example: the proxy refuses/);
});

Deno.test("nameDownloadCauses() keeps other causes, severities and remedies apart", () => {
  const noName = (server: string): NodeFinding =>
    failed("m0", server, `Could not resolve host: ${server}`);
  const findings: NodeFinding[] = [
    noName("a.example"),
    { ...noName("addon.example"), severity: "warning" },
    { ...noName("b.example"), hint: "its own" },
    failed("m0", "c.example", "HTTP status 404"),
    failed("m0", "d.example", "HTTP status 404"),
    failed("w0", "a.example", "SSL certificate problem: self-signed certificate"),
  ];
  assert.deepEqual(
    report(findings).map(({ measured }) => measured).sort(),
    findings.map(({ message }) => message).sort(),
  );
});
