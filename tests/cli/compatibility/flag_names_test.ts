import assert from "node:assert/strict";
import { ProgramFiles, type ProgramResult, runInProcess } from "../../support/fakes/cli_context.ts";

async function withArgument(
  command: string,
  name: string,
  value: string,
): Promise<ProgramResult & { files: ProgramFiles }> {
  const files = new ProgramFiles();
  const kubeadm = { clusterConfiguration: { apiServer: { extraArgs: [{ name, value }] } } };
  files.edit("cluster.json", JSON.stringify({ masters: ["10.0.0.10"], kubeadm }));
  return { ...await runInProcess([command, "cluster.json"], { files }), files };
}

Deno.test("render gives nodes a flag with an underscore as it was written, like efc52e53", async () => {
  const { code, stderr, files } = await withArgument("render", "event_ttl", "2h");
  assert.equal(code, 0, stderr);
  assert.match(stderr, /write "event-ttl"/);
  assert.match(files.text("assets/scripts/master0.sh") ?? "", /name: event_ttl\n/);
});

Deno.test("an underscore does not get a refused flag past the checks", async () => {
  const refused = {
    anonymous_auth: "false",
    etcd_servers: "https://10.0.0.99:2379",
    authorization_mode: "AlwaysAllow",
    disable_admission_plugins: "NodeRestriction",
    encryption_provider_config: "",
  };
  for (const [name, value] of Object.entries(refused)) {
    assert.equal((await withArgument("validate", name, value)).code, 3, name);
  }
});
