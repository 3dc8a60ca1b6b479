import { parse, stringify } from "smol-toml";
import { writtenByHakube } from "../spec/containerd_config.ts";

/** Turns a `hosts.toml` into that of hakube 0.3.0, which has the login in the fallback. Nodes with it have the right login too. */
export function withLoginInFallback(text: string): string {
  const { host, ...fallback } = parse(text);
  const { [`${fallback["server"]}`]: own, ...masters } = host as Record<
    string,
    { readonly header?: object }
  >;
  return writtenByHakube +
    stringify({
      ...fallback,
      header: own?.header,
      host: Object.keys(masters).length > 0 ? masters : host,
    });
}
