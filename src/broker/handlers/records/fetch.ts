/**
 * Fetch (KIP-227 sessions, KIP-320 epochs, KIP-516 topic ids). The handler resolves the partitions once and reads them.
 * It responds if there are enough bytes, an error or a timeout, and parks the request otherwise.
 */

import { javaAddress } from '../../../base/text/java-address.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { FIRST_FETCH_WITH_BATCHES } from '../../../protocol/first-versions.ts';
import type { FetchRequest } from '../../../protocol/generated/fetch.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import { type FetchPlan, requestedPartitions } from '../../replication/fetch-plan.ts';
import type { ParkedFetch } from '../../replication/produce-fetch-purgatory.ts';
import { allowanceOf, updatePressure } from './fetch-memory.ts';
import { planFetch, replicaIdOf, updatePlan } from './fetch-planner.ts';
import { readPlan, updateFollowerFetchState } from './fetch-read.ts';
import { failedFetch, rejectFetch, respondToFetch } from './fetch-response.ts';
import { isIsolationLevel } from './isolation-level.ts';
import { readInRotation } from './legacy/legacy-fetch.ts';
import type { RecordPorts } from './record-ports.ts';

export function handleFetch(
  broker: RecordPorts,
  context: RequestContext,
  request: FetchRequest,
): void {
  if (!isIsolationLevel(request.isolationLevel)) {
    broker.reply(context.ticket, failedFetch(context, request, ErrorCode.UNKNOWN_SERVER_ERROR));
    return;
  }
  const plan = planFetch(broker, context, request);
  if (typeof plan === 'number') {
    rejectFetch(broker, context, replicaIdOf(context, request) >= 0, plan);
    return;
  }
  const { ticket } = context;
  if (plan.replicaId >= 0) updateFollowerFetchState(broker, plan);
  else noteConsumerFetch(broker, context, request, plan);
  const deadlineMs = broker.nowMs + Math.max(0, request.maxWaitMs);
  serveFetch(broker, {
    ticket,
    plan,
    arrivedAtMs: broker.nowMs,
    deadlineMs,
    missingBytes: 0,
    earlyAtMs: null,
  });
}

function noteConsumerFetch(
  broker: RecordPorts,
  context: RequestContext,
  request: FetchRequest,
  plan: FetchPlan,
): void {
  const { lastFetches, groups, nowMs } = broker;
  const { requester, ticket, clientId } = context;
  const { connectionId } = requester;
  const isResumed = lastFetches.isUnused(connectionId);
  const hasNewPartitions = lastFetches.note(connectionId, ticket, plan, nowMs);
  broker.earlyFetches?.onFetch(context, request, hasNewPartitions);
  if (!isResumed || !groups.awaitsReturningMembers) return;
  const sender = { clientId: clientId ?? '', clientHost: javaAddress(requester.remoteAddress) };
  groups.onFirstFetch(connectionId, sender, requestedPartitions(plan));
}

/** Serves a parked fetch that was woken. */
export function resumeFetch(broker: RecordPorts, fetch: ParkedFetch): void {
  updatePlan(broker, fetch.plan);
  serveFetch(broker, fetch);
}

/** Reads the partitions of a Fetch, then responds or parks the request in the purgatory. */
function serveFetch(broker: RecordPorts, fetch: ParkedFetch): void {
  const { plan, ticket } = fetch;
  const allowance = allowanceOf(broker, fetch);
  const result =
    plan.apiVersion < FIRST_FETCH_WITH_BATCHES
      ? readInRotation(plan, ticket, readPlan.bind(null, broker, plan, allowance))
      : readPlan(broker, plan, allowance);
  if (result.pendingReadIds.length > 0 && plan.replicaId < 0) {
    broker.logs.store.coldReads.onConsumerRequest();
    updatePressure(broker);
  }
  if (result.isUnfinished) {
    broker.waiting.parkFetch(fetch, result.pendingReadIds, broker.nowMs + 1);
    return;
  }
  const isStarved = allowance?.isStarved === true && result.sizeBytes === 0;
  if (isStarved) broker.connections.onStarved();
  if (result.waitsForTier && result.sizeBytes === 0 && !result.mustRespond && !broker.isStopping) {
    // A fetch without records waits for the remote tier even if it has no `maxWaitMs` or `minBytes`.
    const remoteDeadlineMs = fetch.arrivedAtMs + broker.config.int('remote.fetch.max.wait.ms');
    const deadlineMs = Math.max(fetch.deadlineMs, remoteDeadlineMs);
    if (broker.nowMs < deadlineMs) {
      broker.waiting.parkFetch({ ...fetch, deadlineMs, missingBytes: 0 }, result.pendingReadIds);
      return;
    }
  }
  const isOver =
    result.mustRespond ||
    result.sizeBytes >= plan.minBytes ||
    (result.sizeBytes > 0 && result.readableBytes >= plan.minBytes) ||
    broker.nowMs >= fetch.deadlineMs ||
    (plan.completeItems === null && plan.items.every(({ partition }) => partition === null)) ||
    broker.isStopping ||
    (result.pendingReadIds.length === 0 && !isStarved && endsEarly(broker, fetch));
  if (
    !isOver ||
    (result.pendingReadIds.length > 0 && result.sizeBytes === 0 && !result.mustRespond)
  ) {
    // A fetch that is at the log end is not read again until the missing bytes have been appended.
    fetch.missingBytes = result.isAtEnd ? plan.minBytes - result.sizeBytes : 0;
    // Park the fetch. With a disk read in flight it waits even past its deadline, because the read provides its
    // records.
    const wakeAtMs = Math.min(fetch.deadlineMs, (isStarved ? null : fetch.earlyAtMs) ?? Infinity);
    broker.waiting.parkFetch(fetch, result.pendingReadIds, wakeAtMs);
    if (isStarved) broker.waiting.awaitMemory(fetch);
    return;
  }
  broker.earlyFetches?.onResponse(fetch, result.sizeBytes > 0);
  respondToFetch(broker, ticket, plan, result);
}

/** Returns whether a Fetch without enough records is answered before its deadline. If not, it updates `earlyAtMs`. */
function endsEarly(
  { earlyFetches, quotas, faultPort, nowMs }: RecordPorts,
  fetch: ParkedFetch,
): boolean {
  if (earlyFetches === null) return false;
  fetch.earlyAtMs ??= earlyFetches.earliestResponseMs(fetch);
  if (nowMs < fetch.earlyAtMs) return false;
  // Each further request would count towards a quota.
  const mustWait =
    quotas.countsFetches ||
    quotas.measuresTime ||
    earlyFetches.isAmbiguous(fetch) ||
    faultPort?.needsWholeWait(fetch.ticket) === true;
  if (mustWait) {
    fetch.earlyAtMs = earlyFetches.wholeWaitEndMs(fetch);
    return nowMs >= fetch.earlyAtMs;
  }
  earlyFetches.onEarlyResponse(fetch);
  return true;
}
