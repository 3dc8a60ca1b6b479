import { Buffer } from "node:buffer";
import { SecretMask } from "../../runs/secret_mask.ts";
import { cleanLine } from "../../safe_text.ts";
import { withoutContainers } from "./container_entries.ts";
import { hideShapes } from "./secret_shapes.ts";

/** A shorter one would match ordinary text too often. */
const minPasswordLength = 6;

/**
 * Hides the secrets that this computer knows, and all that has the shape of one. A node also has secrets that are not
 * here: keys that were issued for one run, tokens of pods, and everything in assets that are old or still encrypted.
 */
export class ArchiveMask {
  readonly #known: SecretMask;

  /**
   * @param files the content of secret files
   * @param passwords single values
   */
  constructor(files: readonly string[], passwords: readonly string[]) {
    const forms = passwords.filter((password) => password.length >= minPasswordLength)
      .flatMap((password) => [
        password,
        encodeURIComponent(password.toWellFormed()),
        Buffer.from(password).toString("hex"),
      ]);
    this.#known = new SecretMask(files, forms);
  }

  /** Also removes control characters, which could split a secret, or give orders to the reader's terminal. */
  hide(text: string): string {
    const clean = text.split("\n").map(cleanLine).join("\n");
    return hideShapes(this.#known.hide(withoutContainers(clean)));
  }
}
