import { installPackages } from "./required_programs.ts";

Deno.test("two tests can install packages at the same time", async () => {
  await Promise.all([installPackages(["bash"]), installPackages(["bash"])]);
});
