import { Buffer } from "node:buffer";
import { linesIf } from "../../../text.ts";
import type { ClusterDefinition } from "../../../definition/cluster_definition.ts";
import { UsageError } from "../../../errors.ts";
import { safeDocument } from "../../../safe_text.ts";
import { needs } from "../../../workspace/needs.ts";
import type { CommandContext, Program } from "../../cli_context.ts";
import { clusterCommand, type ClusterFlags, parseTtl } from "../../options.ts";
import { example } from "../../output/help_configuration.ts";
import { printDocument, warn } from "../../output/terminal.ts";
import type { userDataDocument } from "./access_documents.ts";

/** Enough for a job that prints new user data every night, even if it fails once. */
const maxHours = 50;

/** `hakube user-data DEFINITION` */
export function addUserDataCommand(program: Program, context: CommandContext): void {
  clusterCommand(program, "user-data", needs.userData)
    .summary("print cloud-init user data for workers that join by themselves")
    .description(
      "Print cloud-init user data for the machines of an auto scaling group. A machine that boots with it " +
        "joins the cluster as a worker, without SSH.\n\n" +
        "The user data contains a credential. Until it expires, everybody who can read the user data can add " +
        "workers to the cluster.",
    )
    .option("--ttl <duration>", `how long machines can use it to join, at most ${maxHours}h`, "1h")
    .option(
      "--short",
      "print the shortest text, for Hetzner's limit of 32 KiB; AWS EC2 may refuse this form",
    )
    .addHelpText(
      "after",
      example(
        "hakube user-data >user-data",
        "hakube user-data --ttl 26h >user-data && gzip -9f user-data",
      ),
    )
    .action(async (path, _options, command) => {
      await runUserData(path, command.optsWithGlobals(), context);
    });
}

async function runUserData(
  path: string,
  options: ClusterFlags & { readonly ttl: string; readonly short?: true | undefined },
  context: CommandContext,
): Promise<void> {
  const { ports, terminal } = context;
  const ttlHours = parseTtl(options.ttl);
  if (ttlHours > maxHours) {
    throw new UsageError(`--ttl ${options.ttl} is too long for user data`, [
      `use at most ${maxHours}h, and print new user data before it expires`,
    ]);
  }
  const [
    { openAssets, warnWithoutRecord },
    { createUserData, isForEc2, userDataLimits },
    { readUserSecrets },
  ] = await Promise.all([
    import("../../session/open_files.ts"),
    import("../../../runs/user_data.ts"),
    import("../../../workspace/secrets/user_secrets.ts"),
  ]);
  const { spec, assets } = await openAssets(path, options, context);
  assertAutoscaling(spec.definition);
  warnWithoutRecord(path, { spec, assets }, options, terminal);
  const secrets = await readUserSecrets(
    spec.definition,
    path,
    context,
    ({ key, addon }) => addon === undefined && key !== "host.files",
  );
  const { text, expires, compressedSize } = await createUserData(
    spec,
    ttlHours,
    { ...secrets, assets, ports },
    options.short,
  );
  const warnings = linesIf([
    compressedSize > userDataLimits.ec2 && !options.short,
    `${kibibytes(compressedSize)} after gzip, but EC2 accepts only 16 KiB`,
  ], [
    Buffer.byteLength(text) > userDataLimits.hetzner && !isForEc2(spec.definition),
    `${kibibytes(Buffer.byteLength(text))}, but Hetzner accepts only 32 KiB${
      options.short ? "" : "; try --short"
    }`,
  ]);
  if (!options.quiet) { for (const size of warnings) warn(terminal, `this user data has ${size}`); }
  if (!options.json) return terminal.out(safeDocument(text));
  const document = { kind: "UserData", expires, compressedSize, userData: text } as const;
  printDocument<typeof userDataDocument>(terminal, document);
}

function assertAutoscaling({ autoscaling, clusterName }: ClusterDefinition): void {
  if (autoscaling !== undefined) return;
  throw new UsageError(
    `the definition of "${clusterName}" has no key autoscaling, which machines need to join by themselves`,
    [
      'add "autoscaling": { "namePrefix": "auto-" } to the definition',
      "then run: hakube apply DEFINITION",
    ],
  );
}

function kibibytes(bytes: number): string {
  return `${(bytes / 1024).toFixed(1)} KiB`;
}
