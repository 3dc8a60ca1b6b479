import { mapLimit } from "../../src/concurrency.ts";
import { sha256 } from "../../src/assets/digest.ts";
import { checksumError } from "../../src/download/download_error.ts";
import type { Servers, Source } from "../../src/download/servers.ts";
import { HakubeError } from "../../src/errors.ts";
import { checkImage, serversFor } from "./check_image.ts";
import { checkKey } from "./check_key.ts";
import { checkPackages } from "./check_packages.ts";
import { reason, SourceError } from "./source_error.ts";
import type { SourceCheck } from "./source_checks.ts";
import { downloadPinned } from "../../src/download/addon_file.ts";

/** What is wrong with a source. A note does not keep a cluster from being installed. */
export interface SourceFinding {
  readonly severity: "problem" | "note";
  readonly message: string;
}

/** Runs checks in parallel. @param logins `user:password` for each `credentialsFile` of the mirrors */
export async function runChecks(
  checks: readonly SourceCheck[],
  logins: ReadonlyMap<string, string>,
): Promise<SourceFinding[]> {
  const findings = await mapLimit(checks, 8, async (check) => {
    const { url, mirror } = check;
    try {
      return await runCheck(check, logins.get(mirror?.credentialsFile ?? ""));
    } catch (error) {
      if (error instanceof HakubeError) {
        return [problem([error.message, ...error.hints].join("; "))];
      }
      const prefix = error instanceof SourceError ? "" : `${url}: not checked: `;
      return [problem(prefix + reason(error))];
    }
  });
  // Checks for several architectures and systems share files.
  return [...new Map(findings.flat().map((one) => [one.message, one])).values()];
}

async function runCheck(check: SourceCheck, login: string | undefined): Promise<SourceFinding[]> {
  const servers = serversFor(check, login);
  switch (check.kind) {
    case "file":
      if (check.sha256 === undefined) return [problem(`${check.url}: its SHA-256 is not known`)];
      if (check.lookup) {
        await downloadPinned({ ...check, sha256: check.sha256 }, servers);
      } else await assertChecksum(check, check.sha256, servers);
      return [];
    case "image":
      await checkImage(check, login);
      return [];
    case "key": {
      const message = await checkKey(check, servers, Date.now());
      return message === undefined ? [] : [{ severity: "note", message }];
    }
    default:
      await checkPackages(check, servers);
      return [];
  }
}

/** The archives of etcd and Helm have some tens of megabytes. */
const maxFileBytes = 2 ** 30;

async function assertChecksum(source: Source, expected: string, servers: Servers): Promise<void> {
  const found = sha256((await servers.read(source, {}, maxFileBytes)).content);
  if (found !== expected) throw checksumError(source.url, found, expected);
}

function problem(message: string): SourceFinding {
  return { severity: "problem", message };
}
