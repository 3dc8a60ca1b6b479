import { allNodes, type ClusterDefinition } from "../../../definition/cluster_definition.ts";
import { quote } from "../../../text.ts";
import { didYouMean } from "../../../definition/suggest.ts";
import { UsageError } from "../../../errors.ts";
import { localUserName } from "../../../ssh/built_in_connector.ts";
import { type LoginRoute, routeHops } from "../../../ssh/login_route.ts";
import { LoginResolver } from "../../../ssh/resolve_login.ts";
import { SshConfig } from "../../../ssh/ssh_config.ts";
import { homeDirectory } from "../../../workspace/context.ts";
import type { CliContext } from "../../cli_context.ts";

/**
 * Finds a node or a jump host by its name.
 * @throws UsageError when there is none; ConnectionError `ssh-config`
 */
export async function findHost(
  definition: ClusterDefinition,
  name: string,
  context: CliContext,
): Promise<LoginRoute> {
  const home = homeDirectory(context);
  const resolver = new LoginResolver({
    config: await SshConfig.load(context.ports.files, home),
    home,
    localUser: localUserName(context.environment),
    environment: context.environment,
    warn: () => {},
    // Only the address is needed, so unsupported SSH options do not matter.
    lenient: true,
  });
  const nodes = allNodes(definition);
  const node = nodes.find(({ nodeName }) => nodeName === name);
  if (node !== undefined) return resolver.route(node);
  const hosts = nodes.flatMap((each) => routeHops(resolver.route(each)));
  const found = hosts.find((host) => host.name === name);
  if (found !== undefined) return found;
  const known = [...new Set(hosts.map((host) => host.name))];
  throw new UsageError(`the definition has no node ${quote(name)}`, [didYouMean(name, known)]);
}
