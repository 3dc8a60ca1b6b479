import { execFileSync } from "node:child_process";
import type { SourceOptions } from "../fakes/pack_sources.ts";

/** Creates a real key for repositories. @param home of gpg, whose agent the caller has to stop */
export function makeSigner(home: string): NonNullable<SourceOptions["signer"]> {
  const gpg = (args: readonly string[], input = ""): string =>
    execFileSync("gpg", ["--homedir", home, "--batch", "--quiet", "--armor", ...args], {
      input,
      encoding: "utf8",
    });
  gpg(["--passphrase=", "--quick-generate-key", "mirror", "ed25519", "sign", "never"]);
  const [, fingerprint = ""] = /^fpr:+(\w+)/m.exec(gpg(["--with-colons", "--list-keys"])) ?? [];
  return { key: gpg(["--export"]), fingerprint, sign: (text) => gpg(["--clearsign"], text) };
}
