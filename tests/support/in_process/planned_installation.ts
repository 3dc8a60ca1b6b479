import {
  Installation,
  type InstallationOptions,
} from "../../../src/operations/install/installation.ts";
import { ScriptRuns, type ScriptRunsOptions } from "../../../src/runs/script_runs.ts";

/** Connects to nodes and plans their installation, as `hakube install` does. Disposing it closes the connections. */
export class PlannedInstallation implements AsyncDisposable {
  private constructor(readonly installation: Installation, readonly runs: ScriptRuns) {}

  static async open(
    options:
      & ScriptRunsOptions
      & Omit<InstallationOptions, "runs" | "allowPartial">,
  ): Promise<PlannedInstallation> {
    const runs = await ScriptRuns.open(options);
    try {
      const installation = await Installation.plan({ ...options, runs, allowPartial: false });
      return new PlannedInstallation(installation, runs);
    } catch (error) {
      await runs[Symbol.asyncDispose]();
      throw error;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.runs[Symbol.asyncDispose]();
  }
}
