import assert from "node:assert/strict";
import type { CommandUnknownOpts } from "@commander-js/extra-typings";
import { Ssh2 } from "../../src/adapters/ssh2/ssh2.ts";
import type { CommandContext } from "../../src/cli/cli_context.ts";
import { createEd25519KeyFile } from "../../src/assets/openssh_key.ts";
import { buildProgram } from "../../src/cli/program.ts";
import { definitionPath, installedSite } from "../support/fakes/installed_site.ts";
import { runInProcess } from "../support/fakes/cli_context.ts";
import { FakeTerminal } from "../support/fakes/fake_terminal.ts";
import { sealedSnapshot } from "../support/samples/sealed_snapshot.ts";
import { validHostKey } from "../support/fakes/valid_definition.ts";
import { withYes } from "../support/with_yes.ts";

/** Returns the full names of all commands that log in to nodes. */
function commandsWithLogin(parent: CommandUnknownOpts, name = ""): string[] {
  return parent.commands.flatMap((command) => {
    const words = `${name} ${command.name()}`.trim();
    const logsIn = command.options.some(({ long }) => long === "--ssh-transport");
    return [...logsIn ? [words] : [], ...commandsWithLogin(command, words)];
  });
}

const program = buildProgram({ terminal: new FakeTerminal() } as unknown as CommandContext);

/** What some commands need in addition to the definition. */
const others: Readonly<Record<string, readonly string[]>> = {
  "diff": ["--against", "nodes"],
  "etcd recover": ["m0", "--confirm", "lab"],
  "etcd restore": ["/site/lab.db", "--confirm", "lab"],
  "etcd verify": ["/site/lab.db"],
  "logs": ["m0"],
  "reset": ["w0"],
  "ssh": ["m0", "--", "true"],
};

/** For preflight, an unreachable node is a failed check. A support archive says that the node is missing. */
const otherCodes: Readonly<Record<string, number>> = { preflight: 7, support: 0 };

/** A node on a port where no program listens. The operating system refuses the connection. */
const node = (nodeName: string, host: number) => ({
  nodeName,
  privateIP: `10.88.0.${host}`,
  sshHost: `127.0.0.${host}`,
  sshPort: 1,
  sshHostKey: validHostKey,
});

Deno.test("every command exits with 5 if the nodes are unreachable", async (t) => {
  await using cleanup = new AsyncDisposableStack();
  const loginKey = await Deno.makeTempFile();
  cleanup.defer(() => Deno.remove(loginKey));
  await Deno.writeTextFile(loginKey, createEd25519KeyFile(new Uint8Array(32), "administrator"));
  const overrides = {
    sshJumpHost: undefined,
    sshLoginKey: loginKey,
    trustedCAs: undefined,
    proxy: undefined,
    mirrors: undefined,
    masters: [node("m0", 10), node("m1", 11), node("m2", 12)],
    workers: [node("w0", 20)],
  };
  const files = await installedSite({ overrides });
  files.files.set("/site/lab.db", { bytes: sealedSnapshot(512), mode: 0o600 });
  // Only a chart or a kustomization makes `addons images` log in.
  const withAddon = "/site/with-addon.json";
  const { masters } = overrides;
  files.edit(
    withAddon,
    JSON.stringify({
      clusterName: "lab",
      masters,
      sshLoginKey: loginKey,
      addons: [{ name: "a", manifest: "." }],
    }),
  );
  files.edit("/site/kustomization.yaml", "resources: []");
  const ssh = new Ssh2({ agentSocket: undefined });
  for (const command of commandsWithLogin(program)) {
    await t.step(command, async () => {
      const path = command === "addons images" ? withAddon : definitionPath;
      const args = [...command.split(" "), path, ...others[command] ?? []];
      const { code, stderr } = await runInProcess(withYes(args), { files, ssh });
      assert.equal(code, otherCodes[command] ?? 5, stderr);
      assert.match(stderr, /connection refused/);
    });
  }
});

Deno.test("a relative sshLoginKey is next to the definition", async () => {
  const files = await installedSite({ overrides: { sshLoginKey: "keys/ann" } });
  const ssh = new Ssh2({ agentSocket: undefined });
  const { stderr } = await runInProcess(["status", definitionPath], { files, ssh });
  assert.match(stderr, /\/site\/keys\/ann/);
});
