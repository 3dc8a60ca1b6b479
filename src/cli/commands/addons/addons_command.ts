/** This folder has the `addons` commands, which edit the add-ons in a definition. */

import { needs } from "../../../workspace/needs.ts";
import type { CommandContext, ParentCommand, Program } from "../../cli_context.ts";
import { clusterCommand, withLoginOptions } from "../../options.ts";
import { example } from "../../output/help_configuration.ts";

const publicOption = [
  "--public",
  "download from the public servers, without the definition's mirrors and proxy",
] as const;
const outsideOption = [
  "--allow-outside-files",
  "allow the definition to use files outside of its directory, such as passwords for servers",
] as const;
const namesArgument = ["[addons...]", "names of add-ons (default: all)"] as const;

/** `hakube addons add|pin|outdated|images DEFINITION` */
export function addAddonsCommand(program: Program, context: CommandContext): void {
  const addons = program
    .command("addons")
    .summary("add charts, manifests and presets, and find newer versions")
    .description("Edit the add-ons in a definition. hakube apply installs them.")
    .addHelpText("after", example("hakube addons add metrics-server", "hakube addons outdated"));
  addAdd(addons, context);
  addPin(addons, context);
  addOutdated(addons, context);
  addImages(addons, context);
}

function addAdd(addons: ParentCommand, context: CommandContext): void {
  clusterCommand(addons, "add", needs.show)
    .summary("add a chart, a manifest or presets to the definition")
    .description(
      "Write add-ons into the definition, with fixed versions and checksums. This does not " +
        "change the cluster: run hakube apply afterwards.\n\n" +
        "With --chart or --manifest, the argument is the name of the new add-on. Otherwise, name " +
        "presets, which are add-ons that hakube has prepared.\n\n" +
        "The preset metrics-server is for kubectl top, local-storage for volumes on the disks of " +
        "the nodes, metallb for services of the type LoadBalancer, and traefik for HTTP and " +
        "HTTPS. To add these four, write all. There are two more: cert-manager issues " +
        "certificates, and flux applies a Git repository.",
    )
    .argument("<presets...>", "presets, or the name for --chart or --manifest")
    .option(
      "--metallb-addresses <ranges>",
      "for the preset metallb: unused addresses in the network of the nodes, which services will get",
    )
    .option(
      "--chart <source>",
      "REPOSITORY/CHART, oci://REGISTRY/CHART, or a URL or path of a chart",
    )
    .option("--version <version>", "version of the chart (default: the newest stable one)")
    .option("--manifest <source>", "URL, file or directory with Kubernetes objects")
    .option("--namespace <name>", "namespace of the add-on")
    .option(
      "--values <file>",
      "values for the chart; can be repeated",
      (file: string, earlier: string[] | undefined) => [...earlier ?? [], file],
    )
    .option("--ca <file>", "CA that signed the certificate of the server")
    .option("--credentials-file <file>", "file with user:password for the server")
    .option(...publicOption)
    .option(...outsideOption)
    .addHelpText(
      "after",
      example(
        "hakube addons add metrics-server local-storage",
        "hakube addons add metallb traefik --metallb-addresses 10.2.0.200-220",
        "hakube addons add shop --chart https://charts.example/shop --version 1.4.0",
        "hakube addons add db --chart oci://registry.example/charts/db",
        "hakube addons add web --manifest https://files.example/web.yaml",
      ),
    )
    .action(async (path, names, _options, command) => {
      const { runAddonsAdd } = await import("./run_addons_add.ts");
      await runAddonsAdd(path, names, command.optsWithGlobals(), context);
    });
}

function addPin(addons: ParentCommand, context: CommandContext): void {
  clusterCommand(addons, "pin", needs.show)
    .summary("fill in or update the checksums of add-ons")
    .description(
      "Download the charts and manifests that the definition names, and write their checksums into it. " +
        "Run this after you change a version or a URL. It changes no version.",
    )
    .argument(...namesArgument)
    .option(...publicOption)
    .option(...outsideOption)
    .addHelpText("after", example("hakube addons pin", "hakube addons pin shop"))
    .action(async (path, names, _options, command) => {
      const { runAddonsPin } = await import("./run_addons_pin.ts");
      await runAddonsPin(path, names, command.optsWithGlobals(), context);
    });
}

function addOutdated(addons: ParentCommand, context: CommandContext): void {
  clusterCommand(addons, "outdated", needs.show)
    .summary("list newer versions of charts")
    .description("Ask the repository of each chart for newer versions. This changes nothing.")
    .argument(...namesArgument)
    .option(...publicOption)
    .option(...outsideOption)
    .addHelpText("after", example("hakube addons outdated"))
    .action(async (path, names, _options, command) => {
      const { runAddonsOutdated } = await import("./run_addons_outdated.ts");
      await runAddonsOutdated(path, names, command.optsWithGlobals(), context);
    });
}

function addImages(addons: ParentCommand, context: CommandContext): void {
  withLoginOptions(clusterCommand(addons, "images", needs.show))
    .summary("find the images of add-ons, for a pack or a mirror")
    .description(
      "Find the container images that the add-ons use, and write them into the definition. " +
        "The commands pack and images need this list.\n\n" +
        "This computer downloads the charts and Helm. hakube then logs in to a master, and runs " +
        "Helm there, in memory. That machine needs no running cluster and no internet access. If " +
        "you cannot reach the masters, name any Linux machine with --host.",
    )
    .argument(...namesArgument)
    .option(
      "--host <address>",
      "run Helm there instead of on a master: [USER@]HOST[:PORT], with root or sudo",
    )
    .option(...publicOption)
    .option(...outsideOption)
    .addHelpText(
      "after",
      example("hakube addons images", "hakube addons images --public --host admin@build.example"),
    )
    .action(async (path, names, _options, command) => {
      const { runAddonsImages } = await import("./run_addons_images.ts");
      await runAddonsImages(path, names, command.optsWithGlobals(), context);
    });
}
