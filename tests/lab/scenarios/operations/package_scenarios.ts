import { Administrator } from "../../cluster/administrator.ts";
import { installPackage } from "../../../support/install_package.ts";
import { assertHealthy, measureSeconds } from "./running_cluster.ts";
import type { Scenario } from "./scenario.ts";

const names = ["m0", "w0"];

/** Tests the command that npm installs. */
export const packageScenarios: readonly Scenario[] = (["git", "pack"] as const).map((source) => ({
  id: `npm-${source}`,
  title: `Install a cluster with hakube from ${source === "git" ? "a Git URL" : "a packed file"}`,
  what:
    "`npm install --global` installs hakube, and the clone is deleted. That command installs a master and a " +
    "worker, in a network without access to npm's registry",
  run: async (addMetric) => {
    await using admin = await Administrator.withFreshMachines(names);
    const command = await installPackage(source, `${admin.directory}/npm`);
    const hakube = admin.withProgram([command]);
    await hakube.succeed("render");
    const install = () => hakube.succeed("install", "--accept-new-host-keys");
    addMetric("installed", await measureSeconds(install));
    await hakube.succeed("kubeconfig", "--output", "kubeconfig");
    await assertHealthy(admin, ["m0"], names.length);
  },
}));
