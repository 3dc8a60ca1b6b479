import { Buffer } from "node:buffer";
import { generateKeyPairSync, sign } from "node:crypto";

/** Answers like an OpenID Connect provider at which one person is logged in already. */
export function oidcProvider(issuer: string, claims: object): (request: Request) => Response {
  const { publicKey, privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  let nonce: string | null = null;
  const idToken = (): string => {
    const exp = Math.floor(Date.now() / 1000) + 3600;
    const signed = [{ alg: "RS256" }, { iss: issuer, sub: "1", exp, nonce, ...claims }]
      .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
    return `${signed}.${sign("sha256", Buffer.from(signed), privateKey).toString("base64url")}`;
  };
  return ({ url }) => {
    const { pathname, searchParams: query } = new URL(url);
    if (pathname === "/keys") return Response.json({ keys: [publicKey.export({ format: "jwk" })] });
    if (pathname === "/token") {
      return Response.json({ access_token: "unused", token_type: "Bearer", id_token: idToken() });
    }
    if (pathname === "/authorize") {
      nonce = query.get("nonce");
      return Response.redirect(`${query.get("redirect_uri")}?code=1&state=${query.get("state")}`);
    }
    return Response.json({
      issuer,
      authorization_endpoint: `${issuer}/authorize`,
      token_endpoint: `${issuer}/token`,
      jwks_uri: `${issuer}/keys`,
      id_token_signing_alg_values_supported: ["RS256"],
    });
  };
}
