import type { MountInput } from "./keys/host_keys.ts";

/** A file that `host` puts on a machine. */
export interface HostFile {
  readonly path: string;
  /** The user's file, as written in the definition. */
  readonly reference: string;
  /** Is empty, or ends with a line feed. */
  readonly text: string;
  readonly mode: `0${number}`;
  readonly restart: string | undefined;
  /** The entry of `host.mounts`, if this is its unit. */
  readonly mount?: MountInput;
}

/** A `secretFile` of `host`. Only the commands that send or compare it read its content. */
export type HostSecret = Omit<HostFile, "text" | "mount">;
