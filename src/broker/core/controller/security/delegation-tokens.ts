/**
 * Delegation tokens (KIP-48) on the active controller (DelegationTokenControlManager). A request identifies a token by
 * its HMAC, which is not stored in the image but derived from the token id.
 *
 * Soft state: the index `tokenIdBySecret` is built lazily, on the first request to renew or expire a token.
 */
import { randomUuid } from '../../../../base/uuid.ts';
import { splitPrincipal } from '../../../../protocol/acl.ts';
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import type { CreateDelegationTokenResponse } from '../../../../protocol/generated/create-delegation-token.ts';
import type { ExpireDelegationTokenResponse } from '../../../../protocol/generated/expire-delegation-token.ts';
import type { RenewDelegationTokenResponse } from '../../../../protocol/generated/renew-delegation-token.ts';
import { readTokenKey, tokenHmac } from '../../metadata/delegation-token.ts';
import { MetadataVersion } from '../../metadata/features.ts';
import { type DelegationTokenImage, metadataVersionOf } from '../../metadata/image.ts';
import type { MetadataRecord } from '../../metadata/metadata-record.ts';
import type { RequestOf } from '../controller-command.ts';
import type { ControllerContext } from '../controller-context.ts';
import { recordsError } from '../record-limits.ts';

/**
 * The maximum number of expired tokens that one run of the periodic task removes (Kafka's MAX_RECORDS_PER_EXPIRATION).
 */
const EXPIRATIONS_MAX = 1000;

export function decideCreateDelegationToken(
  context: ControllerContext,
  { request, requester }: RequestOf<'createDelegationToken'>,
  records: MetadataRecord[],
): CreateDelegationTokenResponse {
  const { config, image, soft, wallMs } = context;
  const owner = ownerOf(request, requester);
  const refused = createTokenErrorResponse(ErrorCode.NONE, owner, requester, 0);
  const key = keyOf(context);
  if (typeof key === 'number') return { ...refused, errorCode: key };
  const lifetimeMsMax = cappedDurationMs(
    config.long('delegation.token.max.lifetime.ms'),
    request.maxLifetimeMs,
  );
  const maxTimestamp = wallMs + lifetimeMsMax;
  const renewedMs = wallMs + config.long('delegation.token.expiry.time.ms');
  const token = {
    owner,
    requester,
    renewers: request.renewers.map((it) => `${it.principalType}:${it.principalName}`),
    issueTimestamp: wallMs,
    maxTimestamp,
    expirationTimestamp: Math.min(maxTimestamp, renewedMs),
    tokenId: randomUuid(soft.prng),
  };
  const record = tokenRecord(token);
  const excess = recordsError(image, [record]);
  if (excess !== null) return { ...refused, errorCode: excess.errorCode };
  records.push(record);
  const secret = tokenHmac(key, token.tokenId);
  soft.tokenIdBySecret?.set(secret.toString('base64'), token.tokenId);
  return {
    ...refused,
    issueTimestampMs: token.issueTimestamp,
    expiryTimestampMs: token.expirationTimestamp,
    maxTimestampMs: token.maxTimestamp,
    tokenId: token.tokenId,
    hmac: secret,
  };
}

/** Returns the owner of the new token: the principal in the request or, if its name is empty, the requester. */
export function ownerOf(
  request: {
    readonly ownerPrincipalType: string | null;
    readonly ownerPrincipalName: string | null;
  },
  requester: string,
): string {
  const { ownerPrincipalType, ownerPrincipalName } = request;
  if (ownerPrincipalName === null || ownerPrincipalName === '') return requester;
  return `${ownerPrincipalType ?? ''}:${ownerPrincipalName}`;
}

/**
 * Builds a CreateDelegationToken response with an error code and no token. `timestampMs` fills its timestamp fields:
 * Apache Kafka's brokers send -1 there, and its controllers send 0.
 */
export function createTokenErrorResponse(
  errorCode: number,
  owner: string,
  requester: string,
  timestampMs: number,
): CreateDelegationTokenResponse {
  const principal = splitPrincipal(owner);
  const tokenRequester = splitPrincipal(requester);
  return {
    errorCode,
    principalType: principal.type,
    principalName: principal.name,
    tokenRequesterPrincipalType: tokenRequester.type,
    tokenRequesterPrincipalName: tokenRequester.name,
    issueTimestampMs: timestampMs,
    expiryTimestampMs: timestampMs,
    maxTimestampMs: timestampMs,
    tokenId: '',
    hmac: Buffer.alloc(0),
    throttleTimeMs: 0,
  };
}

export function decideRenewDelegationToken(
  context: ControllerContext,
  { request, requester }: RequestOf<'renewDelegationToken'>,
  records: MetadataRecord[],
): RenewDelegationTokenResponse {
  const { config, wallMs } = context;
  const token = findToken(context, request.hmac);
  if (typeof token === 'number') return respondWith(token, 0);
  if (hasExpired(token, wallMs)) return respondWith(ErrorCode.DELEGATION_TOKEN_EXPIRED, 0);
  if (!isOwnerOrRenewer(token, requester)) {
    return respondWith(ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH, 0);
  }
  const periodMs = cappedDurationMs(
    config.long('delegation.token.expiry.time.ms'),
    request.renewPeriodMs,
  );
  return extend(token, wallMs + periodMs, records);
}

export function decideExpireDelegationToken(
  context: ControllerContext,
  { request, requester }: RequestOf<'expireDelegationToken'>,
  records: MetadataRecord[],
): ExpireDelegationTokenResponse {
  const { soft, wallMs } = context;
  const token = findToken(context, request.hmac);
  if (typeof token === 'number') return respondWith(token, 0);
  if (!isOwnerOrRenewer(token, requester)) {
    return respondWith(ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH, 0);
  }
  const { expiryTimePeriodMs } = request;
  if (expiryTimePeriodMs < 0) {
    soft.tokenIdBySecret?.delete(request.hmac.toString('base64'));
    records.push({ kind: 'RemoveDelegationTokenRecord', tokenId: token.tokenId });
    return respondWith(ErrorCode.NONE, wallMs);
  }
  if (hasExpired(token, wallMs)) return respondWith(ErrorCode.DELEGATION_TOKEN_EXPIRED, 0);
  return extend(token, wallMs + expiryTimePeriodMs, records);
}

/** Removes up to `EXPIRATIONS_MAX` expired tokens. Returns true if more remain. */
export function pushExpiredTokens(
  { image, soft, wallMs }: ControllerContext,
  records: MetadataRecord[],
): boolean {
  let count = 0;
  for (const token of image.delegationTokens.values()) {
    if (!hasExpired(token, wallMs)) continue;
    if (count === EXPIRATIONS_MAX) return true;
    records.push({ kind: 'RemoveDelegationTokenRecord', tokenId: token.tokenId });
    count++;
  }
  // Drop the HMAC index and rebuild it lazily, instead of computing the HMAC of each removed token.
  if (count > 0) soft.tokenIdBySecret = null;
  return false;
}

function extend(
  token: DelegationTokenImage,
  expiryMs: number,
  records: MetadataRecord[],
): RenewDelegationTokenResponse {
  const expirationTimestamp = Math.min(token.maxTimestamp, expiryMs);
  records.push(tokenRecord({ ...token, expirationTimestamp }));
  return respondWith(ErrorCode.NONE, expirationTimestamp);
}

function tokenRecord(token: DelegationTokenImage): MetadataRecord {
  return { kind: 'DelegationTokenRecord', ...token, renewers: [...token.renewers] };
}

function respondWith(errorCode: number, expiryTimestampMs: number): RenewDelegationTokenResponse {
  return { errorCode, expiryTimestampMs, throttleTimeMs: 0 };
}

/** Returns the secret key for tokens, or an error code if tokens are disabled or the metadata version is too old. */
function keyOf({ config, image }: ControllerContext): Buffer | ErrorCode {
  const key = readTokenKey(config);
  if (key === null) return ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED;
  const isKnown = metadataVersionOf(image) >= MetadataVersion.DELEGATION_TOKEN;
  return isKnown ? key : ErrorCode.UNSUPPORTED_VERSION;
}

function findToken(context: ControllerContext, secret: Buffer): DelegationTokenImage | ErrorCode {
  const { image, soft } = context;
  const key = keyOf(context);
  if (typeof key === 'number') return key;
  soft.tokenIdBySecret ??= new Map(
    [...image.delegationTokens.keys()].map((id) => [tokenHmac(key, id).toString('base64'), id]),
  );
  const tokenId = soft.tokenIdBySecret.get(secret.toString('base64'));
  const token = tokenId === undefined ? undefined : image.delegationTokens.get(tokenId);
  return token ?? ErrorCode.DELEGATION_TOKEN_NOT_FOUND;
}

function isOwnerOrRenewer(token: DelegationTokenImage, principal: string): boolean {
  return token.owner === principal || token.renewers.includes(principal);
}

function hasExpired(token: DelegationTokenImage, wallMs: number): boolean {
  return token.maxTimestamp < wallMs || token.expirationTimestamp < wallMs;
}

/** Returns the requested duration, capped at `allowedMs`. Returns `allowedMs` if `askedMs` is zero or negative. */
function cappedDurationMs(allowedMs: number, askedMs: number): number {
  return askedMs > 0 ? Math.min(allowedMs, askedMs) : allowedMs;
}
