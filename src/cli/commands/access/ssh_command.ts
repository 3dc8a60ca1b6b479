import { selectNode } from "../../../cluster/select_nodes.ts";
import type { CommandContext, Program } from "../../cli_context.ts";
import { assetsDirOption, withLoginOptions } from "../../options.ts";
import { example } from "../../output/help_configuration.ts";

/** `hakube ssh DEFINITION NODE [-- COMMAND...]` */
export function addSshCommand(program: Program, context: CommandContext): void {
  const { setExitCode } = context;
  withLoginOptions(program.command("ssh"))
    .summary("open a shell on a node, or run a command there")
    .description(
      "Open a shell on a node, or run a command there. The login is the same as for install.",
    )
    .argument("<definition>", "cluster definition, or - for standard input")
    .argument("<node>", "name of the node")
    .argument("[command...]", "command to run, after --")
    .addOption(assetsDirOption())
    .option("--allow-two-masters", "allow two masters (less reliable than one)")
    .addHelpText(
      "after",
      example("hakube ssh cluster.json master0 -- sudo journalctl --unit=kubelet"),
    )
    .action(async (path, name, words, options) => {
      const [{ loadDefinition }, { planCluster }, { readAssetsUnverified }, login] = await Promise
        .all([
          import("../../session/load_cluster.ts"),
          import("../../../plan/plan_cluster.ts"),
          import("../../../assets/check_assets.ts"),
          import("../../session/prepare_login.ts"),
        ]);
      const { definition } = await loadDefinition(path, context.ports, context.readInput, {
        allowTwoMasters: options.allowTwoMasters ?? false,
      });
      const plan = planCluster(definition);
      const node = selectNode(plan, name);
      // Logging in must also work while the definition is being edited.
      const assets = await readAssetsUnverified(plan, options.assetsDir, context.ports.files);
      const loginOptions = { ...options, concurrency: 1 };
      const nodeLogin = await login.prepareLogin({ plan, assets }, [node], loginOptions, context);
      await using connection = await nodeLogin.connect(node);
      // Like ssh, join the words and let the shell on the node split them.
      const exit = await connection.interactive(words.length === 0 ? undefined : words.join(" "));
      setExitCode(exit.code ?? 255);
    });
}
