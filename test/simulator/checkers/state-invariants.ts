/**
 * The invariants of one broker's state between ticks. Checking them takes time in proportion to the state, so only the
 * simulators do it. The broker asserts the cheap ones itself, where the state changes.
 */
import { assert } from '../../../src/base/assert.ts';
import type { Broker } from '../../../src/broker/broker.ts';
import { DeliveryState, isDone } from '../../../src/broker/core/share-partition/deliveries.ts';
import type { SharePartitionState } from '../../../src/broker/core/share-partition/share-partition.ts';
import type { Log } from '../../../src/broker/log/log.ts';
import { checkGroupInvariants } from './group-invariants.ts';

export function checkStateInvariants(broker: Broker): void {
  for (const { log } of broker.partitions.values()) {
    if (log === null || log.isOffline) continue;
    try {
      checkOffsets(log);
      checkProducers(log);
    } catch (cause) {
      throw new Error(`${log.directory}: ${(cause as Error).message}`, { cause });
    }
  }
  for (const { state } of broker.sharePartitions.values())
    if (state !== null) checkDeliveries(state);
  for (const { activeCore } of broker.groups['shards'].all())
    if (activeCore !== null) checkGroupInvariants(activeCore['hard'], activeCore['soft']);
}

function checkOffsets(log: Log): void {
  const { logStartOffset, lastStableOffset, highWatermark, logEndOffset } = log;
  assertOrdered('the start, stable, committed and end offsets', [
    logStartOffset,
    lastStableOffset,
    highWatermark,
    logEndOffset,
  ]);
  assertOrdered('the flushed, written and end offsets', [
    log.recoveryPoint,
    log.writtenEndOffset,
    logEndOffset,
  ]);
  const baseOffsets = log.segments.all.map(({ baseOffset }) => baseOffset);
  assertOrdered('the base offsets and the end offset', [...baseOffsets, logEndOffset + 1], 1);
  const epochs = log.epochs.list();
  assertOrdered(
    'the leader epochs',
    epochs.map(({ leaderEpoch }) => leaderEpoch),
    1,
  );
  assertOrdered(
    "the epochs' start offsets and the end offset",
    [...epochs.map(({ startOffset }) => startOffset), logEndOffset + 1],
    1,
  );
}

function checkProducers({ producers, logEndOffset }: Log): void {
  let oldestOpenOffset = -1;
  for (const { currentTxnFirstOffset: offset } of producers.activeProducers()) {
    assert(offset < logEndOffset, `a transaction starts at ${offset}, beyond the end of the log`);
    if (offset >= 0 && (oldestOpenOffset < 0 || offset < oldestOpenOffset))
      oldestOpenOffset = offset;
  }
  const { firstUndecidedOffset, firstUnstableOffset } = producers;
  assert(
    firstUndecidedOffset === oldestOpenOffset,
    `the oldest open transaction starts at ${oldestOpenOffset}, not at ${firstUndecidedOffset}`,
  );
  if (oldestOpenOffset >= 0)
    assertOrdered('the unstable and open offsets', [0, firstUnstableOffset, oldestOpenOffset]);
}

function checkDeliveries({ startOffset, nextOffset, runs }: SharePartitionState): void {
  let offset = startOffset;
  for (const run of runs) {
    const text = JSON.stringify(run);
    assert(
      run.firstOffset === offset && run.lastOffset >= offset,
      `${text} should start at ${offset}`,
    );
    const isAcquired = run.state === DeliveryState.ACQUIRED;
    assert(
      isAcquired === (run.memberId !== ''),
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

function assertOrdered(what: string, values: readonly number[], stepMin = 0): void {
  const isOrdered = values.every(
    (value, index) => index === 0 || value - values[index - 1]! >= stepMin,
  );
  if (!isOrdered) throw new Error(`${what} are out of order: ${values.join(', ')}`);
}
