import { repositoryRoot } from "../../../../scripts/repository_files.ts";
import { outputOf } from "../../../support/run_program.ts";

/** The oldest Deno that CONTRIBUTING.md allows. Its cryptography aborts the process where newer versions throw. */
const oldestDeno = "2.6.8";

/** Without rotate_cas_test.ts: its assertions use `X509Certificate.verify()`, which this Deno lacks. */
const keyTests = [
  "src/adapters/ssh2/key_file_test.ts",
  "src/features/adopt/import_keys_test.ts",
  "src/assets/kubeconfig_test.ts",
  "src/assets/openssh_key_test.ts",
  "src/assets/pki",
  "src/assets/renew_leaves_test.ts",
  "src/assets/rotate_shared_keys_test.ts",
  "src/assets/trusted_cas_test.ts",
  "tests/slow/online/package/key_types_test.ts",
];

Deno.test(`the tests of keys and certificates pass with Deno ${oldestDeno}`, async () => {
  const deno = ["npx", "--yes", `deno@${oldestDeno}`];
  await outputOf([...deno, "test", "--quiet", "--no-check", "--frozen", "-P=tests", ...keyTests], {
    cwd: repositoryRoot,
  });
});
