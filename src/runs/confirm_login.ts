import type { NodeDefinition } from "../definition/cluster_definition.ts";
import { HakubeError } from "../errors.ts";
import type { ConnectOptions } from "./connect_nodes.ts";
import { startAsRoot } from "./remote_script.ts";

/** How long a node waits for each of its three requests. See `lib/repair/login_trial.sh`. */
export const loginSeconds = 30;

/**
 * Answers the request of a node that has changed its settings: logs in again, and becomes root.
 * @returns why that has failed, or undefined
 */
export async function confirmLogin(
  node: NodeDefinition,
  request: string,
  { connect }: Pick<ConnectOptions, "connect">,
): Promise<string | undefined> {
  if (!/^\d{1,20}$/.test(request)) return "its request is invalid";
  const text = 'rm -f "/run/hakube/bundle/login-$1" && echo "hakube: confirmed"\n';
  try {
    await using connection = await connect(node);
    await startAsRoot(connection, {
      name: "hakube-confirm",
      text,
      args: [request],
      greeting: "hakube: confirmed",
    }, node.nodeName);
    return undefined;
  } catch (error) {
    if (!(error instanceof HakubeError)) throw error;
    return error.message;
  }
}
