import { Buffer } from "node:buffer";
import type { EncryptionKey } from "../spec/secret_documents.ts";
import type { SnapshotContents } from "./snapshot_contents.ts";
import type { TrialAnswer } from "./snapshot_session.ts";
import { examineSecret } from "./stored_secret.ts";

const prefix = "/registry/secrets/";

/** Picks the Secret that a temporary etcd has to return: an encrypted one, if hakube can read any. */
export function trialSecret({ secrets }: SnapshotContents): string | undefined {
  const readable = [...secrets].filter(([, { isReadable }]) => isReadable);
  const [key] = readable.find(([, { keyName }]) => keyName !== "") ?? readable[0] ?? [];
  return key;
}

export interface TrialResult {
  readonly problems: readonly string[];
  /** The Secret that was read from the temporary etcd, as `NAMESPACE/NAME`, and its key. */
  readonly secret: { readonly name: string; readonly keyName: string | undefined } | undefined;
}

/** Compares what a temporary etcd has returned with what hakube has read in the file. */
export function checkTrial(
  answer: TrialAnswer,
  contents: SnapshotContents,
  keys: readonly EncryptionKey[],
): TrialResult {
  const expected = contents.objects.size;
  const problems = answer.objects === expected
    ? []
    : [`the file has ${expected} objects, but etcd has restored ${answer.objects}`];
  const key = trialSecret(contents);
  if (key === undefined) return { problems, secret: undefined };
  const name = key.slice(prefix.length);
  const { isReadable, keyName } = examineSecret(Buffer.from(answer.value, "base64"), keys);
  if (isReadable && answer.value !== "" && keyName === contents.secrets.get(key)?.keyName) {
    return { problems, secret: { name, keyName: keyName || undefined } };
  }
  return { problems: [...problems, `etcd has not restored the Secret ${name}`], secret: undefined };
}
