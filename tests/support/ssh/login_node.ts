import { makeNodeNamespace, type NodeNamespace } from "../node/node_namespace.ts";
import { outputOf } from "../run_program.ts";
import { startSshd, type TestSshd } from "./sshd.ts";

export interface LoginNodeOptions {
  /** Passwords by user name. Each user has an empty home directory on the node. */
  readonly users: Readonly<Record<string, string>>;
  /** Path of the users' login shell. Default: bash. */
  readonly shell?: string;
  /** Lines for `/etc/sudoers`. Default: none. */
  readonly sudoers?: readonly string[];
  /** Lines for sshd_config. They come first, so they take precedence. */
  readonly sshd?: readonly string[];
  /** The start of the command line of sshd, for example a tracer. */
  readonly wrapper?: readonly string[];
  /** Files in `/etc/pam.d`. By default, PAM only checks the password. */
  readonly pam?: Readonly<Record<string, readonly string[]>>;
}

/** A node with its own users, passwords, sudo and sshd. */
export interface LoginNode extends AsyncDisposable {
  readonly node: NodeNamespace;
  readonly sshd: TestSshd;
}

const passwordOnly = [
  "auth required pam_unix.so nodelay",
  "account required pam_unix.so",
  "session required pam_permit.so",
];

/** Creates a node and starts the real sshd in it, with PAM. Needs root. */
export async function makeLoginNode(options: LoginNodeOptions): Promise<LoginNode> {
  await using resources = new AsyncDisposableStack();
  const node = resources.use(await makeNodeNamespace());
  const etc = `${node.directory}/etc`;
  await addUsers(node, options);
  const pam = { sshd: passwordOnly, sudo: passwordOnly, other: passwordOnly, ...options.pam };
  await Deno.mkdir(`${etc}/pam.d`);
  for (const [name, lines] of Object.entries(pam)) {
    await Deno.writeTextFile(`${etc}/pam.d/${name}`, `${lines.join("\n")}\n`);
  }
  await Deno.writeTextFile(`${etc}/hosts`, `127.0.0.1 localhost ${Deno.hostname()}\n`);
  const sudoers = ["root ALL=(ALL:ALL) ALL", ...options.sudoers ?? [], ""].join("\n");
  await Deno.writeTextFile(`${etc}/sudoers`, sudoers, { mode: 0o440 });
  await Deno.mkdir(`${node.directory}/run/sshd`);
  const sshd = await startSshd({
    enter: [...options.wrapper ?? [], ...node.enter],
    config: ["UsePAM yes", "MaxStartups 100", ...options.sshd ?? []],
  });
  // sshd reads these files as the user who logs in.
  await Deno.chmod(sshd.directory, 0o711);
  await Deno.chmod(`${sshd.directory}/authorized_keys`, 0o644);
  const owned = resources.move();
  return {
    node,
    sshd,
    async [Symbol.asyncDispose]() {
      // Removing the node also stops its sshd.
      await owned.disposeAsync();
      await sshd[Symbol.asyncDispose]();
    },
  };
}

async function addUsers(
  node: NodeNamespace,
  { users, shell = "/bin/bash" }: LoginNodeOptions,
): Promise<void> {
  const etc = `${node.directory}/etc`;
  let [passwd, shadow] = ["", "root:*:19000:0:99999:7:::\nsshd:*:19000:0:99999:7:::\n"];
  for (const [index, [name, password]] of Object.entries(users).entries()) {
    const id = 20_000 + index;
    const home = `/var/lib/${name}`;
    await Deno.mkdir(`${node.directory}${home}`, { mode: 0o700 });
    await Deno.chown(`${node.directory}${home}`, id, id);
    passwd += `${name}:x:${id}:${id}::${home}:${shell}\n`;
    const hash = await outputOf(["openssl", "passwd", "-6", "-salt", "salt", password]);
    shadow += `${name}:${hash.trim()}:19000:0:99999:7:::\n`;
  }
  await Deno.writeTextFile(`${etc}/passwd`, passwd, { append: true });
  await Deno.writeTextFile(`${etc}/shadow`, shadow, { mode: 0o600 });
}
