import { HakubeError, InterruptedError, UsageError } from "../../errors.ts";
import type { Prompter } from "../../ports.ts";
import { safeLines } from "../../safe_text.ts";
import { readIdentities } from "../../workspace/secrets/identities.ts";
import type { CommandContext } from "../cli_context.ts";
import { withDefinition } from "../output/error_report.ts";
import { warn } from "../output/terminal.ts";
import { assertNoExample } from "./age_secrets.ts";

export interface RecipientFlags {
  readonly approveRecipient?: readonly string[] | undefined;
  readonly removeRecipients?: true | undefined;
  readonly yes?: true | undefined;
}

const afterRemoval = [
  "Git keeps the old versions, so a removed recipient still has today's keys. Replace them:",
  "  hakube rotate ssh-keys DEFINITION",
  "  hakube rotate ca DEFINITION                   # then again with --finish",
  "  hakube rotate service-account-key DEFINITION  # then again with --finish",
  "  hakube rotate encryption-key DEFINITION",
  "Also replace what is in each encrypted secretFile and credentialsFile.",
];

/**
 * Prints the part of a plan that says who gets or loses the keys. No option hides it.
 * @param recipients of the definition
 * @param definition from `clusterArguments`
 * @throws UsageError if one of them has a typing error, or is an example
 */
export async function showRecipients(
  recipients: readonly string[],
  definition: string,
  context: CommandContext,
): Promise<void> {
  const { secrets, terminal } = context;
  const added = recipients.filter((one) => !secrets.recipients.includes(one));
  const removed = secrets.recipients.filter((one) => !recipients.includes(one));
  if (!secrets.isStrict || added.length + removed.length === 0) return;
  assertNoExample(added);
  const { isRecipient } = await import("../../assets/archive/age_file.ts");
  const invalid = added.find((one) => !isRecipient(one));
  if (invalid !== undefined) {
    throw new UsageError(`the recipient ${invalid} in the definition is not a valid age key`, [
      "copy the public key again; to print it: age-keygen -y FILE",
    ]);
  }
  terminal.err(safeLines([
    `The recipients of ${secrets.file} change. Each of them has full control of the cluster:`,
    ...added.map((one) => `  + ${one}`),
    ...removed.map((one) => `  - ${one}`),
    ...recipients.length > 0
      ? []
      : ["None is left, so hakube deletes the file. Back up the assets yourself."],
    ...removed.length > 0 ? withDefinition(afterRemoval, definition) : [],
  ]));
  const own = await ownPublicKeys(context);
  if (recipients.length > 0 && own.length > 0 && !own.some((one) => recipients.includes(one))) {
    warn(terminal, `your own identity will not decrypt ${secrets.file}`);
    terminal.err(safeLines([`  hint: to keep your access, add ${own[0]} to "recipients"`]));
  }
}

/** Encrypting needs no identity, so one that cannot be read is no reason to stop. */
async function ownPublicKeys({ identityFile, ports }: CommandContext): Promise<string[]> {
  const path = identityFile?.();
  if (path === undefined) return [];
  const { recipientsOf } = await import("../../assets/archive/age_file.ts");
  try {
    return await recipientsOf(await readIdentities(ports.files, path));
  } catch (error) {
    if (error instanceof HakubeError) return [];
    throw error;
  }
}

/**
 * Gets the user's consent to the new recipients from {@link showRecipients}, and lets the command seal for them. `--yes`
 * is not enough: a job that runs after each merge would give the keys to anyone who can edit the definition.
 * @param isConfirmed whether the user has just answered a question about this plan
 * @throws UsageError if hakube cannot ask; InterruptedError when the answer is no
 */
export async function approveRecipients(
  recipients: readonly string[],
  { approveRecipient = [], removeRecipients, yes }: RecipientFlags,
  isConfirmed: boolean,
  { secrets, ports: { prompter } }: CommandContext,
): Promise<void> {
  if (!secrets.isStrict) return;
  if (
    recipients.length === 0 && secrets.recipients.length > 0 && !isConfirmed && !removeRecipients
  ) {
    await confirmDeletion(secrets.file, yes ? undefined : prompter);
  }
  const approved = [...secrets.recipients, ...approveRecipient];
  const added = isConfirmed ? [] : recipients.filter((one) => !approved.includes(one));
  if (added.length > 0 && (yes || !prompter.interactive)) {
    throw new UsageError(
      "not confirmed: the definition gives the keys of the cluster to a new recipient",
      [
        `if you know whose key it is, add ${
          added.map((one) => `--approve-recipient ${one}`).join(" ")
        }`,
      ],
    );
  }
  if (
    added.length > 0 &&
    !await prompter.confirm("Give the keys of the cluster to the new recipients?")
  ) {
    throw new InterruptedError("nothing was changed");
  }
  await secrets.sealFor(recipients);
}

/** A bad merge can drop `recipients`. A job would then have the only copy of each new key, and delete it at its end. */
async function confirmDeletion(file: string, prompter: Prompter | undefined): Promise<void> {
  if (!prompter?.interactive) {
    throw new UsageError(
      `not confirmed: the definition has no recipients, so hakube would delete ${file}`,
      [
        'if a merge has lost the key "recipients", put it back',
        "to keep the keys only on this computer: hakube render DEFINITION --remove-recipients",
      ],
    );
  }
  if (!await prompter.confirm("Keep the keys only on this computer?")) {
    throw new InterruptedError("nothing was changed");
  }
}
