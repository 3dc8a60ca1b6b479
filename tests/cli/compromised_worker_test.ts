import assert from "node:assert/strict";
import type { Ssh } from "../../src/ports.ts";
import { readCADigests } from "../../src/runs/connect_nodes.ts";
import { clusterSpec } from "../../src/spec/cluster_spec.ts";
import { definitionPath, installedSiteOf } from "../support/fakes/installed_site.ts";
import { runInProcess } from "../support/fakes/cli_context.ts";
import { hostileSsh } from "../support/fakes/hostile_node.ts";
import { resolvedDefinition } from "../support/samples/resolved_definition.ts";
import { apiList, nodeJson } from "../support/samples/api_lists.ts";

const spec = clusterSpec(resolvedDefinition());

/** What a worker says about the cluster. It has no API server. */
const reports: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "a healthy worker": { apiServer: "", nodes: "" },
  "a compromised worker": {
    apiServer: "1.99.0",
    nodes: apiList([nodeJson("w9")]),
  },
};

const commands = [
  ["upgrade", "--dry-run", "--json"],
  ["reboot", "--dry-run", "--json"],
  ["reboot", "--if-needed", "--dry-run", "--json"],
  ["rollback", "--dry-run", "--json"],
  ["apply", "--remove-nodes", "--dry-run", "--json"],
  ["reset", "w0", "w9", "--dry-run"],
];

Deno.test("a compromised worker cannot change the plan for other nodes", async (t) => {
  const files = await installedSiteOf(spec.definition);
  const read = (path: string) => files.read(`/site/assets/${path}`);
  const [caSha256 = ""] = await readCADigests({ read });
  const attack = {
    spec,
    words: "",
    replaces: () => false,
    start: "run",
    caSha256,
    pem: "",
  } as const;
  const masters = hostileSsh(attack);
  for (const command of commands) {
    await t.step(command.join(" "), async () => {
      const [healthy, compromised] = await Promise.all(
        Object.values(reports).map(async (versions) => {
          const worker = hostileSsh({ ...attack, versions });
          const connect: Ssh["connect"] = (...login) =>
            (login[0].nodeName === "w0" ? worker : masters).connect(...login);
          return await runInProcess([...command, "--file", definitionPath], {
            files,
            ssh: { ...masters, connect },
          });
        }),
      );
      assert.deepEqual(compromised, healthy);
      assert.match(
        `${healthy?.stdout}${healthy?.stderr}`,
        command[0] === "reset" ? /no node "w9"/ : /m0/,
      );
    });
  }
});
