import { equal } from "node:assert/strict";
import { extractCertificates } from "./certificates.ts";

Deno.test("extractCertificates() gives the same text for all line ends", () => {
  const pem = "-----BEGIN CERTIFICATE-----\nAAAA\nBBBB\n-----END CERTIFICATE-----\n";
  for (const end of ["\r\n", "\r", " \n\n  "]) {
    equal(extractCertificates(pem.replaceAll("\n", end)), pem);
  }
});
