import type { Clock, Files } from "../ports.ts";
import type { DownloadDirectory } from "./download_directory.ts";
import type { Servers } from "../download/servers.ts";

/** What the code needs that finds the entries of a pack. */
export interface PackContext {
  readonly files: Files;
  readonly clock: Clock;
  readonly servers: Servers;
  readonly downloads: DownloadDirectory;
  /** Tells people something while they wait. */
  readonly say: (line: string) => void;
  /** Reports something that people should know before they carry the pack to the site. */
  readonly warn: (text: string) => void;
}

/** How many requests run at the same time. */
export const parallelRequests = 4;
