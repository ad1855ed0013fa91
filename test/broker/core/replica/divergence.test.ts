/** Reconciles every pair of short logs that leader changes can produce, as a follower and its new leader do (KIP-595). */
import { expect, it } from 'vitest';
import { fetchRequestFor, onFetchResponse } from '../../../../src/broker/core/replica/follower.ts';
import { LeaderEpochs } from '../../../../src/broker/log/leader-epochs.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';

/** The leader epoch of each record. */
type Epochs = readonly number[];

const CURRENT_EPOCH = 5;
const LENGTH_MAX = 5;

function* logsFrom(log: Epochs): Generator<Epochs> {
  yield log;
  if (log.length === LENGTH_MAX) return;
  for (let epoch = log.at(-1)!; epoch < CURRENT_EPOCH; epoch++) yield* logsFrom([...log, epoch]);
}

function sharedLength(a: Epochs, b: Epochs): number {
  const length = a.findIndex((epoch, offset) => epoch !== b[offset]);
  return length < 0 ? a.length : length;
}

/** An epoch has one leader, so two logs that both have records of an epoch agree up to the first of them. */
function canCoexist(a: Epochs, b: Epochs): boolean {
  return a.every((epoch) => !b.includes(epoch) || a.indexOf(epoch) < sharedLength(a, b));
}

function viewOf(log: Epochs, logEndOffset = log.length) {
  const starts = [...new Set(log)].map((it) => ({ leaderEpoch: it, startOffset: log.indexOf(it) }));
  const epochs = new LeaderEpochs(starts);
  return {
    logStartOffset: 0,
    logEndOffset,
    highWatermark: 0,
    latestEpoch: log.at(-1)!,
    endOffsetForEpoch: (epoch: number) => epochs.endOffsetFor(epoch, logEndOffset),
  };
}

/** Returns the follower's length once the leader accepts its fetch, or null after a truncation that falls short. */
function reconcile(follower: Epochs, leader: Epochs): number | null {
  const own = viewOf(follower);
  const asked = fetchRequestFor(own, CURRENT_EPOCH);
  const leaderView = viewOf([...leader, CURRENT_EPOCH], leader.length);
  const end = leaderView.endOffsetForEpoch(asked.lastFetchedEpoch);
  if (end.leaderEpoch === asked.lastFetchedEpoch && end.endOffset >= asked.fetchOffset)
    return follower.length;
  const response = { errorCode: ErrorCode.NONE, highWatermark: 0, logStartOffset: 0 };
  const step = onFetchResponse(own, asked, { ...response, divergingEpoch: end });
  if (step.kind !== 'truncate' || step.endOffset >= follower.length) return null;
  // The last record that stays must not be of an epoch that the leader has just said it lacks.
  if (follower[step.endOffset - 1]! > end.leaderEpoch) return null;
  return reconcile(follower.slice(0, step.endOffset), leader);
}

it('a follower keeps exactly the records that it shares with its leader', () => {
  const logs = [...logsFrom([0])];
  const pairs = logs.flatMap((a) =>
    logs.filter((b) => canCoexist(a, b)).map((b) => [a, b] as const),
  );
  expect(pairs.length).toBeGreaterThan(1000);
  expect(pairs.find(([a, b]) => reconcile(a, b) !== sharedLength(a, b))).toBeUndefined();
});
