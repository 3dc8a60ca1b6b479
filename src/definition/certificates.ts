const block = /-----BEGIN CERTIFICATE-----\s[A-Za-z0-9+/=\s]+-----END CERTIFICATE-----/g;

/**
 * Extracts the certificates of a PEM file. Other text is dropped, because users would not review it in a boot script.
 * @returns PEM with LF line endings and a final one; empty if there is no certificate
 */
export function extractCertificates(text: string): string {
  return certificateBlocks(text).map((pem) => `${pem}\n`).join("");
}

/** Splits a PEM file into its certificates. */
export function certificateBlocks(text: string): string[] {
  return [...text.matchAll(block)].map(([pem]) =>
    pem.replaceAll(/\s+/g, (space) => /[\r\n]/.test(space) ? "\n" : space)
  );
}
