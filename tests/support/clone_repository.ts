import { dirname, join } from "node:path";
import { repositoryFiles, repositoryRoot } from "../../scripts/repository_files.ts";
import { outputOf } from "./run_program.ts";

/** Creates a Git repository with the files of this one. Unlike `git clone`, it includes uncommitted changes. */
export async function cloneRepository(clone: string): Promise<void> {
  for (const { path } of await repositoryFiles()) {
    await Deno.mkdir(dirname(join(clone, path)), { recursive: true });
    await Deno.copyFile(join(repositoryRoot, path), join(clone, path));
  }
  const env = { GIT_CONFIG_GLOBAL: "/dev/null" };
  const git = ["git", "-C", clone, "-c", "user.name=test", "-c", "user.email=test@example.invalid"];
  await outputOf([...git, "init", "--quiet"], { env });
  await outputOf([...git, "add", "--all", "--force"], { env });
  await outputOf([...git, "commit", "--quiet", "--message=test"], { env });
}
