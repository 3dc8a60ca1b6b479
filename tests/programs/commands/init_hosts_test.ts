// needs: node namespaces, sshd, ssh, ip, openssl, script, tcsh
import assert from "node:assert/strict";
import { parse } from "yaml";
import { cleanEnvironment, hakubeCommand } from "../../../scripts/hakube_command.ts";
import { outputOf, runProgram } from "../../support/run_program.ts";
import { makeLoginNode } from "../../support/ssh/login_node.ts";
import { makeNodeNetwork } from "../../support/node/node_network.ts";
import { sshTest } from "../../support/ssh/sshd.ts";
import { TerminalProcess } from "../../support/terminal_process.ts";

const password = "correct horse";

sshTest(
  "init reads the addresses of a host, and lets only the user choose between two",
  async () => {
    // hakube and sshd run in a network of their own, so the test decides which addresses there are.
    await using network = await makeNodeNetwork(["10.88.0.1"]);
    const enter = network.enter("10.88.0.1");
    await using machine = await makeLoginNode({
      users: { deploy: password },
      shell: "/usr/bin/tcsh",
      wrapper: enter,
      sshd: ["PasswordAuthentication yes", "AuthorizedKeysFile .ssh/authorized_keys"],
    });
    const cwd = `${machine.sshd.directory}/home`;
    await Deno.mkdir(`${cwd}/.ssh`, { recursive: true });
    const config =
      `Host cp0 *.example.net node?\nHostName 127.0.0.1\nPort ${machine.sshd.port}\nUser deploy\n`;
    await Deno.writeTextFile(`${cwd}/.ssh/config`, config, { mode: 0o600 });
    await Deno.writeTextFile(`${cwd}/password`, password, { mode: 0o600 });
    const env = { ...cleanEnvironment(cwd), SSH_AUTH_SOCK: "", NO_COLOR: "1", TERM: "xterm" };
    const hakube = [...enter, ...hakubeCommand()];
    const init = async (expected: number, line: string): Promise<string> => {
      const words = `init --login-key key ${line}`.split(" ");
      const { code, stderr } = await runProgram([...hakube, ...words], { cwd, env });
      assert.equal(code, expected, stderr);
      return stderr;
    };
    const nodesIn = async (file: string): Promise<string[]> => {
      const { masters, workers = [] } = parse(await Deno.readTextFile(`${cwd}/${file}`));
      return [...masters, ...workers].map((node) =>
        `${node.nodeName} ${node.privateIP} ${node.sshHost}`
      );
    };

    const first =
      "one.yaml --masters one.example.net --make-login-key --ssh-password-file password";
    assert.match(await init(5, first), /unknown host key: one\.example\.net/);
    assert.match(await init(0, `${first} --accept-new-host-keys`), /using 10\.88\.0\.1 for one\./);
    assert.deepEqual(await nodesIn("one.yaml"), ["one.example.net 10.88.0.1 one.example.net"]);

    await outputOf([...enter, "ip", "address", "add", "10.40.0.1/24", "dev", "eth0"]);
    const second = "two.yaml --accept-new-host-keys --masters m0=node1";
    assert.match(await init(2, second), /several addresses: 10\.88\.0\.1 \(eth0\).* 10\.40\.0\.1/);
    assert.match(await init(5, `${second} --login-user ubuntu`), /hint: check .*--login-user/);
    assert.match(await init(5, "two.yaml --masters localhost"), /write localhost=ADDRESS/);
    await init(0, `${second} --node-network 10.40.0.0/24`);
    assert.deepEqual(await nodesIn("two.yaml"), ["m0 10.40.0.1 node1"]);
    // The HostName of this alias is an address, but not one in that network.
    await init(0, "alias.yaml --accept-new-host-keys --masters cp0 --node-network 10.40.0.0/24");
    assert.deepEqual(await nodesIn("alias.yaml"), ["cp0 10.40.0.1 cp0"]);
    // The default range for pods contains that address.
    assert.match(await Deno.readTextFile(`${cwd}/two.yaml`), /podNetworkCIDR: 10\.244\./);

    await using asked = TerminalProcess.start([...hakube, "init", "--accept-new-host-keys"], {
      cwd,
      env,
    });
    for (
      const [question, keys] of [
        ["Cluster name:", ""],
        ["Addresses of the masters", "one.example.net"],
        ["with sudo): (deploy)", ""],
        ["SSH jump host", ""],
        ["create a new key", ""],
        ["SSH password for all nodes", password],
        ["reach one.example.net?", "\x1b[B"],
        ["Addresses of the workers", "two.example.net"],
        ["reach two.example.net?", ""],
        ["(host or host:port): (10.40.0.1)", ""],
        ["Pod network:", ""],
        ["Address range for pods", ""],
        ["Address range for services", ""],
        ["Kubernetes version:", ""],
        ["Lifetime of certificates", ""],
        ["Add-ons (", ""],
        ["Write cluster.yaml?", ""],
      ] as const
    ) {
      await asked.until(question);
      await asked.type(`${keys}\r`);
    }
    const { code, output } = await asked.end();
    assert.equal(code, 0, output);
    assert.deepEqual(await nodesIn("cluster.yaml"), [
      "one.example.net 10.40.0.1 one.example.net",
      "two.example.net 10.88.0.1 two.example.net",
    ]);
  },
);
