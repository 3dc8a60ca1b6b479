import { labProgram } from "../lab_program.ts";
import { outputOf } from "../run_program.ts";

const login = { user: "backup-user", password: "backup-secret-7" };

/** An S3 server with TLS and an empty bucket. */
export class S3Server implements AsyncDisposable {
  /** `snapshots.s3` in a definition that is in the parent directory. */
  readonly definition: Readonly<Record<"url" | "ca" | "credentialsFile", string>>;
  readonly login = login;

  private constructor(
    readonly directory: string,
    address: string,
    private readonly enter: readonly string[],
    private readonly server: Deno.ChildProcess,
  ) {
    this.definition = {
      url: `https://${address}/backups`,
      ca: "./s3/ca.crt",
      credentialsFile: "./s3/login",
    };
  }

  /**
   * @param host its IP address
   * @param enter the start of a command line that runs in the server's network
   * @param parent the server puts its files into the directory `s3` in it
   */
  static async start(host: string, enter: readonly string[], parent: string): Promise<S3Server> {
    const directory = `${parent}/s3`;
    await Deno.mkdir(directory);
    const { user, password } = login;
    await Deno.writeTextFile(`${directory}/login`, `${user}:${password}\n`, { mode: 0o600 });
    for (const name of ["data", "metadata"]) await Deno.mkdir(`${directory}/${name}`);
    const [ca, key] = [`${directory}/ca.crt`, `${directory}/ca.key`];
    await outputOf([
      ...["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256"],
      ...["-nodes", "-days", "30", "-subj", "/CN=S3 test", "-addext", `subjectAltName=IP:${host}`],
      ...["-keyout", key, "-out", ca],
    ]);
    const [program = "", ...args] = [
      ...[...enter, await labProgram("versitygw"), "--port", `${host}:7070`],
      ...["--cert", ca, "--key", key, "--quiet"],
      ...["posix", "--sidecar", `${directory}/metadata`, `${directory}/data`],
    ];
    const env = { ROOT_ACCESS_KEY: user, ROOT_SECRET_KEY: password };
    const options = { args, env, stdin: "null", stdout: "null", stderr: "null" } as const;
    const server = new S3Server(
      directory,
      `${host}:7070`,
      enter,
      new Deno.Command(program, options).spawn(),
    );
    try {
      await server.request("", "--request", "PUT", "--retry", "30", "--retry-connrefused");
      return server;
    } catch (error) {
      await server[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Returns the names of the objects in the bucket. */
  async objects(): Promise<string[]> {
    const list = await this.request("/?list-type=2");
    return [...list.matchAll(/<Key>([^<]+)/g)].map(([, name = ""]) => name).sort();
  }

  /** Sends a signed request. @param path below the URL of the bucket */
  async request(path: string, ...args: readonly string[]): Promise<string> {
    return await outputOf([
      ...[...this.enter, "curl", "--cacert", `${this.directory}/ca.crt`],
      ...["--user", `${login.user}:${login.password}`],
      ...["--aws-sigv4", "aws:amz:us-east-1:s3", "--fail", "--silent", "--show-error"],
      ...["--header", "x-amz-content-sha256: UNSIGNED-PAYLOAD"],
      ...[...args, `${this.definition.url}${path}`],
    ]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.server.kill();
    await this.server.status;
    await Deno.remove(this.directory, { recursive: true });
  }
}
