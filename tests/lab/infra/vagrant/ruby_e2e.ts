import assert from "node:assert/strict";
import { requirePrograms } from "./required_programs.ts";
import { makeVagrantSite, outputText } from "./vagrant_site.ts";

/** Checks the syntax of the Ruby and shell files, and the code that needs no machine. */

await requirePrograms("ruby", "shellcheck", "ssh-keygen");

Deno.test("ruby and shellcheck find no problems", async () => {
  await using site = await makeVagrantSite();
  for (const path of ["Vagrantfile", "show.rb", ...await filesOf(`${site.directory}/lib`, "lib")]) {
    const result = await site.run(["ruby", "-wc", path]);
    assert.equal(result.stdout.trim(), "Syntax OK", `${path}: ${outputText(result)}`);
    assert.equal(result.stderr, "", path);
  }
  for (const path of await filesOf(`${site.directory}/provision`, "provision")) {
    const result = await site.run(["shellcheck", path]);
    assert.equal(result.code, 0, outputText(result));
  }
});

const check = (text: string | null, network: string) =>
  `require "./lib/settings"; require "./lib/host_only_ranges"\n` +
  `HakubeVagrant::HostOnlyRanges.check(${
    text === null ? "nil" : JSON.stringify(text)
  }, "${network}")`;

Deno.test("VirtualBox's address ranges are checked, and the error contains the command that extends them", async () => {
  await using site = await makeVagrantSite();
  for (
    const [text, network] of [
      [null, "192.168.56"],
      [null, "192.168.63"],
      ["# all\n* 0.0.0.0/0 ::/0\n", "10.2.0"],
      ["* 192.168.56.0/21\n  * 10.0.0.0/8\n", "10.2.0"],
    ] as const
  ) {
    const result = await site.run(["ruby", "-e", check(text, network)]);
    assert.equal(result.code, 0, outputText(result));
  }
  for (
    const [text, network, line] of [
      [null, "10.2.0", "'* 192.168.56.0/21 10.2.0.0/24'"],
      ["* 192.168.0.0/16\n", "10.2.0", "'* 10.2.0.0/24'"],
      ["# * 10.2.0.0/24\n", "10.2.0", "'* 10.2.0.0/24'"],
      ["* 10.2.0.0/25\n", "10.2.0", "'* 10.2.0.0/24'"],
      ["", "192.168.56", "'* 192.168.56.0/24'"],
    ] as const
  ) {
    const result = await site.run(["ruby", "-e", check(text, network)]);
    assert.match(result.stderr, /VirtualBox does not allow host-only networks/, outputText(result));
    assert.ok(result.stderr.includes(`echo ${line} | sudo tee -a /etc/vbox/networks.conf`));
  }
});

const chooseKey = `require "./lib/settings"; require "./lib/login_key"
begin
  key = HakubeVagrant::LoginKey.choose(ARGV[0], Dir.home, Dir.pwd)
  puts key.written_path, key.public_half
rescue HakubeVagrant::UserError => e
  abort e.message
end`;

Deno.test("the SSH key is the configured one, the user's, or a new one", async () => {
  await using site = await makeVagrantSite();
  const choose = async (...setting: string[]) =>
    (await site.run(["ruby", "-e", chooseKey, ...setting])).stdout.trim().split("\n");

  const created = await choose();
  assert.equal(created[0], `${site.directory}/login_key`);
  const { mode } = await Deno.stat(`${site.directory}/login_key`);
  assert.equal((mode ?? 0) & 0o777, 0o600);
  assert.deepEqual(await choose(), created, "it is created only once");
  assert.ok(
    (await Deno.readTextFile(`${site.directory}/login_key.pub`)).startsWith(created[1] ?? "?"),
  );

  await Deno.mkdir(`${site.home}/.ssh`);
  await makeKey(site.home, "id_rsa", "-t", "rsa", "-b", "2048", "-C", "a'; touch /tmp/x; '");
  const [path, half = ""] = await choose();
  assert.equal(path, "~/.ssh/id_rsa");
  assert.match(half, /^ssh-rsa [A-Za-z0-9+/=]+$/, "without the comment");
  await makeKey(site.home, "id_ed25519", "-t", "ed25519");
  assert.equal((await choose())[0], "~/.ssh/id_ed25519");

  await makeKey(site.home, "other", "-t", "ed25519");
  assert.equal((await choose("~/.ssh/other"))[0], "~/.ssh/other");
  await Deno.remove(`${site.home}/.ssh/other.pub`);
  const { stderr } = await site.run(["ruby", "-e", chooseKey, "~/.ssh/other"]);
  assert.match(stderr, /other\.pub is missing; create it with: ssh-keygen -y -f /);
  const absent = await site.run(["ruby", "-e", chooseKey, "~/.ssh/absent"]);
  assert.match(absent.stderr, /loginKey: the file .*absent does not exist/);
});

async function makeKey(home: string, name: string, ...args: string[]): Promise<void> {
  const all = ["-q", "-N", "", ...args, "-f", `${home}/.ssh/${name}`];
  await new Deno.Command("ssh-keygen", { args: all }).output();
}

async function filesOf(directory: string, name: string): Promise<string[]> {
  const entries = await Array.fromAsync(Deno.readDir(directory));
  assert.ok(entries.length > 0);
  return entries.map((entry) => `${name}/${entry.name}`);
}
