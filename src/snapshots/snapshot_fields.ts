import * as z from "zod";

/** From the record next to a snapshot. */
export const originFields = {
  node: z.string().describe("Master that the snapshot was taken from."),
  takenAt: z.iso.datetime().describe("When the snapshot was taken."),
  revision: z.string().describe("etcd revision, a 64-bit number."),
  keys: z.int().describe("Number of keys in the snapshot."),
};

export const fileFields = {
  size: z.int().describe("Size of the file in bytes."),
  sha256: z.string().describe("SHA-256 of the file, in hex."),
};

export const differencesSchema = z.object({
  missingKeys: z.array(z.string()).describe("Encryption keys that the assets lack."),
  oldKeys: z.array(z.string()).describe("Encryption keys that come from `encryption.key.old`."),
  outdatedSecrets: z.int().describe("Number of Secrets that do not use the current key."),
  outdatedTokens: z.int().describe("Number of tokens in Secrets that an old key has signed."),
  otherCA: z.boolean().describe("True if the snapshot has a CA that the cluster does not have."),
  joinTokens: z.boolean().describe("True if join tokens have permissions in the snapshot."),
  settings: z.array(z.string()).describe("Names of the settings that differ from the definition."),
  otherKubernetes: z.object({
    version: z.string().describe("Kubernetes version in the snapshot."),
    isLaterRelease: z.boolean().describe(
      "True if its minor release is later than that of the definition.",
    ),
  }).optional().describe(
    "Absent if the snapshot has the Kubernetes version of the definition, or names none.",
  ),
});
