import { gateway } from "./lab.ts";

/** The login for the site's servers. */
export const siteLogin = "lab:lab-site-login";

/** The definition of the lab's cluster, as far as it is changed here. */
export interface LabDefinition {
  readonly mirrors: Readonly<Record<string, object>>;
  readonly workers?: unknown;
}

/**
 * Changes a definition to use mirrors with HTTPS and a login, and a proxy for everything. It refers to the files
 * `site-ca.pem` and `mirror.login`.
 */
export function guarded(definition: LabDefinition): object {
  const { manifests, images, ...others } = definition.mirrors;
  return {
    ...definition,
    proxy: { http: `http://${gateway}:3128`, https: `http://${gateway}:3128` },
    trustedCAs: ["./site-ca.pem"],
    mirrors: {
      ...eachMirror(others),
      manifests: eachMirror(manifests),
      images: eachMirror(images),
    },
  };
}

function eachMirror(mirrors: object = {}): object {
  return Object.fromEntries(
    Object.entries(mirrors).map(([name, mirror]) => {
      const written = typeof mirror === "string" ? { url: mirror } : mirror;
      const url = written.url.replace(`http://${gateway}:8000`, "https://mirror.lab")
        .replace(`http://${gateway}:5000`, "https://registry.lab");
      // One mirror relies on the machine's trusted certificates.
      const ca = name === "ghcr.io" ? {} : { ca: "./site-ca.pem" };
      return [name, { ...written, url, ...ca, credentialsFile: "./mirror.login" }];
    }),
  );
}
