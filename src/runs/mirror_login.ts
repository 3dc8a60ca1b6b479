import { createHash } from "node:crypto";
import type { Mirrors } from "../definition/cluster_definition.ts";
import { packHostsToml } from "../spec/containerd_config.ts";
import {
  aptLoginEntry,
  curlLogin,
  dnfLogin,
  type LoginFile,
  loginOf,
} from "../spec/site/mirror_access.ts";
import type { MirrorLogin } from "../spec/spec.ts";

/**
 * Writes the login to the masters' mirrors for one program.
 * @param credentials the logins for the definition's own mirrors, by file name
 */
export function mirrorLoginText(
  login: MirrorLogin,
  password: string,
  { images }: Mirrors,
  credentials: ReadonlyMap<string, LoginFile>,
): string {
  const own = { user: "hakube", password };
  switch (login.format) {
    case "curl":
      return curlLogin(own);
    case "dnf":
      return `${dnfLogin(own)}timeout=5\nproxy=_none_\n`;
    case "apt":
      return login.urls.map((url) => aptLoginEntry(url, own)).join("");
    case "nginx":
      // Nobody can guess a random password, so a slow hash would only delay each request.
      return `${own.user}:{SHA}${createHash("sha1").update(password).digest("base64")}\n`;
    case "containerd": {
      const mirror = images[login.registry];
      const next = mirror && { mirror, login: loginOf(mirror, credentials) };
      return packHostsToml(login.registry, login.urls, own, next);
    }
  }
}
