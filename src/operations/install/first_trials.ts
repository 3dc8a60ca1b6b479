import type { NodeDefinition } from "../../definition/cluster_definition.ts";
import { allHostFiles } from "../../definition/host_settings.ts";

/**
 * Lets one new machine prove that hakube can still log in with a file of `host`, before other new machines get that file.
 * They wait only for that step, because the masters need each other to finish.
 */
export class FirstTrials {
  readonly #results = new Map<string, PromiseWithResolvers<boolean>>();
  readonly #awaited = new Map<string, Promise<boolean>[]>();

  /** @param nodes those that have not joined, with the masters first */
  constructor(nodes: readonly NodeDefinition[]) {
    const trials = new Map<string, Promise<boolean>>();
    for (const { nodeName, host } of nodes) {
      const files = allHostFiles(host).filter(({ path }) =>
        !/\.mount$|^\/etc\/containerd\//.test(path)
      )
        .map(({ path, reference }) => `${path} ${reference}`);
      const result = Promise.withResolvers<boolean>();
      this.#results.set(nodeName, result);
      this.#awaited.set(nodeName, files.flatMap((file) => trials.get(file) ?? []));
      for (const file of files) trials.set(file, trials.get(file) ?? result.promise);
    }
  }

  /** Waits for the nodes that try the files of this one. @returns whether all have passed */
  async mayStart(nodeName: string): Promise<boolean> {
    return (await Promise.all(this.#awaited.get(nodeName) ?? [])).every(Boolean);
  }

  /** Only the first report about a node counts. */
  report(nodeName: string, hasPassed: boolean): void {
    this.#results.get(nodeName)?.resolve(hasPassed);
  }
}
