import { sha256 } from "../../../../src/assets/digest.ts";
import { helm, helm3 } from "../../../../src/catalog/helm.ts";
import { gateway, inNetwork, labProgram } from "../../cluster/lab.ts";
import { until } from "../../../support/until.ts";
import { condaHelm } from "../../../support/kubernetes/conda_helm.ts";

/** Serves the files of a directory in the lab's network, and Helm under the name of its release. */
export class AddonFiles implements AsyncDisposable {
  readonly url = `http://${gateway}:8100`;

  private constructor(readonly directory: string, readonly server: Deno.ChildProcess) {}

  static async serve(directory: string): Promise<AddonFiles> {
    await Deno.mkdir(directory, { recursive: true });
    const args = ["net", "python3", "-m", "http.server", "-b", gateway, "-d", directory, "8100"];
    const server = new Deno.Command(labProgram, { args, stdout: "null", stderr: "null" }).spawn();
    const files = new AddonFiles(directory, server);
    await until(30, "the server for add-ons", async () => {
      const { code, stderr } = await inNetwork(["curl", "--fail", "--noproxy", "*", files.url]);
      return code === 0 ? undefined : stderr;
    });
    return files;
  }

  /** A file of the directory, as a source or a mirror. */
  async pinned(name: string): Promise<{ url: string; sha256: string }> {
    const bytes = await Deno.readFile(`${this.directory}/${name}`);
    return { url: `${this.url}/${name}`, sha256: sha256(bytes) };
  }

  /** The value of `mirrors.helmReleases`. A definition with a mirror gets Helm 3, unless it asks for 4. */
  async helmReleases(major: 3 | 4 = 3): Promise<object> {
    const tools = await condaHelm(major);
    const name = `helm-v${(major === 3 ? helm3 : helm).version}-linux-amd64.tar.gz`;
    await Deno.copyFile(`${tools}/helm.tar.gz`, `${this.directory}/${name}`);
    return { url: this.url, sha256: { amd64: (await this.pinned(name)).sha256 } };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.server.kill();
    await this.server.status;
  }
}
