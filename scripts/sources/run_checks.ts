import { mapLimit } from "../../src/concurrency.ts";
import { checkImage, serversFor } from "./check_image.ts";
import { checkKey } from "./check_key.ts";
import { checkPackages } from "./check_packages.ts";
import { readVerified, reason, Server, SourceError } from "./server.ts";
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
      const prefix = error instanceof SourceError ? "" : `${url}: not checked: `;
      return [problem(prefix + reason(error))];
    }
  });
  // Checks for several architectures and systems share files.
  return [...new Map(findings.flat().map((one) => [one.message, one])).values()];
}

async function runCheck(check: SourceCheck, login: string | undefined): Promise<SourceFinding[]> {
  using server = new Server({ ca: check.mirror?.ca, login });
  switch (check.kind) {
    case "file":
      if (check.sha256 === undefined) return [problem(`${check.url}: its SHA-256 is not known`)];
      if (check.lookup) {
        await downloadPinned({ ...check, sha256: check.sha256 }, serversFor(check, login));
      } else await readVerified(server, check.url, check.sha256);
      return [];
    case "image":
      await checkImage(check, login);
      return [];
    case "key": {
      const message = await checkKey(check, server, Date.now());
      return message === undefined ? [] : [{ severity: "note", message }];
    }
    default:
      return (await checkPackages(check, server)).map(problem);
  }
}

function problem(message: string): SourceFinding {
  return { severity: "problem", message };
}
