// needs: node namespaces, ip, curl
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { renderUserData } from "../../../src/assets/scripts/render_user_data.ts";
import { readTemplates } from "../../../src/assets/templates.ts";
import { LineReader } from "../../../src/runs/remote_script.ts";
import { clusterSpec } from "../../../src/spec/cluster_spec.ts";
import { withChange, withLocalLibrary } from "../../support/node/local_scripts.ts";
import { resolvedDefinition, resolvedNode } from "../../support/samples/resolved_definition.ts";
import { sampleScripts } from "../../support/rendered_samples.ts";
import { outputOf, type ProgramResult, runProgram } from "../../support/run_program.ts";
import { makeNodeNamespace, type NodeNamespace } from "../../support/node/node_namespace.ts";
import { makeNamespace, type NetworkNamespace } from "../../support/node/node_network.ts";

const nodeName = "ip-10-88-0-10.ec2.internal";
const metadataServer = fileURLToPath(new URL("metadata_server.ts", import.meta.url));

const metadata =
  "the metadata of this machine (IMDSv2 at 169.254.169.254; the instance must allow it)";
const waited = `waiting for ${metadata}\nfinished waiting for ${metadata}\n`;

const spec = clusterSpec(resolvedDefinition({
  masters: [resolvedNode("master", nodeName, "10.88.0.10")],
  workers: [],
  autoscaling: { namePrefix: "i-", packageManager: "apt" },
  hooks: {
    ...resolvedDefinition().hooks,
    preinstall: { reference: "aws", source: "bundled", text: "" },
  },
}));

/** The boot script for a machine on EC2, with this timeout for the metadata. */
async function bootScript(seconds: number): Promise<string> {
  const text = withLocalLibrary((await sampleScripts(spec)).get(nodeName) ?? "");
  return await withChange(text, "preinstall_hook", "wait_for 60", `wait_for ${seconds}`);
}

/** A machine with a private network, in which it can reach only the metadata service. */
class Machine implements AsyncDisposable {
  private constructor(
    readonly node: NodeNamespace,
    private readonly network: NetworkNamespace,
    private readonly stack: AsyncDisposableStack,
  ) {}

  static async make(seconds = 60): Promise<Machine> {
    await using stack = new AsyncDisposableStack();
    const network = stack.use(await makeNamespace());
    const node = stack.use(await makeNodeNamespace());
    await Deno.writeTextFile(`${node.directory}/run/boot.sh`, await bootScript(seconds));
    await Deno.writeTextFile(`${node.directory}/etc/hosts`, "127.0.0.1 localhost\n");
    const machine = new Machine(node, network, stack.move());
    await machine.#inNetwork("ip", "link", "set", "lo", "up");
    await machine.#inNetwork("ip", "address", "add", "169.254.169.254/32", "dev", "lo");
    return machine;
  }

  async #inNetwork(...words: string[]): Promise<void> {
    await outputOf([...this.network.enter, ...words]);
  }

  /** Writes the boot script of a machine that joins by itself, as its user data does. */
  async writeOwnScript(address: string): Promise<void> {
    await this.#inNetwork("ip", "address", "add", `${address}/32`, "dev", "lo");
    await this.#inNetwork("ip", "route", "add", "10.88.0.10", "dev", "lo", "src", address);
    const secrets = { expires: "", files: new Map() };
    const userData = renderUserData(spec, await readTemplates(denoFiles), secrets);
    await Deno.writeTextFile(`${this.node.directory}/run/user-data`, userData);
    const write =
      "source <(sed '$d' /run/user-data); write_bundle; cp $bundle/script.sh /run/boot.sh";
    await this.#inNetwork(...this.node.enter, "/bin/bash", "-c", write);
  }

  /**
   * Starts the metadata service.
   * @param name the machine's hostname in EC2
   * @param failures how many requests fail first
   */
  async serve(name: string, failures = 0): Promise<void> {
    const run = [Deno.execPath(), "run", "--no-config", "--allow-net", metadataServer];
    const [program = "", ...args] = [...this.network.enter, ...run, name, `${failures}`];
    const server = new Deno.Command(program, { args, stdout: "piped" }).spawn();
    const output = new LineReader(server.stdout);
    this.stack.defer(async () => {
      server.kill("SIGKILL");
      await Array.fromAsync(output.rest());
      await server.status;
    });
    assert.equal(await output.line(), "ready");
  }

  /** Runs the hook with a separate hostname. @returns the result; `stdout` is the final hostname */
  async hook(): Promise<ProgramResult> {
    const commands = "hostname before; /bin/bash /run/boot.sh preinstall_hook; code=$?; " +
      "echo; hostname; exit $code";
    const words = [...this.node.enter, "unshare", "--uts", "/bin/bash", "-c", commands];
    const env = { http_proxy: "http://127.0.0.1:9", HTTP_PROXY: "http://127.0.0.1:9" };
    const result = await runProgram([...this.network.enter, ...words], { env });
    return { ...result, stdout: result.stdout.trimEnd().split("\n").at(-1) ?? "" };
  }

  async file(path: string): Promise<string> {
    return await Deno.readTextFile(`${this.node.directory}${path}`);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stack.disposeAsync();
  }
}

Deno.test("the aws hook sets the hostname that EC2 has for the machine, once", async () => {
  await using machine = await Machine.make();
  await Deno.mkdir(`${machine.node.directory}/etc/cloud/cloud.cfg.d`, { recursive: true });
  await machine.serve(`${nodeName} second.example.com`);
  for (let time = 0; time < 2; time++) {
    assert.deepEqual(await machine.hook(), { code: 0, stdout: nodeName, stderr: waited });
    assert.equal(await machine.file("/etc/hostname"), `${nodeName}\n`);
    assert.equal(
      await machine.file("/etc/hosts"),
      `127.0.0.1 localhost\n10.88.0.10 ${nodeName} ip-10-88-0-10\n`,
    );
  }
  const path = "/etc/cloud/cloud.cfg.d/99-hakube-hostname.cfg";
  assert.equal(await machine.file(path), "preserve_hostname: true\n");
});

Deno.test("the aws hook waits until the metadata service works", async () => {
  await using machine = await Machine.make();
  await machine.serve(nodeName, 1);
  assert.deepEqual(await machine.hook(), { code: 0, stdout: nodeName, stderr: waited });
});

Deno.test("the aws hook fails on a machine with another name, and shows the right `nodeName`", async () => {
  await using machine = await Machine.make();
  await machine.serve("i-0123456789abcdef0.ec2.internal");
  const { code, stdout, stderr } = await machine.hook();
  assert.notEqual(code, 0);
  assert.match(stderr, /"nodeName": "i-0123456789abcdef0\.ec2\.internal" for .* 10\.88\.0\.10/);
  assert.equal(stdout, "before");
  await assert.rejects(machine.file("/etc/hostname"), Deno.errors.NotFound);
});

Deno.test("a machine of an auto scaling group joins with its name in EC2", async () => {
  await using machine = await Machine.make();
  const name = "i-0123456789abcdef0.ec2.internal";
  await machine.serve(name);
  await machine.writeOwnScript("10.88.0.30");
  assert.deepEqual(await machine.hook(), { code: 0, stdout: name, stderr: waited });
  assert.match(await machine.file("/etc/hosts"), /^10\.88\.0\.30 i-0123456789abcdef0\.ec2/m);
});

Deno.test("the aws hook rejects an invalid name", async () => {
  await using machine = await Machine.make(5);
  await machine.serve("$(reboot)");
  const { code, stderr } = await machine.hook();
  assert.notEqual(code, 0);
  assert.match(stderr, /local-hostname in the EC2 metadata is not a valid node name/);
});

Deno.test("the aws hook names the metadata service when it does not answer", async () => {
  await using machine = await Machine.make(2);
  const { code, stdout, stderr } = await machine.hook();
  assert.notEqual(code, 0);
  assert.match(stderr, /timed out waiting for the metadata of this machine \(IMDSv2 at 169\.254/);
  assert.match(stderr, /last output: curl: \(7\)/);
  assert.equal(stdout, "before");
});
