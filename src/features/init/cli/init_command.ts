/** This folder has the command `hakube init`, which asks questions and writes a first definition. */

import { type CommandUnknownOpts, Option } from "@commander-js/extra-typings";
import { inventoryFormat, maxNodes, maxOutputs, terraformFormat } from "../input_limits.ts";
import { maxJsonLevels } from "../../../formats/limits.ts";
import type { CommandContext, Program } from "../../../cli/cli_context.ts";
import { example } from "../../../cli/output/help_configuration.ts";
import type { InitOptions } from "./init_options.ts";

const importHelp =
  "--terraform reads the output cluster_definition. If there is no such output, init reads " +
  "outputs with names such as " +
  "master_ips, control_plane_public_ips, worker_gpu_ips and api_endpoint. It prints what it used and what it left out. " +
  "If two outputs fit, it asks.\n\n" +
  `Limits: an inventory can have ${inventoryFormat.maxMebibytes} MiB and ${inventoryFormat.maxValues} values. ` +
  `Terraform outputs can have ${terraformFormat.maxMebibytes} MiB, ${terraformFormat.maxValues} values and ${maxOutputs} outputs. ` +
  `Both can have ${maxJsonLevels} levels, and as many nodes as a definition can hold, at most ${maxNodes}.`;

/** `hakube init [FILE]` */
export function addInitCommand(program: Program, context: CommandContext): void {
  const command = program
    .command("init")
    .summary("create a cluster definition by answering questions")
    .description(
      "Create a cluster definition by answering questions. Every question also has an option. " +
        "Without a terminal, init uses the defaults and reports missing options. " +
        "It also adds the usual names of secret files to .gitignore.\n\n" +
        "For --masters and --workers, write addresses (10.2.0.10), ranges (10.2.0.10-12) or host " +
        "names, separated by commas. To name a node, write NAME=ADDRESS or NAME=HOST. If it also " +
        "has a public address, write NAME=PRIVATE/PUBLIC. For a host name, init takes the address " +
        "from ~/.ssh/config, or logs in and asks the machine. " +
        "For dual-stack, add the IPv6 addresses (10.2.0.10-12 fd00::10-12).\n\n" + importHelp,
    )
    .argument(
      "[file]",
      "file to write, or - for standard output (default: cluster.yaml if init asks questions, otherwise cluster.json)",
    );
  addNodes(command);
  addSettings(command);
  addLogin(command);
  command.optionsGroup("File options:")
    .option("-f, --file <file>", "file to write, like the argument")
    .option("--no-schema", "do not write a schema for editors")
    .option("--force", "replace the file if it exists")
    .option("-y, --yes", "use the defaults for all questions")
    .addHelpText(
      "after",
      example(
        "hakube init",
        "hakube init --masters 10.2.0.10-12 --address kube.example.com",
        "hakube init --masters one.example.net --node-network 10.2.0.0/24",
        "terraform output -json | hakube init --terraform -",
        "ansible-inventory -i inventory.ini --list | hakube init --inventory -",
      ),
    )
    .action(async (file, _options, ran) => {
      const { runInit } = await import("./run_init.ts");
      const options = ran.optsWithGlobals() as unknown as InitOptions;
      await runInit(file ?? options.file, options, context);
    });
}

const presetsHelp =
  "add-ons, separated by commas: metrics-server, local-storage, metallb, traefik, " +
  "cert-manager or flux; write all for the first four, or none";

function addNodes(command: CommandUnknownOpts): void {
  command.optionsGroup("Cluster options:")
    .option("--cluster-name <name>", "name of the cluster; default: name of the directory")
    .option(
      "--masters <nodes>",
      "addresses or host names of the masters; use an odd number, such as 3",
    )
    .option(
      "--master-names <names>",
      "names of all masters, or only of the first: m1 gives m1, m2 and so on",
    )
    .option("--workers <nodes>", "addresses or host names of the workers")
    .option("--worker-names <names>", "names of all workers, or only of the first")
    .addOption(
      new Option("--schedulable <answer>", "whether masters run applications; default: no").choices(
        ["yes", "no"],
      ),
    )
    .option("--terraform <file>", "read nodes from terraform output -json")
    .addOption(
      new Option(
        "--masters-output <names>",
        "Terraform outputs with the masters, separated by commas",
      )
        .conflicts("masters"),
    )
    .addOption(
      new Option("--workers-output <names>", "Terraform outputs with the workers").conflicts(
        "workers",
      ),
    )
    .addOption(
      new Option("--inventory <file>", "read a Kubespray inventory from ansible-inventory --list")
        .conflicts("terraform"),
    );
}

function addSettings(command: CommandUnknownOpts): void {
  command.optionsGroup("Cluster options:")
    .addOption(
      new Option(
        "--load-balancer <type>",
        "how nodes reach the API: through a load balancer on each node (local), through your own " +
          "(external), or at a virtual IP (keepalived)",
      )
        .choices(["local", "external", "keepalived"]),
    )
    .option(
      "--address <host>",
      "address of the Kubernetes API: host or host:port",
    )
    .option(
      "--network <network>",
      "pod network, such as flannel, calico or cilium, or the path of a script that installs one",
    )
    .option("--pod-network <range>", "address range for pods")
    .option("--service-network <range>", "address range for services")
    .option("--kubernetes-version <version>", "Kubernetes version")
    .option(
      "--certificate-lifetime <duration>",
      "how long certificates are valid, such as 5y or 730d; default: 1y",
    )
    .option("--addons <presets>", presetsHelp)
    .option(
      "--metallb-addresses <ranges>",
      "for the preset metallb: unused addresses in the network of the nodes, which services will get",
    )
    .option("--allow-two-masters", "allow two masters (less reliable than one)");
}

function addLogin(command: CommandUnknownOpts): void {
  command.optionsGroup("SSH options:")
    .option("--login-user <user>", "SSH user: root, or a user with sudo")
    .option("--login-key <file>", "private SSH key; default: the same keys as ssh")
    .option("--make-login-key", "create a new SSH key and copy it to the nodes")
    .option("--jump-host <host>", "jump host: [user@]host[:port]")
    .option(
      "--node-network <ranges>",
      "network in which the nodes reach each other; for a host name, use its address in this network",
    )
    .option("--try-login", "test the login on all nodes before writing the file")
    .option("--no-try-login", "do not test the login")
    .addOption(
      new Option(
        "--assets-dir <directory>",
        "where to save accepted host keys; default: assets, next to the definition",
      ),
    )
    .option("--ssh-password-file <file>", "file with the SSH password, to copy the new key")
    .option("--accept-new-host-keys", "trust unknown host keys without asking");
}
