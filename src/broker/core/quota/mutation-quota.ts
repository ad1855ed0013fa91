/**
 * The controller mutation quota for one request. Each partition created or deleted costs one permit
 * (ControllerMutationQuotaManager, KIP-599).
 *
 * In strict mode, for clients that understand THROTTLING_QUOTA_EXCEEDED, changes are rejected once the permits are used
 * up. In permissive mode, for older clients, all changes are applied and the client is throttled afterwards.
 */
import type { TokenBucket } from './token-bucket.ts';

export type MutationQuota = {
  readonly bucket: TokenBucket;
  readonly isStrict: boolean;
  /** The throttle time to send in the response. It is updated by each change in the request that exceeds the quota. */
  throttleTimeMs: number;
};

/**
 * Charges the creation or deletion of `count` partitions to the controller mutation quota. Returns false if the change
 * must be rejected because a strict quota is exhausted. A null quota allows everything.
 */
export function takeMutations(quota: MutationQuota | null, count: number, nowMs: number): boolean {
  if (quota === null) return true;
  const { bucket } = quota;
  if (quota.isStrict) {
    const debtMs = bucket.throttleTimeMs(nowMs);
    if (debtMs > 0) {
      quota.throttleTimeMs = debtMs;
      return false;
    }
    bucket.take(count, nowMs);
    return true;
  }
  bucket.take(count, nowMs);
  const debtMs = bucket.throttleTimeMs(nowMs);
  if (debtMs > 0) quota.throttleTimeMs = debtMs;
  return true;
}
