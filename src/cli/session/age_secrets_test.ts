import { deepEqual, rejects } from "node:assert/strict";
import { MemoryFiles } from "../../../tests/support/fakes/memory_files.ts";
import { typingPrompter } from "../../../tests/support/fakes/typing_prompter.ts";
import { readEncryption } from "./age_secrets.ts";

Deno.test("readEncryption() says why it asks for the passphrase again", async () => {
  const files = new MemoryFiles();
  const passphrase = "correct horse battery staple";
  const prompter = typingPrompter(["abc", passphrase, "another one", passphrase, passphrase]);
  deepEqual(await readEncryption({}, { files, prompter }), { kind: "passphrase", passphrase });
  deepEqual(prompter.questions, [
    "New passphrase (several random words):",
    "Too short. New passphrase (at least 12 characters):",
    "Repeat the passphrase:",
    "The passphrases were different. New passphrase:",
    "Repeat the passphrase:",
  ]);
  const lazy = typingPrompter(["", "abc", "abc"]);
  await rejects(readEncryption({}, { files, prompter: lazy }), /no passphrase was set/);
});
