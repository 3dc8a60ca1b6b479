import { PackSources } from "../../support/fakes/pack_sources.ts";
import { Hub } from "../../support/servers/hub.ts";
import { outputOf } from "../../support/run_program.ts";

type Role = "registry" | "tokens" | "storage";

/** containerd sends a login on to a server with the same address, whatever its port is. */
const addresses: Readonly<Record<Role, string>> = {
  registry: "127.0.0.1",
  tokens: "127.0.0.2",
  storage: "127.0.0.3",
};

/** The lab's {@link Hub} on three servers of the loopback interface, with TLS. */
export class LoopbackHub extends Hub implements AsyncDisposable {
  /** Tests answer a request themselves with this. */
  intercept: (role: Role, request: Request) => Response | undefined = () => undefined;
  /** The servers that have got a password. */
  readonly sawPassword = new Set<Role>();

  private constructor(
    readonly sources: PackSources,
    readonly ca: string,
    readonly servers: Map<Role, Deno.HttpServer<Deno.NetAddr>>,
  ) {
    super({
      // Kubernetes' images have no namespace, so they are below /site.
      files: (path, headers) =>
        sources.respond(
          new Request(`https://files${path.replace("/v2/site/", "/v2/")}`, { headers }),
        ),
      origins: () => ({ tokens: urlOf(servers, "tokens"), storage: urlOf(servers, "storage") }),
    });
  }

  static async start(sources = new PackSources()): Promise<LoopbackHub> {
    const { ca, ...tls } = await makeCertificates();
    const hub = new LoopbackHub(sources, ca, new Map());
    for (const role of ["registry", "tokens", "storage"] as const) {
      const options = { hostname: addresses[role], port: 0, onListen: () => {}, ...tls };
      const server = Deno.serve(options, (request) => {
        if (/^Basic /.test(request.headers.get("authorization") ?? "")) hub.sawPassword.add(role);
        return hub.intercept(role, request) ?? hub.respond(request);
      });
      hub.servers.set(role, server);
    }
    return hub;
  }

  url(role: Role = "registry"): string {
    return urlOf(this.servers, role);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(Array.from(this.servers.values(), (server) => server.shutdown()));
  }
}

function urlOf(servers: LoopbackHub["servers"], role: Role): string {
  return `https://${addresses[role]}:${servers.get(role)?.addr.port}`;
}

async function makeCertificates(): Promise<Record<"ca" | "cert" | "key", string>> {
  const cwd = await Deno.makeTempDir();
  try {
    const request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes";
    const names = Object.values(addresses).map((address) => `IP:${address}`).join(",");
    const commands = `${request} -subj /CN=ca -keyout ca.key -out ca
      ${request} -subj /CN=hub -CA ca -CAkey ca.key -keyout key -out cert \\
        -addext basicConstraints=CA:FALSE -addext subjectAltName=${names}`;
    await outputOf(["sh", "-ec", commands], { cwd });
    const read = (name: string): Promise<string> => Deno.readTextFile(`${cwd}/${name}`);
    return { ca: await read("ca"), cert: await read("cert"), key: await read("key") };
  } finally {
    await Deno.remove(cwd, { recursive: true });
  }
}
