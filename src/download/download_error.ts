import { quote } from "../text.ts";
import { HakubeError, PreconditionError } from "../errors.ts";
import { type RateLimit, retryAdvice } from "./rate_limit.ts";

/** Why a request failed. */
export interface DownloadFailure {
  readonly reason: string;
  /** undefined if the server gave no complete answer. */
  readonly status?: number | undefined;
  /** Whether another attempt can help. */
  readonly isTemporary: boolean;
  /** Only with the status 429. */
  readonly limit?: RateLimit | undefined;
  /** undefined if the request had no login. */
  readonly login?: UsedLogin | undefined;
}

/** The login of a request that failed. */
export interface UsedLogin {
  /** As in the definition. */
  readonly file: string;
  /** Whether the server refused the password itself. A registry may also give a token that opens nothing. */
  readonly isRefused: boolean;
  /** Whether hakube kept it back, because it would have crossed the network without TLS. */
  readonly isWithheld?: boolean;
}

/** A server cannot be reached, or does not give a file. */
export class DownloadError extends HakubeError {
  readonly kind = "connection";

  constructor(message: string, hints: readonly string[], readonly request: DownloadFailure) {
    super(message, hints);
  }

  /** Whether the server says that it has no such file. S3 says this with 403. */
  get isMissing(): boolean {
    const { status = 0, login } = this.request;
    return [403, 404, 410].includes(status) && !login?.isRefused;
  }
}

/** Makes the error for a request. @param url as in the definition, not after a redirect */
export function downloadError(url: string, failure: DownloadFailure): DownloadError {
  const message = `cannot download ${url.replace(/\?.*/, "")}: ${failure.reason}`;
  return new DownloadError(message, [hint(failure)], failure);
}

/** Says what to do about a login that opens nothing. */
export function loginAdvice({ file, isRefused, isWithheld }: UsedLogin): string {
  if (isWithheld) return "configure the registry to name an https URL for its tokens";
  const advice = `check the user and the password or token in ${quote(file)}`;
  return isRefused ? advice : `${advice}, that the image exists, and that this user may pull it`;
}

function hint({ status, reason, limit, login }: DownloadFailure): string {
  if (reason.includes("CaUsedAsEndEntity")) {
    return "the server's self-signed certificate is marked as a CA, which hakube's TLS library refuses; " +
      "make it again with these options of openssl req: -addext basicConstraints=critical,CA:FALSE -addext subjectAltName=DNS:HOST";
  }
  if (status === undefined) {
    return /certificate/i.test(reason)
      ? `if the server or your proxy has its own CA, add it to trustedCAs in the definition; ${computerCAHint}`
      : "check the network of this computer, and its proxy in HTTPS_PROXY and HTTP_PROXY";
  }
  if (login !== undefined && (login.isRefused || status === 401)) return loginAdvice(login);
  if (status === 401) return "if the mirror needs a login, check its credentialsFile";
  if (limit !== undefined) return retryAdvice(limit);
  if (status >= 500) return "try again later";
  return "check the versions and the mirrors in the definition";
}

/** Waits for a download. @returns undefined if the server has no such file */
export async function ifPresent<Result>(download: Promise<Result>): Promise<Result | undefined> {
  try {
    return await download;
  } catch (error) {
    if (error instanceof DownloadError && error.isMissing) return undefined;
    throw error;
  }
}

/** The error for an answer that is not what a repository or a registry has at this URL. */
export function unusableError(url: string, problem: string): PreconditionError {
  return new PreconditionError(`cannot use ${url}: ${problem}`, [
    "check the URL of the mirror, and that no proxy answers in its place",
  ]);
}

/** The error for a download that is not the expected one. */
export function checksumError(url: string, found: string, expected: string): PreconditionError {
  return new PreconditionError(`${url} has the checksum ${found}, not ${expected}`, [
    "if the server is being updated, try again later; otherwise, find out what has changed the file",
  ]);
}

/** The definition is shared, and nodes trust its CAs. The CA of one person's proxy does not belong there. */
export const computerCAHint =
  "if only this computer needs the CA, set SSL_CERT_FILE to a readable PEM file with it";
