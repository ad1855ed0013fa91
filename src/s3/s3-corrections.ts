/** Reads from a refusal by S3 what the client must change for the same request to succeed. */
import type { BufferedResponse } from '../http/http-request.ts';

/** What a client assumes about the bucket and its server when it signs a request. */
export type Assumptions = {
  readonly region: string;
  /** How far the server's clock is ahead of this machine's. */
  readonly clockOffsetMs: number;
  /** Whether uploads have a `Content-MD5` header, which a bucket with Object Lock demands. */
  readonly sendsDigest: boolean;
};

/** The difference from which the AWS SDK for Java corrects its clock. S3 tolerates 15 minutes. */
const SKEW_MS_MIN = 240_000;
/** A region becomes part of a host name, so it must be a single label. */
const REGION = /^[a-z0-9]+(?:-[a-z0-9]+)*$/;

/**
 * Returns the assumption that the response proves wrong, with its right value, or null if there is none. The region and
 * the time come from headers, because the response to HEAD has no body. `Location` is never followed: it could send
 * signed requests and their data to any host.
 */
export function correctionFor(
  response: BufferedResponse,
  assumed: Assumptions,
  nowMs: number,
): Partial<Assumptions> | null {
  const { status, headers, body } = response;
  if (status < 300 || status > 403) return null;
  const region = bucketRegionOf(response);
  if (region !== null && region !== assumed.region) return { region };
  if (status === 400 && !assumed.sendsDigest && /content-?md5/i.test(body.toString()))
    return { sendsDigest: true };
  const clockOffsetMs = Date.parse(headers.date ?? '') - nowMs;
  const isSkewed = Math.abs(clockOffsetMs - assumed.clockOffsetMs) >= SKEW_MS_MIN;
  return status >= 400 && isSkewed ? { clockOffsetMs } : null;
}

export function bucketRegionOf({ headers }: BufferedResponse): string | null {
  const region = headers['x-amz-bucket-region'];
  return typeof region === 'string' && REGION.test(region) ? region : null;
}
