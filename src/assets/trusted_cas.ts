import { type KeyObject, X509Certificate } from "node:crypto";
import { join } from "node:path";
import { certificateBlocks } from "../definition/certificates.ts";
import { AssetsError } from "../errors.ts";
import { quoteForShell } from "../quote_for_shell.ts";
import type { CASpec } from "../spec/spec.ts";

/** The certificate file of a CA. Its first certificate belongs to the key. */
export interface CAFile {
  readonly spec: CASpec;
  readonly pem: string;
}

/** Says who can log in, because the servers accept clients from each CA in the file. Undefined if it has only one. */
export function chainProblem({ spec, pem }: CAFile, directory: string): string | undefined {
  const count = certificateBlocks(pem).length;
  if (count < 2) return undefined;
  return `${join(directory, spec.certificatePath)} has ${count} certificates, so anyone with a ` +
    "client certificate from any of these CAs can log in to the cluster, even as an administrator";
}

/**
 * Refuses CAs with which etcd or the API servers would accept certificates that were made for something else.
 * @param added the files that no running cluster has yet
 * @param all also those that it has
 * @throws AssetsError
 */
export function assertSeparateCAs(
  added: readonly CAFile[],
  all: readonly CAFile[],
  directory: string,
): void {
  const pathOf = ({ spec }: CAFile): string => join(directory, spec.certificatePath);
  for (const file of added) {
    const problem = chainProblem(file, directory);
    if (problem !== undefined) {
      const [path, key] = [pathOf(file), join(directory, file.spec.keyPath)].map(quoteForShell);
      throw new AssetsError(problem, [
        `keep only the certificate that belongs to ${key}, without those of the CAs above it`,
        `if it is the first one, run: openssl x509 -in ${path} -out ${path}.own && mv ${path}.own ${path}`,
      ]);
    }
    const other = all.find((one) => one !== file && (accepts(one, file) || accepts(file, one)));
    if (other === undefined) continue;
    throw new AssetsError(
      `${pathOf(file)} and ${pathOf(other)} are the same CA, or one has signed the other, ` +
        "so a certificate for one part of the cluster would also open the other",
      ["use a separate CA for each of them"],
    );
  }
}

/**
 * Whether a server that trusts the first CA accepts the clients of the second. The issuer's name decides, because
 * Deno's `verify()` throws for some curves.
 */
function accepts(trusted: CAFile, other: CAFile): boolean {
  const ca = new X509Certificate(trusted.pem);
  const { publicKey, issuer, subject } = new X509Certificate(other.pem);
  // `KeyObject.equals()` is missing in the oldest Deno that hakube supports.
  const textOf = (key: KeyObject): string => `${key.export({ type: "spki", format: "pem" })}`;
  return textOf(publicKey) === textOf(ca.publicKey) ||
    (issuer !== subject && issuer === ca.subject);
}
