import assert from "node:assert/strict";
import { hasOnlyPublicKeys } from "./public_keys.ts";

const blob = "AAAAC3NzaC1lZDI1NTE5AAAAIGMk0cKKLYPdq7PaRYBjuyRUPt9bGi0eWnzAgxKjtDqZ";
const pem = (label: string): string =>
  `-----BEGIN ${label}-----\n${blob}\n-----END ${label}-----\n`;

Deno.test("hasOnlyPublicKeys() knows the usual forms", () => {
  for (
    const text of [
      `ssh-ed25519 ${blob}`,
      `ssh-ed25519 ${blob} me@here\r\nsk-ssh-ed25519@openssh.com ${blob} my token\r\n`,
      `ecdsa-sha2-nistp256-cert-v01@openssh.com ${blob}\n`,
      `---- BEGIN SSH2 PUBLIC KEY ----\nComment: "me, here"\n${blob}\n---- END SSH2 PUBLIC KEY ----\n`,
      pem("CERTIFICATE") + pem("CERTIFICATE"),
      pem("PUBLIC KEY"),
      `age1${"q".repeat(58)}\n`,
    ]
  ) assert.ok(hasOnlyPublicKeys(text), text);
});

Deno.test("hasOnlyPublicKeys() takes everything else for a possible secret", () => {
  for (
    const text of [
      "",
      "user:password\n",
      pem("PRIVATE KEY"),
      pem("CERTIFICATE") + pem("EC PRIVATE KEY") + pem("CERTIFICATE"),
      `ssh-ed25519 ${blob}\n${pem("OPENSSH PRIVATE KEY")}`,
      `# password: secret\nssh-ed25519 ${blob}\n`,
    ]
  ) assert.ok(!hasOnlyPublicKeys(text), text);
});
