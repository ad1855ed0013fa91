/**
 * The errors that clients received recently, so that `odradek why` can explain a stuck client. Only informative errors
 * are kept (`isExplainableError`). Repeats are counted in one entry and old entries are evicted, so a retrying client uses
 * bounded memory.
 */

import { RecentItems } from '../../base/collections/recent-items.ts';
import { ApiKey } from '../../protocol/api-keys.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { ProduceResponse } from '../../protocol/generated/produce.ts';
import type { ReplySlot } from '../connections/connection.ts';
import { type Recurrence, recur } from '../connections/recurrence.ts';
import type { Requester } from '../connections/request-context.ts';
import { isExplainableError } from '../core/why/error-code-reasons.ts';
import { errorsIn, isSuccessFor, type LocatedError } from './response-errors.ts';
import { describeTimestampRefusal } from './timestamp-refusal.ts';

export type RecentClientError = LocatedError & {
  readonly apiKey: number;
  readonly clientId: string;
  readonly host: string;
  readonly principal: string;
  readonly requestBytes: number;
  readonly count: number;
  readonly lastAtMs: number;
  readonly recurrence: Recurrence;
  /**
   * Whether the error is resolved: the client has since had a success for the same API and partition, or the error has
   * expired.
   */
  isOver: boolean;
};

/** How long `odradek why` keeps reporting an error that a client received. */
export const CLIENT_ERROR_RETENTION_MS: number = 10 * 60_000;
const CLIENT_IDS_MAX = 200;
const KEPT_PER_ID_MAX = 20;
const MESSAGE_CHARS_MAX = 200;

type ClientIdErrors = {
  readonly refusals: RecentItems<RecentClientError>;
  /** Whether all of this client's errors are resolved. */
  isOver: boolean;
};

export class RecentClientErrors {
  private readonly byClientId: RecentItems<ClientIdErrors> = new RecentItems(CLIENT_IDS_MAX);
  private isEmpty = true;

  /**
   * Returns whether the client has unresolved errors that this response could resolve. This check runs for every
   * response, and is false for nearly all clients.
   */
  hasUnresolvedErrors({ apiKey, clientId }: ReplySlot): boolean {
    if (this.isEmpty || apiKey === ApiKey.Fetch) return false;
    return this.byClientId.find(clientId)?.isOver === false;
  }

  /** Marks the errors that this response shows to be resolved. Call it only if `hasUnresolvedErrors` returned true. */
  noteSuccess(slot: ReplySlot, requester: Requester, response: object, nowMs: number): void {
    const known = this.byClientId.find(slot.clientId);
    if (known === undefined) return;
    known.isOver = true;
    for (const refusal of known.refusals.values()) {
      if (refusal.isOver) continue;
      refusal.isOver =
        nowMs - refusal.lastAtMs > CLIENT_ERROR_RETENTION_MS ||
        (isSameRequest(refusal, slot, requester) && isSuccessFor(slot.apiKey, response, refusal));
      if (!refusal.isOver) known.isOver = false;
    }
  }

  /** Records the errors of a response. Fetch is skipped, because `LastFetches` keeps each connection's latest fetch. */
  noteErrors(slot: ReplySlot, requester: Requester, response: object, nowMs: number): void {
    if (slot.apiKey === ApiKey.Fetch || slot.inner !== null || requester.isController) return;
    for (const error of errorsIn(slot.apiKey, response)) {
      if (!isExplainableError(error.errorCode)) continue;
      const isOfTime =
        error.errorCode === ErrorCode.INVALID_TIMESTAMP && slot.apiKey === ApiKey.Produce;
      const message = isOfTime
        ? describeTimestampRefusal(response as ProduceResponse, error)
        : error.message;
      this.noteError(slot, requester, { ...error, message }, nowMs);
    }
  }

  *values(): IterableIterator<RecentClientError> {
    for (const { refusals } of this.byClientId.values()) yield* refusals.values();
  }

  private noteError(
    { apiKey, clientId, connectionId, principal, sizeBytes }: ReplySlot,
    { host }: Requester,
    { errorCode, topic, topicId, partition, message }: LocatedError,
    nowMs: number,
  ): void {
    const refusals =
      this.byClientId.find(clientId)?.refusals ??
      new RecentItems<RecentClientError>(KEPT_PER_ID_MAX);
    this.byClientId.put(clientId, { refusals, isOver: false });
    this.isEmpty = false;
    const key = JSON.stringify([host, principal, apiKey, errorCode, topic, topicId, partition]);
    const before = refusals.find(key);
    refusals.put(key, {
      errorCode,
      topic,
      topicId,
      partition,
      message: message?.slice(0, MESSAGE_CHARS_MAX) ?? null,
      apiKey,
      clientId,
      host,
      principal,
      requestBytes: sizeBytes,
      count: (before?.count ?? 0) + 1,
      lastAtMs: nowMs,
      recurrence: recur(before?.recurrence, connectionId, nowMs),
      isOver: false,
    });
  }
}

/** Returns whether a response is for the same client and API as the recorded error. */
function isSameRequest(
  refusal: RecentClientError,
  { apiKey, principal, inner }: ReplySlot,
  { host }: Requester,
): boolean {
  if (inner !== null || refusal.apiKey !== apiKey) return false;
  return refusal.host === host && refusal.principal === principal;
}
