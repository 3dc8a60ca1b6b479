import assert from "node:assert/strict";
import { net, program, TestHost } from "./test_host.ts";

const m0 = `m0=${net}.10`;

/** Runs `machines`, which must fail with exit code 1. @returns its error message */
async function refusal(
  host: TestHost,
  args: readonly string[],
  settings: Readonly<Record<string, string>> = {},
): Promise<string> {
  const { code, stdout, stderr } = await host.machines(args, settings);
  assert.equal(code, 1, `${args.join(" ")}: ${stdout}${stderr}`);
  assert.equal(stdout, "");
  return stderr;
}

Deno.test("machines rejects invalid arguments", async (t) => {
  await using host = await TestHost.make();
  const rows: readonly (readonly [readonly string[], RegExp])[] = [
    [["fly"], /unknown command: fly; see machines help/],
    [["up", "m0"], /"m0" is not NAME=IP/],
    [["up", `M_0=${net}.10`], /"M_0" is not a valid machine name: use up to 12 lower-case letters/],
    [["up", `lb=${net}.10`], /the name lb is reserved for the load balancer/],
    [
      ["up", `m0=10.1.2.3`],
      /m0 cannot have the address "10\.1\.2\.3": use 10\.89\.7\.2 to 10\.89\.7\.253/,
    ],
    [["up", `m0=${net}.1`], /cannot have the address "10\.89\.7\.1"/],
    [["up", `m0=${net}.010`], /cannot have the address "10\.89\.7\.010"/],
    [["up", m0, `m1=${net}.10`], /the address 10\.89\.7\.10 is used twice/],
    [["up", "--masters", "0"], /--masters must be from 1 to 9, not "0"/],
    [["up", "--masters"], /--masters takes a value/],
    [["up", "--workers", "$(id)"], /--workers must be from 0 to 79, not "\$\(id\)"/],
    [["up", "--workers", "1", m0], /either numbers of machines or NAME=IP/],
    [["up", "--fast", m0], /unknown option for up: --fast/],
    [["up", "--key", "/nowhere.pub", m0], /the key \/nowhere\.pub does not exist/],
    [["up", "--key", "/etc/passwd", m0], /\/etc\/passwd is not a public key/],
    [["start", "m0"], /there is no machine m0/],
    [["kill"], /kill needs the names of machines/],
    [["exec", "m0"], /usage: machines exec NAME CMD/],
    [["net"], /usage: machines net CMD/],
    [["lb", `${net}.9`, `${net}.10`], /"10\.89\.7\.9" is not ADDRESS:PORT/],
    [["lb", `${net}.9:6443`, "m0"], /"m0" is not an IPv4 address/],
    [["definition"], /there are no masters yet: run machines up/],
    [["status", "--yaml"], /unknown option for status: --yaml/],
    [["down", "--purge", "m0"], /--purge deletes everything and accepts no names/],
  ];
  for (const [args, expected] of rows) {
    await t.step(args.join(" "), async () => assert.match(await refusal(host, args), expected));
  }
});

Deno.test("machines rejects invalid settings", async (t) => {
  await using host = await TestHost.make();
  const rows: readonly (readonly [Readonly<Record<string, string>>, RegExp])[] = [
    [{ HAKUBE_MACHINES_NAME: "../x" }, /HAKUBE_MACHINES_NAME is "\.\.\/x": use up to 12/],
    [{ HAKUBE_MACHINES_NET: "10.88.0.0/24" }, /HAKUBE_MACHINES_NET is "10\.88\.0\.0\/24"/],
    [{ HAKUBE_MACHINES_NET: "10.88.256" }, /HAKUBE_MACHINES_NET is "10\.88\.256"/],
    [{ HAKUBE_MACHINES_UPLINK: "maybe" }, /HAKUBE_MACHINES_UPLINK is "maybe": use yes or no/],
    [{ HAKUBE_MACHINES_SEED: "/nowhere" }, /HAKUBE_MACHINES_SEED is "\/nowhere": this directory/],
    [
      { HAKUBE_MACHINES_DIR: "/tmp/a:b" },
      /HAKUBE_MACHINES_DIR is "\/tmp\/a:b": use only letters/,
    ],
    [{ HAKUBE_MACHINES_DIR: "/proc/x" }, /cannot make the directory \/proc\/x/],
    [
      { HAKUBE_MACHINES_DNS: "dns.example" },
      /HAKUBE_MACHINES_DNS is "dns\.example": use IPv4/,
    ],
  ];
  for (const [settings, expected] of rows) {
    await t.step(JSON.stringify(settings), async () => {
      assert.match(await refusal(host, ["up", m0], settings), expected);
    });
  }
});

Deno.test("machines up lists missing packages", async () => {
  await using host = await TestHost.make();
  const links = "mkdir /run/bin && ln -sf /usr/sbin/* /usr/bin/* /run/bin/";
  await host.run("sh", "-c", `${links} && rm /run/bin/debootstrap /run/bin/haproxy`);
  const settings = [
    "PATH=/run/bin",
    `HAKUBE_MACHINES_DIR=${host.directory}`,
    "HAKUBE_MACHINES_UPLINK=no",
  ];
  await assert.rejects(
    host.run("env", ...settings, program, "up", m0),
    /missing: debootstrap haproxy\. Install them: apt-get install debootstrap haproxy\n/,
  );
});

Deno.test("machines requires root", async () => {
  await using host = await TestHost.make();
  const unprivileged = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"];
  await assert.rejects(
    host.run(...unprivileged, "env", "HOME=/", program, "up"),
    /this requires root: run sudo /,
  );
});

Deno.test("machines up checks the host's memory and disk space", async () => {
  await using host = await TestHost.make();
  await host.run(
    "sh",
    "-c",
    "echo 'MemAvailable: 300000 kB' >/run/meminfo; mount --bind /run/meminfo /proc/meminfo",
  );
  assert.match(
    await refusal(host, ["up", m0]),
    /1 machines need 384 MiB of memory, but this host has only 292 MiB/,
  );
  await host.run("umount", "/proc/meminfo");
  await host.run("mount", "-t", "tmpfs", "-o", "size=64m", "tmpfs", "/srv");
  const message = await refusal(host, ["up", m0], { HAKUBE_MACHINES_DIR: "/srv/full" });
  assert.match(
    message,
    /1 machines need 2048 MiB of disk space in \/srv\/full, but only 6[34] MiB/,
  );
});

Deno.test("machines rejects names and directories that are already in use", async () => {
  await using host = await TestHost.make();
  await host.ran("up", m0);
  const other = { HAKUBE_MACHINES_DIR: `${host.directory}/other` };
  const inUse =
    /the name test is already used by the machines in \/tmp\/hakube-machines-\w+: set another/;
  assert.match(await refusal(host, ["up", m0], other), inUse);
  assert.match(await refusal(host, ["lb", `${net}.9:6443`, `${net}.10`], other), inUse);
  await Deno.mkdir(other.HAKUBE_MACHINES_DIR, { recursive: true });
  assert.match(await refusal(host, ["down"], other), inUse);
  const renamed = { HAKUBE_MACHINES_NAME: "other" };
  assert.match(
    await refusal(host, ["up", m0], renamed),
    /contains the machines named test: remove them with .*=test .*machines down, or set another/,
  );
  assert.equal((await host.machines(["down"], renamed)).code, 0); // removes nothing
  assert.match(
    await refusal(host, ["down", "m0"], renamed),
    /belong to test: set HAKUBE_MACH.*=test/,
  );
  await host.run("ip", "netns", "add", "hakube-foreign");
  const foreign = await refusal(host, ["up", m0], { ...other, HAKUBE_MACHINES_NAME: "foreign" });
  assert.match(foreign, /the name foreign is already used: set another HAKUBE_MACHINES_NAME/);
  assert.equal(await host.ran("exec", "m0", "hostname"), "m0\n");
});

Deno.test("machines up rejects a new address for a machine, and an address that is in use", async () => {
  await using host = await TestHost.make();
  await host.ran("up", m0);
  const moved = await refusal(host, ["up", `m0=${net}.11`]);
  assert.match(moved, /m0 already has the address 10\.89\.7\.10; .* machines down m0 first/);
  assert.match(
    await refusal(host, ["up", `m1=${net}.10`]),
    /the address 10\.89\.7\.10 is already used by m0/,
  );
});
