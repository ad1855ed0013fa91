/**
 * The invariants of one broker's state between ticks. Checking them takes time in proportion to the state, so only the
 * simulators do it. The broker asserts the cheap ones itself, where the state changes.
 */
import { assert } from '../../../src/base/assert.ts';
import type { Broker } from '../../../src/broker/broker.ts';
import { DeliveryState, isDone } from '../../../src/broker/core/share-partition/deliveries.ts';
import {
  ARCHIVING_RETRY_MS,
  type SharePartitionConfig,
  type SharePartitionState,
} from '../../../src/broker/core/share-partition/share-partition.ts';
import type { Log } from '../../../src/broker/log/log.ts';
import { checkGroupInvariants } from './group-invariants.ts';

/** `areGroupsWhole` is false if `__consumer_offsets` may have an offset gap, which can leave any state behind. */
export function checkStateInvariants(broker: Broker, areGroupsWhole = true): void {
  for (const { log } of broker.partitions.values()) {
    if (log === null || log.isOffline) continue;
    try {
      checkOffsets(log);
      checkProducers(log);
    } catch (cause) {
      throw new Error(`${log.directory}: ${(cause as Error).message}`, { cause });
    }
  }
  for (const { state, groupId } of broker.sharePartitions.values())
    if (state !== null)
      checkDeliveries(state, broker.sharePartitions.settingsOf(groupId), broker.nowMs);
  for (const { activeCore } of broker.groups['shards'].all())
    if (activeCore !== null && areGroupsWhole)
      checkGroupInvariants(activeCore['hard'], activeCore['soft']);
}

/** This runs for every log after every tick, so it builds no array or message unless a check fails. */
function checkOffsets(log: Log): void {
  const { lastStableOffset, highWatermark, writtenEndOffset, logEndOffset } = log;
  assertAtMost('the start and stable offsets', log.logStartOffset, lastStableOffset);
  assertAtMost('the stable and committed offsets', lastStableOffset, highWatermark);
  assertAtMost('the committed and end offsets', highWatermark, logEndOffset);
  assertAtMost('the flushed and written offsets', log.recoveryPoint, writtenEndOffset);
  assertAtMost('the written and end offsets', writtenEndOffset, logEndOffset);
  assertAscending('the base offsets', log.segments.all, (it) => it.baseOffset, logEndOffset);
  const epochs = log.epochs.list();
  assertAscending('the leader epochs', epochs, (it) => it.leaderEpoch, Infinity);
  assertAscending("the epochs' start offsets", epochs, (it) => it.startOffset, logEndOffset);
}

function checkProducers({ producers, logEndOffset }: Log): void {
  let oldestOpenOffset = -1;
  for (const { currentTxnFirstOffset: offset } of producers.activeProducers()) {
    assertAtMost("a transaction's first offset and the last offset", offset, logEndOffset - 1);
    if (offset >= 0 && (oldestOpenOffset < 0 || offset < oldestOpenOffset))
      oldestOpenOffset = offset;
  }
  const { firstUndecidedOffset, firstUnstableOffset } = producers;
  if (firstUndecidedOffset !== oldestOpenOffset) {
    throw new Error(
      `the oldest open transaction starts at ${oldestOpenOffset}, not at ${firstUndecidedOffset}`,
    );
  }
  if (oldestOpenOffset < 0) return;
  assertAtMost('0 and the unstable offset', 0, firstUnstableOffset);
  assertAtMost('the unstable and open offsets', firstUnstableOffset, oldestOpenOffset);
}

function checkDeliveries(
  { startOffset, nextOffset, runs }: SharePartitionState,
  config: SharePartitionConfig,
  nowMs: number,
): void {
  let offset = startOffset;
  for (const run of runs) {
    const text = JSON.stringify(run);
    assert(
      run.firstOffset === offset && run.lastOffset >= offset,
      `${text} should start at ${offset}`,
    );
    const isAcquired = run.state === DeliveryState.ACQUIRED;
    // If the write that begins to archive records fails, they stay locked without a member until it is repeated.
    const mayAwaitRetry =
      isAcquired &&
      config.hasDeadLetterQueue &&
      run.deliveryCount >= config.deliveryCountMax &&
      run.lockedUntilMs <= nowMs + ARCHIVING_RETRY_MS;
    assert(
      mayAwaitRetry || isAcquired === (run.memberId !== ''),
      `exactly the acquired records have a member: ${text}`,
    );
    assert(
      isAcquired === run.lockedUntilMs < Infinity,
      `exactly the acquired records have a lock: ${text}`,
    );
    assert(!isAcquired || run.deliveryCount > 0, `an acquisition counts as a delivery: ${text}`);
    offset = run.lastOffset + 1;
  }
  assert(offset === nextOffset, `the in-flight records end at ${offset}, not at ${nextOffset}`);
  const [first] = runs;
  assert(
    first === undefined || !isDone(first) || first.transition !== null,
    'the start offset lags behind completed records',
  );
}

function assertAtMost(what: string, value: number, limit: number): void {
  if (!(value <= limit)) throw new Error(`${what} are out of order: ${value}, ${limit}`);
}

function assertAscending<Item>(
  what: string,
  items: readonly Item[],
  numberOf: (item: Item) => number,
  limit: number,
): void {
  let previous = -Infinity;
  for (const item of items) {
    const value = numberOf(item);
    if (!(previous < value && value <= limit))
      throw new Error(`${what} do not ascend up to ${limit}: ${items.map(numberOf).join(', ')}`);
    previous = value;
  }
}
