import { fileURLToPath } from "node:url";
import { until } from "../until.ts";
import { outputOf } from "../run_program.ts";
import { condaHelm } from "../kubernetes/conda_helm.ts";

const program = fileURLToPath(new URL("serve_charts.ts", import.meta.url));

export const chartPassword = "only-for-the-charts";

/**
 * A Helm repository with a login, and Debian's docker-registry, which needs a token. Real Helm fills both. Their
 * directory has the files `ca.crt` and `login`.
 */
export class ChartServers implements AsyncDisposable {
  repository = "";
  /** Everyone gets a token for what is below `public/`. */
  registry = "";
  readonly #processes: Deno.ChildProcess[] = [];

  private constructor(readonly directory: string, readonly enter: readonly string[]) {}

  /** @param enter starts a program in the network that has the address */
  static async start(address = "127.0.0.1", enter: readonly string[] = []): Promise<ChartServers> {
    const servers = new ChartServers(await Deno.makeTempDir({ prefix: "hakube-charts-" }), enter);
    try {
      await servers.#serve(address);
      return servers;
    } catch (error) {
      await servers[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Publishes a version in the repository, and in the registry below `team/` and `public/`. */
  async publish(name: string, version: string, template: string): Promise<void> {
    await Deno.mkdir(`${this.directory}/${name}/templates`, { recursive: true });
    await Deno.writeTextFile(`${this.directory}/${name}/templates/all.yaml`, template);
    await this.shell(
      `echo '{ apiVersion: v2, name: ${name}, version: ${version} }' >${name}/Chart.yaml
      helm package ${name} --destination=files/charts
      helm repo index files/charts
      for path in team public; do
        helm push files/charts/${name}-${version}.tgz ${this.registry}/$path --ca-file=ca.crt --registry-config=logins.json
      done`,
    );
  }

  /** Runs commands in its directory, with Helm. */
  async shell(commands: string): Promise<string> {
    const env = [
      "env",
      "-i",
      `HOME=${this.directory}`,
      `PATH=${await condaHelm(4)}/conda/bin:/usr/bin:/bin`,
    ];
    return await outputOf([...this.enter, ...env, "bash", "-ec", commands], {
      cwd: this.directory,
    });
  }

  async #serve(address: string): Promise<void> {
    const request = "openssl req -x509 -newkey rsa:2048 -nodes";
    await this.shell(`${request} -subj /CN=ca -keyout ca.key -out ca.crt
      ${request} -subj /CN=charts -CA ca.crt -CAkey ca.key -keyout key -out cert \\
        -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:${address}
      umask 077 && printf lab:${chartPassword} >login`);
    const { stdout } = this.#spawn(
      [Deno.execPath(), "run", "--no-config", "-RN", program, address],
      "piped",
    );
    const line = await firstChunk(stdout);
    const [web, registry] = new TextDecoder().decode(line).split(" ").map((port) =>
      `${address}:${port}`
    );
    [this.repository, this.registry] = [`https://${web}/charts`, `oci://${registry}`];
    const write = (name: string, value: object) =>
      Deno.writeTextFile(`${this.directory}/${name}`, JSON.stringify(value));
    await write("logins.json", {
      auths: { [`${registry}`]: { auth: btoa(`lab:${chartPassword}`) } },
    });
    await write("registry.yml", {
      version: "0.1",
      storage: { filesystem: { rootdirectory: `${this.directory}/storage` } },
      http: { addr: registry, tls: { certificate: "cert", key: "key" } },
      auth: {
        token: {
          realm: `https://${web}/token`,
          service: "charts",
          issuer: "lab",
          rootcertbundle: "ca.crt",
        },
      },
    });
    this.#spawn(["docker-registry", "serve", "registry.yml"], "null");
    await until(
      30,
      "the registry",
      () =>
        this.shell(`curl --silent --cacert ca.crt https://${registry}/v2/`).then(
          () => undefined,
          String,
        ),
    );
  }

  #spawn(words: readonly string[], stdout: "piped" | "null"): Deno.ChildProcess {
    const [name = "", ...args] = [...this.enter, ...words];
    const process = new Deno.Command(name, { args, cwd: this.directory, stdout, stderr: "null" })
      .spawn();
    this.#processes.push(process);
    return process;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const process of this.#processes) await process[Symbol.asyncDispose]();
    await Deno.remove(this.directory, { recursive: true });
  }
}

async function firstChunk(stream: ReadableStream<Uint8Array>): Promise<Uint8Array> {
  for await (const chunk of stream) return chunk;
  throw new Error("the server for charts did not start");
}
