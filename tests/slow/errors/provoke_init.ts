import { readAddresses } from "../../../src/features/init/cli/node_access.ts";
import { chooseAddress } from "../../../src/features/init/host_addresses.ts";
import type { Prompter } from "../../../src/ports.ts";
import { ProgramFiles } from "../../support/fakes/cli_context.ts";
import { launcherConnection } from "../../support/fakes/launcher_connection.ts";
import { resolvedDefinition } from "../../support/samples/resolved_definition.ts";
import {
  byCall,
  byCommand,
  type Provocation,
  secretFile,
} from "../../support/in_process/provocation.ts";

const sshConfig = "Host nameless\n  HostName nameless.example.com\n";
const outputs = (values: Record<string, unknown>) =>
  JSON.stringify(
    Object.fromEntries(Object.entries(values).map(([name, value]) => [name, { value }])),
  );

function home(): { files: ProgramFiles } {
  const files = new ProgramFiles();
  for (const directory of ["/home/me", "/home/me/.ssh", "/site"]) {
    files.directories.set(directory, 0o755);
  }
  secretFile(files, "/home/me/.ssh/config", sshConfig);
  secretFile(files, "/home/me/.ssh/id_hakube", "kept");
  files.edit("/site/there.json", "{}");
  files.edit("/site/none.json", outputs({ vpc: "vpc-1" }));
  files.edit("/site/ids.json", outputs({ masters: [{ id: "vm-1" }] }));
  files.edit("/site/starting.json", outputs({ masters: ["10.0.0.1", null, "10.0.0.3"] }));
  files.edit("/site/text.json", outputs({ cluster_definition: "[]" }));
  files.edit("/site/wrong.json", outputs({ cluster_definition: '{"masters": [], "colour": 1}' }));
  files.edit("/site/two.json", outputs({ dev_masters: "10.0.0.1", prod_masters: "10.0.1.1" }));
  files.edit("/site/pools.json", outputs({ masters: [["10.0.0.1", "10.0.0.2"], ["10.0.0.3"]] }));
  files.edit("/site/deep.json", "[".repeat(101));
  files.edit("/site/state.json", '{"version": 4, "terraform_version": "1.11.5"}');
  files.edit("/site/empty-inventory.json", '{"_meta": {"hostvars": {}}}');
  const groups = { _meta: { hostvars: { node1: {} } }, kube_control_plane: { hosts: ["node1"] } };
  files.edit("/site/inventory.json", JSON.stringify(groups));
  return { files };
}

const twoAddresses = [{ address: "203.0.113.10", interfaceName: "eth0" }, {
  address: "10.2.0.10",
  interfaceName: "eth1",
}];
const address = ["--address", "kube.example.com"];
const three = ["--masters", "10.2.0.10-12", ...address];

function init(title: string, ...args: readonly string[]): Provocation {
  return byCommand(title, ["init", "/site/new.json", ...args], () => Promise.resolve(home()));
}

/** A user who accepts all defaults, but does not confirm the result. */
const unwilling: Prompter = {
  interactive: true,
  text: (_question, { initial = "" } = {}) => Promise.resolve(initial),
  choose: (_question, [first]) => {
    if (first === undefined) throw new Error("no choices");
    return Promise.resolve(first.value);
  },
  confirm: () => Promise.resolve(false),
  secret: () => Promise.reject(new Error("unexpected question")),
};

/** Errors of `hakube init`. */
export const initErrors: readonly Provocation[] = [
  init("missing options"),
  init("an unknown host", "--masters", "master9", "--no-try-login"),
  init("a host without an address", "--masters", "nameless", "--no-try-login"),
  init("an invalid network of the nodes", ...three, "--node-network", "eth1"),
  byCall(
    "a host with two addresses",
    () => chooseAddress("one.example.net", twoAddresses, undefined, undefined),
  ),
  byCall(
    "a host outside of the network",
    () => chooseAddress("one.example.net", twoAddresses, "10.3.0.0/24", undefined),
  ),
  byCall("a host with an endless list of addresses", () => {
    const { connection } = launcherConnection({ stdout: ["x".repeat(70_000)] });
    return readAddresses(
      { connect: () => Promise.resolve(connection) },
      resolvedDefinition().masters.slice(0, 1),
    );
  }),
  init("an invalid address range", "--masters", "10.2.0.10-x.y", ...address),
  init("a reversed address range", "--masters", "10.2.0.12-10", ...address),
  init("a very large address range", "--masters", "10.2.0.0-10.9.0.0", ...address),
  init("too few IPv6 addresses", "--masters", "10.2.0.10-12,fd00::10-11", ...address),
  init("an unknown preset", ...three, "--addons", "metalb"),
  init("MetalLB without addresses", ...three, "--addons=metallb", "--metallb-addresses="),
  init("addresses without MetalLB", ...three, "--metallb-addresses=10.2.0.200"),
  init("an invalid range for MetalLB", ...three, "--addons=all", "--metallb-addresses=10.2.0.9-x"),
  init("a node in MetalLB's range", ...three, "--addons=all", "--metallb-addresses=10.2.0.1-99"),
  init("two masters", "--masters", "10.2.0.10-11", ...address),
  init("too few names", ...three, "--master-names", "a,b"),
  init("a missing SSH key", ...three, "--login-key", "~/.ssh/none"),
  init(
    "a new SSH key over an existing one",
    ...three,
    "--make-login-key",
    "--login-key",
    "~/.ssh/id_hakube",
  ),
  init(
    "a new SSH key without a password to install it",
    ...three,
    "--make-login-key",
    "--login-key",
    "~/.ssh/new",
  ),
  init("a missing Terraform output file", "--terraform", "/site/nothing.json"),
  init("a Terraform state instead of an output", "--terraform", "/site/state.json"),
  init("a Terraform output without a definition", "--terraform", "/site/none.json"),
  init("a Terraform output without addresses", "--terraform", "/site/ids.json"),
  init("a Terraform output with a node without an address", "--terraform", "/site/starting.json"),
  init("a Terraform output with an invalid type", "--terraform", "/site/text.json"),
  init("a Terraform output with an invalid definition", "--terraform", "/site/wrong.json"),
  init("two Terraform outputs that fit", "--terraform", "/site/two.json"),
  init(
    "an unknown Terraform output",
    "--terraform",
    "/site/two.json",
    "--masters-output",
    "prod_master",
  ),
  init("the name of an output without Terraform", "--masters-output", "masters"),
  init("a Terraform output with lists in a list", "--terraform", "/site/pools.json"),
  init("a Terraform output above a limit", "--terraform", "/site/deep.json"),
  init("an inventory without masters", "--inventory", "/site/empty-inventory.json"),
  init("an inventory with a host without an address", "--inventory", "/site/inventory.json"),
  init("another file instead of an inventory", "--inventory", "/site/state.json"),
  byCommand(
    "the user does not confirm the definition",
    ["init", "/site/new.json", ...three],
    () => Promise.resolve({ ...home(), prompter: unwilling }),
  ),
  byCommand("the file exists", ["init", "/site/there.json", ...three], home()),
  byCommand("another definition has a default name", [
    ...["init", "/site/cluster.yaml", ...three],
  ], () => {
    const { files } = home();
    files.edit("/site/cluster.json", "{}");
    return Promise.resolve({ files });
  }),
  byCommand("the path is a directory", ["init", "/site", ...three], home()),
  byCommand("a node instead of the file", ["init", "--masters", "10.2.0.10", "10.2.0.11"], home()),
  byCommand("the directory does not exist", ["init", "/none/new.json", ...three], home()),
];
