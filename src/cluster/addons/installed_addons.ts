import { Buffer } from "node:buffer";
import { z } from "zod";
import type { NodeDefinition } from "../../definition/cluster_definition.ts";
import { apiServerAddress } from "../../definition/endpoint.ts";
import type { SshConnection } from "../../ports.ts";
import { RequestSession } from "../../runs/request_session.ts";

/** An add-on as its record in the cluster describes it. See `lib/shared/addon_objects.sh`. */
export interface InstalledAddon {
  readonly name: string;
  readonly once: boolean;
  /** undefined: its last change did not finish. */
  readonly digest: string | undefined;
  /** SHA-256 of its secret file; undefined if it had none. */
  readonly secretDigest: string | undefined;
  /** Whether someone else has upgraded, rolled back or uninstalled its Helm release. */
  readonly hasOtherRelease: boolean;
  readonly objects: readonly AddonObject[];
}

export interface AddonObject {
  /** The same in each version of its API. */
  readonly id: string;
  readonly kind: string;
  /** `Deployment web/shop` */
  readonly title: string;
  readonly state: "ready" | "waiting" | "missing";
  /** Why hakube never deletes it; undefined if it may. */
  readonly stays: "can hold data" | "was there before" | undefined;
}

const text = z.base64().transform((encoded) => Buffer.from(encoded, "base64").toString("utf8"));

/** The answer of `lib/sessions/addons.sh`. */
export const addonsAnswer = z.object({ records: text, objects: text }).nullable();

/**
 * Asks a master for the add-ons, oldest first.
 * @param program text of `lib/sessions/addons.sh`
 * @returns undefined if its API server does not answer
 * @throws ConnectionError
 */
export async function readInstalledAddons(
  connection: SshConnection,
  master: NodeDefinition,
  program: string,
): Promise<InstalledAddon[] | undefined> {
  await using session = await RequestSession.open(connection, {
    program: {
      name: "hakube-addons",
      text: program,
      args: [apiServerAddress(master)],
      greeting: '{"hakube":"addons","protocol":1}',
    },
    answers: { addons: addonsAnswer },
    answerSeconds: 60,
    maxAnswerLength: 16 * 2 ** 20,
  }, master.nodeName);
  const answer = await session.ask("addons");
  return answer === null ? undefined : parseInstalledAddons(answer);
}

/** Joins the records with the state of their objects. */
export function parseInstalledAddons(
  answer: NonNullable<z.infer<typeof addonsAnswer>>,
): InstalledAddon[] {
  const existing = new Map(
    wordsOf(answer.objects).map(([state, policy, ...object]) => [idOf(object), { state, policy }]),
  );
  const records = wordsOf(answer.records);
  const found = new Set(
    records.filter(([, key]) => key === "found").map((line) => idOf(line.slice(2))),
  );
  return [...Map.groupBy(records, ([name = ""]) => name)].map(([name, lines]) => {
    const under = (wanted: string) =>
      lines.filter(([, key]) => key === wanted).map((line) => line.slice(2));
    const [, namespace = "", once, digest, secretDigest, revision] = (under("settings")[0] ?? [])
      .map((word) => word === "-" ? undefined : word);
    const release = idOf(["v1", "Secret", namespace, `sh.helm.release.v1.${name}.v${revision}`]);
    const objects = under("objects").map((words): AddonObject => {
      const [id, [, kind = "", place, ...rest]] = [idOf(words), words];
      const { state, policy } = existing.get(id) ?? {};
      return {
        id,
        kind,
        title: `${kind} ${place === "-" ? "" : `${place}/`}${rest.join(" ")}`,
        state: state === undefined ? "missing" : state === "waiting" ? state : "ready",
        stays: found.has(id) ? "was there before" : policy === "keep" ? "can hold data" : undefined,
      };
    });
    const hasOtherRelease = revision !== undefined && existing.get(release)?.state !== "ready";
    return { name, once: once === "yes", digest, secretDigest, hasOtherRelease, objects };
  });
}

function wordsOf(lines: string): string[][] {
  return lines.split("\n").filter((line) => line !== "").map((line) => line.split(" "));
}

function idOf([apiVersion = "", ...rest]: readonly string[]): string {
  return [apiVersion.replace(/[^/]+$/, ""), ...rest].join(" ");
}
