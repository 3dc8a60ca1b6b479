import { Buffer } from "node:buffer";
import * as z from "zod";
import type { NodeDefinition } from "../../definition/cluster_definition.ts";
import { urlHost } from "../../definition/endpoint.ts";
import type { SshConnection } from "../../ports.ts";
import { RequestSession } from "../../runs/request_session.ts";
import { mirrorPort } from "../../spec/site/pack_server.ts";

/** The protocol between hakube and `lib/sessions/pack.sh`. */

/** Items that end with a comma. Others than those of the pattern are left out. */
function items<Item>(pattern: RegExp, parse: (words: string[]) => Item) {
  return z.string().transform((text) =>
    text.split(",").filter((one) => pattern.test(one)).map((one) => parse(one.split(" ")))
  );
}

const answers = {
  survey: z.object({
    /** The newest first. */
    packs: items(
      /^[0-9a-f]{64} [\d.]{1,20} [\dTZ:.-]{1,30} $/,
      ([sha256 = "", kubernetesVersion = "", created = ""]) => ({
        sha256,
        kubernetesVersion,
        created,
      }),
    ),
    isComplete: z.boolean(),
    status: z.string(),
  }).transform(({ status, ...others }) => ({ ...others, isServing: status === "401" })),
  parts: z.object({
    /** The size of each file, by its name. */
    parts: items(/^\S+ \d+$/, ([name = "", size]) => [name, Number(size)] as const)
      .transform((pairs) => new Map(pairs)),
    damaged: items(/^\w+$/, ([name = ""]) => name),
    /** In bytes. */
    free: z.number(),
  }),
  show: z.object({ content: z.base64().transform((text) => Buffer.from(text, "base64")) }),
  put: z.object({
    result: z.enum(["stored", "damaged", "failed"]),
    reason: z.string().max(200).optional(),
  }),
  offer: z.object({}),
  renew: z.object({}),
  take: z.object({
    result: z.enum(["stored", "damaged", "failed"]),
    /** Its exit code. */
    curl: z.int().optional(),
  }),
  publish: z.object({ isComplete: z.boolean() }),
};

export type PackSession = RequestSession<typeof answers>;

/** What a master says about its mirror. */
export type MirrorSurvey = z.infer<typeof answers.survey>;

/** The files in a master's store. */
export type StoredEntries = z.infer<typeof answers.parts>;

/**
 * @param text of the program `pack`
 * @param answerSeconds a slow disk needs minutes to read all entries
 * @throws ConnectionError `sudo`, `lost`
 */
export function openPackSession(
  connection: SshConnection,
  text: string,
  nodeName: string,
  answerSeconds = 900,
): Promise<PackSession> {
  const program = { name: "hakube-pack", text, args: [], greeting: '{"hakube":"pack",' };
  const limits = { answerSeconds, maxAnswerLength: 48 * 2 ** 20 };
  return RequestSession.open(connection, { program, answers, ...limits }, nodeName);
}

/** Asks a master about its mirror, and about the pack with this checksum. */
export function surveyMirror(
  session: PackSession,
  { privateIP }: NodeDefinition,
  sha256: string,
): Promise<MirrorSurvey> {
  return session.ask("survey", sha256, `${urlHost(privateIP)}:${mirrorPort}`);
}
