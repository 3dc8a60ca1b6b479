import { execFileSync } from "node:child_process";
import type { SourceOptions } from "../../support/fakes/pack_sources.ts";

/**
 * Creates a real key for repositories.
 * @param home of gpg, whose agent the caller has to stop
 * @param dates when the key is created and signs, and when it expires, as `20260101T000000`
 */
export function makeSigner(
  home: string,
  dates?: readonly [created: string, end: string],
): NonNullable<SourceOptions["signer"]> {
  const clock = dates ? [`--faked-system-time=${dates[0]}!`] : [];
  const gpg = (args: readonly string[], input = ""): string =>
    execFileSync("gpg", ["--homedir", home, "--batch", "--quiet", "--armor", ...clock, ...args], {
      input,
      encoding: "utf8",
      stdio: "pipe",
    });
  gpg([
    "--passphrase=",
    "--quick-generate-key",
    "mirror",
    "ed25519",
    "sign",
    dates?.[1] ?? "never",
  ]);
  const [, fingerprint = ""] = /^fpr:+(\w+)/m.exec(gpg(["--with-colons", "--list-keys"])) ?? [];
  return { key: gpg(["--export"]), fingerprint, sign: (text) => gpg(["--clearsign"], text) };
}
