import { Buffer } from "node:buffer";
import { sealSecrets } from "../../../src/assets/sealed/seal_secrets.ts";
import { readOrDecrypt } from "../../../src/workspace/secrets/encrypted_file.ts";
import { offlinePorts, type ProgramFiles, runInProcess } from "../../support/fakes/cli_context.ts";
import { agePair } from "../../support/samples/team.ts";
import { definitionPath, installedSite } from "../../support/fakes/installed_site.ts";
import {
  byCall,
  byCommand,
  type Provocation,
  secretFile,
} from "../../support/in_process/provocation.ts";

const { identity, recipient } = await agePair();
const other = "age1090zxhmgct6vny3d433sltn77qq2e25ksph54dwatk5tlpu9epsqwhkf2g";
const sealed = "/site/assets/secrets.age";
const seen = "/site/assets/.local/secrets.json";
const render = ["render", definitionPath, "--quiet"];
const withIdentity = [...render, "--identity-file=/age.key"];

function site(change: (files: ProgramFiles) => unknown = () => {}) {
  return async (): Promise<{ files: ProgramFiles }> => {
    const files = await installedSite({ overrides: { recipients: [recipient] } });
    secretFile(files, "/age.key", identity);
    await change(files);
    return { files };
  };
}

const cloned = site(({ files }) => {
  for (const [path, { mode }] of files) if (mode === 0o600) files.delete(path);
});

function withRecipient(added: string) {
  return site((files) =>
    files.edit(definitionPath, files.text(definitionPath).replace(recipient, `$&","${added}`))
  );
}

function withHook(postinstall: string): ReturnType<typeof site> {
  return site(async (files) => {
    await files.makeDirectory("/site/.git", 0o755);
    files.edit("/site/.gitignore", "*.key\n");
    files.edit(`/site/${postinstall.slice(2)}`, "echo from-the-hook\n");
    const definition = JSON.parse(files.text(definitionPath));
    files.edit(definitionPath, JSON.stringify({ ...definition, hooks: { postinstall } }));
  });
}

async function replaceKey(files: ProgramFiles, letter: string): Promise<void> {
  files.edit("/site/assets/pki/kubernetes/encryption.key", `key2 ${btoa(letter.repeat(32))}\n`);
  await runInProcess(render, { files });
}

const older = site(async (files) => {
  const before = files.text(sealed);
  await replaceKey(files, "a");
  files.edit(sealed, before);
});

const diverged = site(async (files) => {
  const before = new Map(files.files);
  await replaceKey(files, "a");
  const theirs = files.text(sealed);
  for (const [path, file] of before) files.files.set(path, file);
  await replaceKey(files, "b");
  files.edit(sealed, theirs);
});

const damaged = site((files) => files.edit(sealed, "-----BEGIN AGE ENCRYPTED FILE-----\n"));

async function deleted(): Promise<{ files: ProgramFiles }> {
  const { files } = await cloned();
  files.files.delete(sealed);
  // This is an index of Git in version 2, with one entry.
  const index = `DIRC\0\0\0\x02\0\0\0\x01${"\0".repeat(61)}\x12assets/secrets.age${
    "\0".repeat(28)
  }`;
  await files.makeDirectory("/site/.git", 0o755);
  await files.writeAtomically("/site/.git/index", new Uint8Array(Buffer.from(index)), 0o644);
  return { files };
}

function asSecretFile(prepare: typeof damaged, identityFile?: string) {
  return async () =>
    await readOrDecrypt(sealed, "secretFile", 1024, {
      ports: await prepare(),
      identityFile: () => identityFile,
    });
}

/** Secrets in Git that hakube cannot use. */
export const teamErrors: readonly Provocation[] = [
  byCommand("render in a clone without an identity", render, cloned),
  byCommand("kubeconfig in a clone without an identity", ["kubeconfig", definitionPath], cloned),
  byCommand("a new recipient without a terminal", render, withRecipient(other)),
  byCommand("a recipient with a typing error", render, withRecipient(other.replace("zxh", "xzh"))),
  byCommand("deleted secrets that Git has", render, deleted),
  byCommand("damaged secrets", withIdentity, damaged),
  byCommand("a damaged copy of the last version", render, site((files) => files.edit(seen, "{"))),
  byCommand("secrets from an older commit", withIdentity, older),
  byCommand("two people have changed keys", withIdentity, diverged),
  byCommand("two people have changed the same key", [...withIdentity, "--merge-secrets"], diverged),
  byCommand("a hook that Git ignores", render, withHook("./hook.key")),
  byCommand("a diff with a hidden hook", ["diff", definitionPath], withHook("./.hook")),
  byCall(
    "git pull during a command",
    async () => await sealSecrets("/site/assets", undefined, offlinePorts((await damaged()).files)),
  ),
  byCall("an encrypted secret file without an identity", asSecretFile(site())),
  byCall("a damaged secret file", asSecretFile(damaged)),
  byCall("the encrypted assets as a secret file", asSecretFile(site(), "/age.key")),
];
