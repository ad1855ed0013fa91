/** Applies a member's acknowledgements atomically: all of them or none (SharePartition.acknowledge). */
import { AcknowledgeType } from '../../../protocol/acknowledge-type.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { StateBatch } from '../share-state/state-batches.ts';
import {
  changeRanges,
  DeliveryState,
  type InFlightRange,
  type OffsetRange,
  stateBatchesOf,
} from './deliveries.ts';
import {
  released,
  type SharePartitionConfig,
  type SharePartitionState,
} from './share-partition.ts';

export type AcknowledgementBatch = OffsetRange & {
  /** A single acknowledge type for the whole range, or one for each offset. */
  readonly acknowledgeTypes: readonly number[];
};

export type Acknowledged =
  | {
      readonly kind: 'noted';
      /** The id to pass to `complete` once the state batches have been persisted. */
      readonly transitionId: number;
      readonly stateBatches: readonly StateBatch[];
    }
  | { readonly kind: 'refused'; readonly errorCode: ErrorCode; readonly errorMessage: string };

type Refusal = Extract<Acknowledged, { readonly kind: 'refused' }>;

/**
 * Applies a member's acknowledgements provisionally, and returns the state batches to persist or an error. The caller
 * calls `complete` with the result of the write. `batches` must be sorted and must not overlap.
 */
export function acknowledge(
  partition: SharePartitionState,
  config: SharePartitionConfig,
  memberId: string,
  batches: readonly AcknowledgementBatch[],
  nowMs: number,
): Acknowledged {
  const transitionId = partition.nextTransitionId++;
  const { startOffset, nextOffset } = partition;
  // Ignore ranges below the start offset: their records have been deleted or completed in the meantime.
  const current = batches.filter(({ lastOffset }) => lastOffset >= startOffset);
  const ranges = current
    .filter(({ lastOffset }) => lastOffset < nextOffset)
    .flatMap((batch) => [...rangesOf(batch)]);
  let refusal: Refusal | null = null;
  const noted: InFlightRange[] = [];
  const runs = changeRanges(partition.runs, ranges, (run, { type }) => {
    refusal ??= findRefusal(run, config, memberId, type);
    if (type === AcknowledgeType.RENEW) return { ...run, lockedUntilMs: nowMs + config.lockMs };
    const next = applyAcknowledgeType(run, config, type, transitionId);
    noted.push(next);
    return next;
  });
  if (refusal !== null) return refusal;
  if (current.some(({ lastOffset }) => lastOffset >= nextOffset)) {
    return runs.length === 0
      ? refused(ErrorCode.INVALID_RECORD_STATE, 'No record of the partition is in flight.')
      : refused(ErrorCode.INVALID_REQUEST, 'The last offset in request is past acquired records.');
  }
  partition.runs = runs;
  return { kind: 'noted', transitionId, stateBatches: stateBatchesOf(noted) };
}

function findRefusal(
  run: InFlightRange,
  config: SharePartitionConfig,
  memberId: string,
  type: number,
): Refusal | null {
  const { INVALID_RECORD_STATE } = ErrorCode;
  if (run.state !== DeliveryState.ACQUIRED) {
    return refused(INVALID_RECORD_STATE, 'The offset is not in the acquired state.');
  }
  if (run.memberId !== memberId) {
    return refused(INVALID_RECORD_STATE, 'Member is not the owner of the offset.');
  }
  return type !== AcknowledgeType.RENEW || config.isRenewEnabled
    ? null
    : refused(INVALID_RECORD_STATE, 'Renewing acquisition locks is not enabled for the group.');
}

/** Splits a batch into ranges of consecutive offsets with the same acknowledge type. */
function* rangesOf({
  firstOffset,
  lastOffset,
  acknowledgeTypes,
}: AcknowledgementBatch): Generator<OffsetRange & { readonly type: number }> {
  let from = 0;
  for (let at = 1; at < acknowledgeTypes.length; at++) {
    if (acknowledgeTypes[at] === acknowledgeTypes[from]) continue;
    const range = { firstOffset: firstOffset + from, lastOffset: firstOffset + at - 1 };
    yield { type: acknowledgeTypes[from]!, ...range };
    from = at;
  }
  yield { firstOffset: firstOffset + from, lastOffset, type: acknowledgeTypes[from]! };
}

function applyAcknowledgeType(
  run: InFlightRange,
  config: SharePartitionConfig,
  type: number,
  id: number,
): InFlightRange {
  const { memberId, lockedUntilMs } = run;
  const transition = { id, memberId, lockedUntilMs };
  const free = released(run, config);
  if (type === AcknowledgeType.RELEASE) return { ...free, transition };
  if (type === AcknowledgeType.REJECT && config.hasDeadLetterQueue) {
    return { ...free, state: DeliveryState.ARCHIVING, isRejected: true, transition };
  }
  const isAccepted = type === AcknowledgeType.ACCEPT;
  const state = isAccepted ? DeliveryState.ACKNOWLEDGED : DeliveryState.ARCHIVED;
  return { ...free, state, transition };
}

function refused(errorCode: ErrorCode, errorMessage: string): Refusal {
  return { kind: 'refused', errorCode, errorMessage };
}
