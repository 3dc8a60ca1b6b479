import type { Git, GitResult } from "../ports.ts";

/** Only a fetch can take this long. */
const timeoutSeconds = 300;

/** Git must not ask for a password, take a lock that it does not need, or answer in another language. */
const env = { GIT_TERMINAL_PROMPT: "0", GIT_OPTIONAL_LOCKS: "0", LC_ALL: "C" };

/** The `git` program of the admin machine. It runs without a terminal, so its `ssh` cannot ask either. */
export const installedGit: Git = {
  async run(directory: string, args: readonly string[], input = ""): Promise<GitResult> {
    const timeout = new AbortController();
    const timer = setTimeout(() => timeout.abort(), timeoutSeconds * 1000);
    try {
      const process = new Deno.Command("git", {
        ...{ args: [...args], cwd: directory, env, detached: true, signal: timeout.signal },
        ...{ stdin: "piped", stdout: "piped", stderr: "piped" },
      }).spawn();
      // If Git exits without reading, its own error says more than a broken pipe.
      const sent = new Blob([input]).stream().pipeTo(process.stdin).catch(() => {});
      const [{ success, stdout, stderr }] = await Promise.all([process.output(), sent]);
      if (success) return { output: stdout };
      const [reason] = new TextDecoder().decode(stderr).trim().split("\n");
      return { failure: timeout.signal.aborted ? "git took too long" : reason || "git has failed" };
    } catch (error) {
      if (error instanceof Deno.errors.NotFound) return { failure: "git is not installed" };
      if (error instanceof Deno.errors.PermissionDenied) return { failure: "git may not be run" };
      throw error;
    } finally {
      clearTimeout(timer);
    }
  },
};
