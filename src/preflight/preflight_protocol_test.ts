import assert from "node:assert/strict";
import { launcherConnection } from "../../tests/support/fakes/launcher_connection.ts";
import { ConnectionError } from "../errors.ts";
import { answers, openPreflight } from "./preflight_protocol.ts";

const greeting = '{"hakube":"preflight","protocol":1}\n';

async function ask(answer: string): Promise<unknown> {
  const { connection } = launcherConnection({ stdout: [greeting, answer] });
  const session = await openPreflight(connection, "true", "m0");
  return await session.ask("listen", "m0", "abc", "tcp/6443");
}

Deno.test("a preflight session accepts a valid answer", async () => {
  assert.deepEqual(await ask('{"listen":["tcp/6443"]}\n'), { listen: ["tcp/6443"] });
});

const invalid = [
  "",
  "nonsense\n",
  "{}\n",
  '{"listen":[7]}\n',
  `{"listen":["${"x".repeat(201)}"]}\n`,
];

for (const answer of invalid) {
  Deno.test(`a preflight session rejects the answer ${answer.slice(0, 30)}`, async () => {
    await assert.rejects(ask(answer), (error) => {
      assert.ok(error instanceof ConnectionError && error.failure === "lost", String(error));
      return true;
    });
  });
}

Deno.test("a node cannot add lines or commands to the hints of preflight", () => {
  const { listen, firewall } = answers;
  assert.deepEqual(listen.parse({ listen: ["a\nerror: b"] }), { listen: ["a error: b"] });
  const isAccepted = (command: string) =>
    firewall.safeParse({ commands: [command], error: "" }).success;
  assert.ok(isAccepted("ufw allow from 10.88.0.10 to any"));
  for (const other of ["ufw disable", "ufw allow 22;reboot", "ufw allow $(a)", "ufw allow 1\na"]) {
    assert.ok(!isAccepted(other), other);
  }
});
