/** The directory in the assets with what only this computer knows. */
export const localDirectory = ".local";

/** Its files, relative to the assets. */
export const localPaths = {
  /** The version of `secrets.age` that this computer has last read or written, with all keys. */
  secrets: `${localDirectory}/secrets.json`,
  /** The files outside the definition's directory that the user has allowed. */
  approvals: `${localDirectory}/approved.json`,
  /** The changes of the cluster that this copy knows. */
  changes: `${localDirectory}/changes.json`,
} as const;
