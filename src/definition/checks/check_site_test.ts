import { deepEqual } from "node:assert/strict";
import { brokenRules } from "../../../tests/support/in_process/definition_problems.ts";
import { siteCA, siteServer } from "../../../tests/support/samples/site_ca.ts";

Deno.test("checkSite() requires a proxy URL", () => {
  deepEqual(brokenRules({ proxy: { noProxy: ["a"] } }), ["no-proxy-url /proxy"]);
  deepEqual(brokenRules({ proxy: { https: "http://proxy.example:3128" } }), []);
});

Deno.test("checkSite() reports what is wrong with a CA file", () => {
  const rules = (text: string | undefined, today = "2026-11-23") =>
    brokenRules({ trustedCAs: ["./site.pem"] }, { fileText: () => text, today });
  deepEqual(rules(siteCA), []);
  deepEqual(rules(`Subject: site\r\n${siteCA.replaceAll("\n", "\r\n")}`), []);
  deepEqual(rules(undefined), ["ca-file /trustedCAs/0"]);
  deepEqual(rules("nothing"), ["ca-format /trustedCAs/0"]);
  deepEqual(rules(siteCA.replace(/\n.{20}/, "\n")), ["ca-format /trustedCAs/0"]);
  deepEqual(rules(siteServer), ["warning:not-a-ca /trustedCAs/0"]);
  deepEqual(rules(siteCA, "2200-01-01"), [
    "warning:end-of-life /kubernetesVersion",
    "ca-expired /trustedCAs/0",
  ]);
  deepEqual(rules(`${siteCA}-----BEGIN EC PRIVATE KEY-----\n`), ["ca-private-key /trustedCAs/0"]);
});
