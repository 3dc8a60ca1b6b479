import { cached } from "../../../support/tool_cache.ts";
import { outputOf } from "../../../support/run_program.ts";
import type { PullRequest } from "./pull_requests.ts";

const nodeVersion = "24.16.0";
const renovateVersion = "44.121.2";

const settings = {
  platform: "local",
  onboarding: false,
  useCloudMetadataServices: false,
  // Even with a mistake in the configuration, Renovate must ask only the server of the test.
  hostRules: [{ enabled: false }, {
    matchHost: "127.0.0.1",
    enabled: true,
    insecureRegistry: true,
  }],
};

/**
 * Runs a program of Renovate, which must succeed.
 * @param home has the files to update in `repository/`
 * @returns the log, with one JSON object per line
 */
export async function runRenovate(
  home: string,
  program: "renovate" | "config-validator",
  ...args: readonly string[]
): Promise<string> {
  const { dist } = await tools();
  return await runNode(home, [`${dist}/${program}.js`, ...args]);
}

/** The pull requests that Renovate would open for `repository/` in this directory. */
export async function findPullRequests(home: string): Promise<PullRequest[]> {
  const { dist } = await tools();
  const output = `${home}/pull-requests.json`;
  await runNode(home, [`${import.meta.dirname}/pull_requests.ts`, dist, output]);
  return JSON.parse(await Deno.readTextFile(output));
}

async function runNode(home: string, args: readonly string[]): Promise<string> {
  return await outputOf([(await tools()).node, ...args], {
    cwd: `${home}/repository`,
    // Renovate would use the tokens and proxies of the environment.
    clearEnv: true,
    env: {
      PATH: String(Deno.env.get("PATH")),
      HOME: home,
      TMPDIR: home,
      LOG_FORMAT: "json",
      RENOVATE_CONFIG: JSON.stringify(settings),
      // RE2 is missing, because its install script would download a binary from GitHub.
      RENOVATE_X_IGNORE_RE2: "true",
    },
  });
}

async function tools(): Promise<{ node: string; dist: string }> {
  const directory = await cached(`renovate-${renovateVersion}-node-${nodeVersion}`, install);
  return { node: `${directory}/node/bin/node`, dist: `${directory}/node_modules/renovate/dist` };
}

async function install(directory: string): Promise<void> {
  const node = `${directory}/node`;
  const create = ["create", "--yes", "--quiet", "--channel=conda-forge", `--prefix=${node}`];
  await outputOf(["micromamba", ...create, `nodejs=${nodeVersion}`]);
  const options = [`--prefix=${directory}`, "--ignore-scripts", "--no-audit", "--no-fund"];
  await outputOf([`${node}/bin/npm`, "install", ...options, `renovate@${renovateVersion}`], {
    env: { PATH: `${node}/bin:${Deno.env.get("PATH")}` },
  });
}
