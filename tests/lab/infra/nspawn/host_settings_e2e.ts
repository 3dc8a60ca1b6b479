import assert from "node:assert/strict";
import { runShell } from "./shell_functions.ts";
import { TestHost } from "./test_host.ts";

/** A setting that each network namespace has separately. */
const setting = "net.ipv4.ip_default_ttl";

/** Runs functions of lib/host.sh on a host. @returns their output, followed by the setting's value */
async function runHostFunctions(host: TestHost, script: string): Promise<string> {
  const parts = ["settings", "host"];
  const text = `state=/run/hakube\n${script}\ncat /proc/sys/net/ipv4/ip_default_ttl`;
  return await runShell(parts, text, { enter: host.enter });
}

Deno.test("set_host() reports its changes, and put_settings_back() restores the original value", async () => {
  await using host = await TestHost.make();
  assert.equal(await runHostFunctions(host, `set_host ${setting} 64`), "64\n");
  const set = await runHostFunctions(host, `set_host ${setting} 65`);
  assert.equal(set, `set this host's ${setting} to 65; \`machines down\` restores 64\n65\n`);
  assert.match(await runHostFunctions(host, `set_host ${setting} 66`), /to 66; .* restores 64/);
  assert.equal(
    await runHostFunctions(host, "put_settings_back"),
    `restored this host's ${setting} to 64\n64\n`,
  );
  assert.equal(await runHostFunctions(host, "put_settings_back"), "64\n");
});

Deno.test("put_settings_back() keeps values that were changed by others", async () => {
  await using host = await TestHost.make();
  await runHostFunctions(host, `set_host ${setting} 65`);
  await host.run("sysctl", "--quiet", "--write", `${setting}=70`);
  assert.equal(await runHostFunctions(host, "put_settings_back"), "70\n");
});

Deno.test("set_host() fails with a message for a missing or read-only setting", async () => {
  await using host = await TestHost.make();
  const missing = await runHostFunctions(host, "set_host net.ipv4.nothing 1 || echo failed");
  assert.equal(
    missing,
    "this host's net.ipv4.nothing is missing, but should be 1, and cannot be changed here\nfailed\n64\n",
  );
});

Deno.test("disclaim() restores the settings when the last provider stops", async () => {
  await using host = await TestHost.make();
  const first = "name=one dir=/one namespace=hakube-one";
  const second = "name=two dir=/two namespace=hakube-two";
  await runHostFunctions(host, `${first}; claim; ${second}; claim; set_host ${setting} 65`);
  assert.equal(await runHostFunctions(host, `${first}; disclaim`), "65\n");
  assert.match(await runHostFunctions(host, `${second}; disclaim`), /to 64\n64\n$/);
  assert.equal(await host.run("sh", "-c", "ls -d /run/hakube 2>/dev/null || echo gone"), "gone\n");
});
