import type { NodeStep } from "./node_step.ts";

export const preinstall: NodeStep = {
  name: "preinstall",
  does: "Runs the preinstall hook every time, even if it ran before.",
  appliesTo: ({ hooks }) => hooks.preinstall !== undefined,
  code: { seconds: 900, hook: "preinstall_hook" },
  library: ({ hooks: { preinstall: hook } }, { joinsItself }) => [
    hook?.source === "bundled" ? `steps/${hook.reference}` : !joinsItself && "repair/hook_trial",
  ],
  otherPaths: ({ hooks }) =>
    hooks.preinstall?.reference === "aws"
      ? ["/etc/hostname", "/etc/hosts", "/etc/cloud/cloud.cfg.d/"]
      : [],
};

export const postinstall: NodeStep = {
  name: "postinstall",
  does: "Runs the postinstall hook every time, even if it ran before.",
  appliesTo: ({ hooks }) => hooks.postinstall !== undefined,
  code: { seconds: 900, hook: "postinstall_hook" },
  library: (_, { joinsItself }) => [!joinsItself && "repair/hook_trial"],
};
