import { X509Certificate } from "node:crypto";
import { certificateBlocks } from "../certificates.ts";
import type { DefinitionDeps } from "../definition_deps.ts";
import { errorAt, type FindingAt, warningAt } from "../finding.ts";
import type { JsonPath } from "../json_path.ts";
import { formatLimit, maxFileSize } from "../limits.ts";
import { quote } from "../../text.ts";
import { pathHint } from "./path_hint.ts";
import { quoteForShell } from "../../quote_for_shell.ts";
import { whenApplied } from "./when_applied.ts";

/** Checks that a file contains valid CA certificates and no private key. */
export function checkCA(
  path: JsonPath,
  reference: string,
  deps: DefinitionDeps,
): FindingAt[] {
  const text = deps.fileText(reference);
  const subject = quote(reference);
  if (deps.isTooLarge(reference)) {
    const message = `the CA file ${subject} is larger than ${formatLimit(maxFileSize)}`;
    return [errorAt(path, "too-large", message, "check that it is the right file")];
  }
  if (text === undefined) {
    const hint = pathHint(reference);
    return [errorAt(path, "ca-file", `cannot read the CA file ${subject}`, hint)];
  }
  if (text.includes("PRIVATE KEY-----")) {
    const message = `${subject} contains a private key, which must not be copied to the nodes`;
    return [
      errorAt(path, "ca-private-key", message, "use a file that contains only the certificate"),
    ];
  }
  const blocks = certificateBlocks(text);
  if (blocks.length === 0) {
    const message = `${subject} contains no PEM certificate`;
    const hint = `to convert a DER certificate, run: openssl x509 -inform DER -in ${
      quoteForShell(reference)
    }`;
    return [errorAt(path, "ca-format", message, hint)];
  }
  return blocks.flatMap((pem) => checkCertificate(path, subject, pem, deps));
}

function checkCertificate(
  path: JsonPath,
  subject: string,
  pem: string,
  deps: DefinitionDeps,
): FindingAt[] {
  const certificate = parse(pem);
  if (certificate === undefined) {
    return [errorAt(path, "ca-format", `a certificate in ${subject} is damaged`)];
  }
  // The format is "Nov 23 12:00:00 2036 GMT".
  const expiry = new Date(certificate.validTo).toISOString().slice(0, 10);
  if (expiry < deps.today) {
    const message = `a certificate in ${subject} expired on ${expiry}`;
    return [whenApplied(errorAt(path, "ca-expired", message), deps)];
  }
  if (certificate.ca) return [];
  // Some programs trust a server certificate that is listed here, others do not.
  const message = `a certificate in ${subject} is not a CA certificate`;
  return [warningAt(path, "not-a-ca", message, "use the certificate of the CA that signed it")];
}

function parse(pem: string): X509Certificate | undefined {
  try {
    return new X509Certificate(pem);
  } catch {
    return undefined;
  }
}
