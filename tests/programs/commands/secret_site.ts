import { checkIds } from "../../../src/preflight/preflight_checks.ts";
import { hakubeCommand } from "../../../scripts/hakube_command.ts";
import { secretPieces, walk } from "../../support/secret_search.ts";
import { outputOf, runProgram } from "../../support/run_program.ts";
import { renderTestAssets } from "../../support/ssh/install_site.ts";
import { type LoginNode, makeLoginNode } from "../../support/ssh/login_node.ts";
import { makeKey } from "../../support/ssh/sshd.ts";
import { ProcessRig } from "../../support/process_rig.ts";

/** All secrets that a user gives to hakube. Each of them is unique. */
export const userSecrets = {
  login: "login-horse-battery-1",
  sudo: "sudo-horse-battery-2",
  mirror: "mirror-horse-battery-3",
  registry: "registry-horse-battery-4",
  cloud: "Cloud0horse1Battery2staple5",
  passphrase: "passphrase-horse-battery-6",
  s3: "s3-horse-battery-7",
} as const;

const secretFiles = [
  ...["assets/pki", "login", "locked", "mirror.login", "registry.login", "s3.login"],
  ...["cloud.conf", "login.password", "sudo.password", "wrong.password", "kubeconfig"],
];

export interface HakubeOutput {
  readonly code: number;
  readonly text: string;
}

/**
 * A node whose user has a password for the login and another one for sudo, and a definition with one secret of each
 * kind. All programs that hakube and sshd start are recorded.
 */
export class SecretSite extends ProcessRig implements AsyncDisposable {
  /** Directory of the recorded program starts. */
  readonly #traces: string;
  readonly #loginNode: LoginNode;
  #runs = 0;

  private constructor(loginNode: LoginNode, traces: string) {
    super(loginNode.sshd.directory);
    this.#loginNode = loginNode;
    this.#traces = traces;
  }

  /**
   * @param key the SSH key to use; `locked` has a passphrase
   * @param methods what sshd asks for
   */
  static async make(
    key: "login" | "locked" = "login",
    methods = "publickey,password",
  ): Promise<SecretSite> {
    const traces = await Deno.makeTempDir({ prefix: "hakube-traces-" });
    try {
      const loginNode = await makeLoginNode({
        users: { ann: userSecrets.login },
        sudoers: ["Defaults rootpw", "ann ALL=(ALL) ALL"],
        sshd: ["PasswordAuthentication yes", `AuthenticationMethods ${methods}`],
        wrapper: traced(`${traces}/node`),
      });
      const site = new SecretSite(loginNode, traces);
      await site.#prepare(key);
      return site;
    } catch (error) {
      await Deno.remove(traces, { recursive: true });
      throw error;
    }
  }

  /** The user's known_hosts file, with the node's host key. */
  get knownHosts(): string {
    return `${this.directory}/.ssh/known_hosts`;
  }

  get node(): LoginNode["node"] {
    return this.#loginNode.node;
  }

  override get command(): string[] {
    return this.#traced(super.command);
  }

  override get environment(): Record<string, string> {
    return { ...super.environment, TMPDIR: `${this.directory}/tmp` };
  }

  /** Runs hakube, and joins both of its outputs. @param command the start of a command line that runs it */
  async run(args: readonly string[], command = hakubeCommand()): Promise<HakubeOutput> {
    const settings = { cwd: this.directory, env: this.environment, clearEnv: true };
    const { code, stdout, stderr } = await runProgram(
      [...this.#traced(command), ...args],
      settings,
    );
    return { code, text: stdout + stderr };
  }

  /** All secrets of the site in the forms in which they could leak: raw and in base64. */
  async pieces(): Promise<string[]> {
    const keys = ["login", "locked"].map((name) => Deno.readTextFile(`${this.directory}/${name}`));
    const lines = (await Promise.all(keys)).flatMap((text) => text.split("\n").slice(2, -2));
    const logins = ["mirror", "registry"].map((name) => `${name}:${userSecrets[name as "mirror"]}`);
    return [
      ...await secretPieces(`${this.directory}/assets`),
      ...Object.values(userSecrets),
      ...[...Object.values(userSecrets), ...logins].map((text) => btoa(text).slice(0, -4)),
      ...lines,
    ];
  }

  /** All files that hakube wrote on this machine, except the ones that contain secrets on purpose. */
  async *writtenFiles(): AsyncGenerator<[path: string, text: string]> {
    for (const root of [this.directory, this.#traces]) {
      for await (const path of walk(root)) {
        const name = path.slice(root.length + 1);
        if (root === this.directory && secretFiles.some((file) => name.startsWith(file))) continue;
        yield [path, await Deno.readTextFile(path)];
      }
    }
  }

  /** The number of programs that were started, on this machine and on the node. */
  async programCount(): Promise<number> {
    let count = 0;
    for await (const path of walk(this.#traces)) {
      count += (await Deno.readTextFile(path)).split("execve(").length - 1;
    }
    return count;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#loginNode[Symbol.asyncDispose]();
    await Deno.remove(this.#traces, { recursive: true });
  }

  /** Each run gets a file of its own for the programs that it starts. */
  #traced(command: readonly string[]): string[] {
    return [...traced(`${this.#traces}/hakube-${++this.#runs}`), ...command];
  }

  async #prepare(key: string): Promise<void> {
    const { directory } = this;
    await Deno.mkdir(`${directory}/tmp`);
    const secrets = {
      "mirror.login": `mirror:${userSecrets.mirror}\n`,
      "registry.login": `registry:${userSecrets.registry}\n`,
      "s3.login": `key:${userSecrets.s3}\n`,
      "cloud.conf": `[Global]\npassword = "${userSecrets.cloud}"\n`,
      "login.password": `${userSecrets.login}\n`,
      "sudo.password": `${userSecrets.sudo}\n`,
      // Another account's password must not leak either.
      "wrong.password": `${userSecrets.mirror}\n`,
    };
    for (const [name, text] of Object.entries(secrets)) {
      await Deno.writeTextFile(`${directory}/${name}`, text, { mode: 0o600 });
    }
    const { sshd, node } = this.#loginNode;
    await sshd.authorize(await makeKey(`${directory}/login`, "-t", "ed25519"));
    const locked = ["-t", "ed25519", "-N", userSecrets.passphrase];
    await sshd.authorize(await makeKey(`${directory}/locked`, ...locked));
    const hash = await outputOf(["openssl", "passwd", "-6", "-salt", "salt", userSecrets.sudo]);
    const shadow = `${node.directory}/etc/shadow`;
    const users = await Deno.readTextFile(shadow);
    await Deno.writeTextFile(shadow, users.replace("root:*:", `root:${hash.trim()}:`));
    await Deno.mkdir(`${directory}/.ssh`);
    const hostKey = [...sshd.hostKeys][0]?.join(" ");
    await Deno.writeTextFile(this.knownHosts, `[127.0.0.1]:${sshd.port} ${hostKey}\n`);
    await this.define("cluster.json", { sshLoginKey: `${directory}/${key}` });
    await renderTestAssets(directory);
  }

  /** Writes a definition. @param overrides top-level keys to replace */
  async define(name: string, overrides: Record<string, unknown>): Promise<void> {
    const { directory, port } = this.#loginNode.sshd;
    const registry = { url: "https://127.0.0.1:1", credentialsFile: "./registry.login" };
    const mirror = { url: "https://127.0.0.1:1/k8s", credentialsFile: "./mirror.login" };
    const definition = {
      clusterName: "site",
      masterLoadBalancerAddress: "10.88.0.1",
      sshLoginUser: "ann",
      sshPort: port,
      sshLoginKey: `${directory}/login`,
      ignorePreflight: checkIds,
      mirrors: { kubernetesPackages: mirror, images: { "registry.k8s.io": registry } },
      hooks: { cloudProvider: "external", cloudProviderConfig: "./cloud.conf" },
      snapshots: {
        recipient: "age1090zxhmgct6vny3d433sltn77qq2e25ksph54dwatk5tlpu9epsqwhkf2g",
        s3: { url: "https://127.0.0.1:1/backups", credentialsFile: "./s3.login" },
      },
      masters: [{ nodeName: "m0", privateIP: "10.88.0.1", sshHost: "127.0.0.1" }],
      ...overrides,
    };
    await Deno.writeTextFile(`${directory}/${name}`, JSON.stringify(definition));
  }
}

/** The start of a command line that records the arguments and environment of every program started. */
function traced(file: string): string[] {
  const options = ["--follow-forks", "--quiet=all", "--string-limit=1000000", "--no-abbrev"];
  return ["strace", ...options, "--trace=execve,execveat", `--output=${file}`, "--"];
}
