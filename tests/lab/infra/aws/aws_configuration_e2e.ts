import { deepEqual, equal, match } from "node:assert/strict";
import { networkProviders } from "../../../../src/spec/network/network_providers.ts";
import { variablesOption } from "./aws_variables.ts";
import { makeTofuWorkspace } from "./tofu_workspace.ts";

type Ports = Record<string, { protocol: string; from_port: number; to_port: number }[]>;

Deno.test("infra-providers/aws is valid, and opens the ports of all pod networks", async (t) => {
  await using workspace = await makeTofuWorkspace();
  await t.step("it is formatted", async () => {
    const { code, stdout, stderr } = await workspace.run("fmt", "-check", "-diff", "-recursive");
    equal(code, 0, `run "tofu fmt -recursive" in infra-providers/aws\n${stdout}${stderr}`);
  });
  await t.step("it is valid", async () => {
    const { stdout, stderr } = await workspace.run("validate", "-no-color");
    // Warnings are not allowed: they announce errors in later versions.
    match(stdout, /^Success! The configuration is valid\.\s*$/, stderr);
  });
  const option = await variablesOption(workspace);
  const known = await workspace.evaluate("local.known_pod_network_ports", option) as Ports;
  for (const { name, ports } of networkProviders) {
    await t.step(`it opens exactly the ports of ${name}`, () => {
      const open = (known[name] ?? []).filter(({ protocol }) => protocol !== "icmp").flatMap(
        ({ protocol, from_port, to_port }) =>
          Array.from(
            { length: to_port - from_port + 1 },
            (_, at) => `${protocol}/${from_port + at}`,
          ),
      );
      deepEqual(open.sort(), ports.map(({ port }) => port).sort());
    });
  }
});
