import { createHash, randomUUID } from "node:crypto";

/**
 * A registry that behaves like Docker Hub, in front of another one that only has the files. Its rules come from
 * docs.docker.com/docker-hub/usage/pulls and distribution.github.io/distribution/spec/auth/token.
 */

export interface HubOptions {
  /** Answers a GET request for a path below `/v2/`. */
  readonly files: (path: string, headers: Headers) => Response | Promise<Response>;
  /** The origins of the servers for tokens and for layers. They must lead to this object too. */
  readonly origins: () => { readonly tokens: string; readonly storage: string };
}

/** The only account. */
export const hubLogin = { user: "lab", password: "lab-site-login" } as const;

/** It opens the same account. */
export const secondHubToken = "lab-second-token";

type Account = "anonymous" | "member";

interface Grant {
  readonly account: Account;
  readonly scopes: readonly string[];
}

const periodSeconds = 21_600;

export class Hub {
  /** How many pulls it allows. Its period ends only with {@link startPeriod}. */
  readonly limits: Record<Account, number> = { anonymous: 100, member: 200 };
  /** In this period. */
  readonly pulls: Record<Account, number> = { anonymous: 0, member: 0 };
  /** Repositories that only the member may pull. */
  readonly privateRepositories = new Set<string>();
  /** Like public.ecr.aws, these refuse a password that they have not asked for, and name no server for tokens then. */
  readonly strictRepositories = new Set<string>();
  /** How often it has got a wrong password. */
  failedLogins = 0;
  readonly #grants = new Map<string, Grant>();

  constructor(private readonly options: HubOptions) {}

  /** Makes all pulls available again. */
  startPeriod(): void {
    Object.assign(this.pulls, { anonymous: 0, member: 0 });
  }

  /** Docker Hub's tokens last for five minutes. */
  expireTokens(): void {
    this.#grants.clear();
  }

  async respond(request: Request): Promise<Response> {
    const response = await this.#route(request);
    if (request.method !== "HEAD") return response;
    const headers = new Headers(response.headers);
    headers.set("content-length", `${(await response.bytes()).length}`);
    return new Response(null, { status: response.status, headers });
  }

  async #route(request: Request): Promise<Response> {
    const { pathname, searchParams } = new URL(request.url);
    if (pathname === "/token" && request.method === "POST") {
      // containerd sends the login of the kubelet's pulls as a form: distribution.github.io/distribution/spec/auth/oauth
      const form = new URLSearchParams(await request.text());
      const login = `Basic ${btoa(`${form.get("username")}:${form.get("password")}`)}`;
      return this.#token(login, form.get("scope")?.split(" ") ?? []);
    }
    if (pathname === "/token") {
      return this.#token(request.headers.get("authorization"), searchParams.getAll("scope"));
    }
    if (pathname.startsWith("/storage/")) {
      // Like S3, it refuses the logins of other servers.
      if (request.headers.has("authorization")) return new Response(null, { status: 400 });
      return await this.options.files(pathname.slice("/storage".length), request.headers);
    }
    const [, name, kind] = /^\/v2\/(.+)\/(manifests|blobs)\/[^/]+$/.exec(pathname) ?? [];
    const token = request.headers.get("authorization")?.replace(/^Bearer /, "");
    if (token?.startsWith("Basic ") && this.strictRepositories.has(name ?? "")) {
      return new Response(null, { status: 400 });
    }
    const grant = this.#grants.get(token ?? "");
    if (grant === undefined || (name !== undefined && !this.#allows(grant, name))) {
      return this.#challenge(name, grant !== undefined);
    }
    if (kind === "manifests") return await this.#manifest(request, pathname, grant.account);
    if (kind === undefined) return new Response("{}", { status: pathname === "/v2/" ? 200 : 404 });
    return Response.redirect(
      `${this.options.origins().storage}/storage${pathname}?key=secret`,
      307,
    );
  }

  #token(login: string | null, scopes: readonly string[]): Response {
    const known = [hubLogin.password, secondHubToken].map((password) =>
      `Basic ${btoa(`${hubLogin.user}:${password}`)}`
    );
    if (login !== null && !known.includes(login)) {
      this.failedLogins++;
      return Response.json({ details: "incorrect username or password" }, { status: 401 });
    }
    const token = randomUUID();
    this.#grants.set(token, { account: login === null ? "anonymous" : "member", scopes });
    return Response.json({ token, access_token: token, expires_in: 300 });
  }

  /** Every repository is in a namespace. One without gets the same answer as a private one. */
  #allows({ account, scopes }: Grant, name: string): boolean {
    return name.includes("/") && scopes.includes(`repository:${name}:pull`) &&
      (account === "member" || !this.privateRepositories.has(name));
  }

  #challenge(name: string | undefined, hasToken: boolean): Response {
    const fields = [
      `realm="${this.options.origins().tokens}/token"`,
      'service="registry.docker.io"',
      ...(name === undefined ? [] : [`scope="repository:${name}:pull"`]),
      ...(hasToken ? ['error="insufficient_scope"'] : []),
    ];
    const headers = { "www-authenticate": `Bearer ${fields.join(",")}` };
    return new Response(null, { status: 401, headers });
  }

  /** The download of one platform's manifest is a pull. HEAD and an index are free, until the limit is reached. */
  async #manifest(request: Request, path: string, account: Account): Promise<Response> {
    const file = await this.options.files(path, request.headers);
    const content = await file.text();
    const isUsedUp = this.pulls[account] >= this.limits[account];
    const fields = file.ok ? JSON.parse(content) : {};
    if (!isUsedUp && request.method === "GET" && "layers" in fields) this.pulls[account]++;
    const limit = {
      "ratelimit-limit": `${this.limits[account]};w=${periodSeconds}`,
      "ratelimit-remaining": `${this.limits[account] - this.pulls[account]};w=${periodSeconds}`,
    };
    if (isUsedUp) return new Response("toomanyrequests", { status: 429, headers: limit });
    if (!file.ok) return new Response(null, { status: file.status });
    const digest = `sha256:${createHash("sha256").update(content).digest("hex")}`;
    const headers = { ...limit, "content-type": fields.mediaType, "docker-content-digest": digest };
    return new Response(content, { headers });
  }
}
