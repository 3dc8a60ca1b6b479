import { cached } from "../tool_cache.ts";
import { outputOf } from "../run_program.ts";

/** conda-forge does not have the versions that hakube pins, and compiling them takes minutes. These are the nearest. */
const versions = { 3: "3.19.0", 4: "4.2.0" };

/** @returns a directory with `conda/bin/helm`, and with `helm.tar.gz` in the form of a release */
export function condaHelm(major: 3 | 4): Promise<string> {
  return cached(`kubernetes-helm-${versions[major]}`, async (directory) => {
    const create = [
      "create",
      "--yes",
      "--quiet",
      "--channel=conda-forge",
      `--prefix=${directory}/conda`,
    ];
    await outputOf(["micromamba", ...create, `kubernetes-helm=${versions[major]}`]);
    await outputOf(["tar", "-czf", "helm.tar.gz", "-C", "conda", "bin/helm"], { cwd: directory });
  });
}
