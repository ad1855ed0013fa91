/** Deliberate bugs in share groups. The simulation must detect each one. */

import { DeadLetterWriter } from '../../src/broker/coordinators/share-partitions/dead-letter-writer.ts';
import { SharePartitionEntry } from '../../src/broker/coordinators/share-partitions/share-partition-entry.ts';
import { SharePartitions } from '../../src/broker/coordinators/share-partitions/share-partitions.ts';
import { DeliveryState } from '../../src/broker/core/share-partition/deliveries.ts';
import type { StateBatch } from '../../src/broker/core/share-state/state-batches.ts';
import { NO_TICKET, type ResponseQueue } from '../../src/broker/node/response-queue.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { type Mutation, replace } from './mutation.ts';

type NoteLocks = SharePartitions['noteLocks'];
type OnWritten = SharePartitions['onWritten'];
type OnRead = SharePartitionEntry['onRead'];

function withoutGaps(batches: readonly StateBatch[], startOffset: number): StateBatch[] {
  const all: StateBatch[] = [];
  let nextOffset = startOffset;
  for (const batch of batches) {
    const { ACKNOWLEDGED: deliveryState } = DeliveryState;
    const gap = { firstOffset: nextOffset, lastOffset: batch.firstOffset - 1 };
    if (gap.lastOffset >= gap.firstOffset) all.push({ ...gap, deliveryState, deliveryCount: 1 });
    all.push(batch);
    nextOffset = batch.lastOffset + 1;
  }
  return all;
}

export const SHARE_MUTATIONS: readonly (Mutation & { readonly needsDeadLetterQueue?: true })[] = [
  {
    bug: 'a failed dead letter counts as written',
    needsDeadLetterQueue: true,
    apply: () =>
      replace<'finish', (job: { batch: object | null }, problem: string | null) => void>(
        DeadLetterWriter.prototype,
        'finish',
        (original) =>
          function (this: DeadLetterWriter, job, problem) {
            original.call(this, job, job.batch === null ? problem : null);
          },
      ),
  },
  {
    bug: 'a new leader takes archiving records as archived',
    needsDeadLetterQueue: true,
    apply: () =>
      replace<'onRead', OnRead>(
        SharePartitionEntry.prototype,
        'onRead',
        (original) =>
          function (this: SharePartitionEntry, result, ...rest) {
            const { ARCHIVING, ARCHIVED } = DeliveryState;
            const stateBatches = result.stateBatches.map((it) =>
              it.deliveryState === ARCHIVING ? { ...it, deliveryState: ARCHIVED } : it,
            );
            original.call(this, { ...result, stateBatches }, ...rest);
          },
      ),
  },
  {
    bug: 'a lock is forgotten at once',
    apply: () =>
      replace<'noteLocks', NoteLocks>(
        SharePartitions.prototype,
        'noteLocks',
        (original) =>
          function (this: SharePartitions, entry) {
            const { state } = entry;
            if (state !== null) {
              state.runs = state.runs.map((run) =>
                run.state === DeliveryState.ACQUIRED
                  ? {
                      ...run,
                      state: DeliveryState.AVAILABLE,
                      memberId: '',
                      lockedUntilMs: Infinity,
                    }
                  : run,
              );
            }
            original.call(this, entry);
          },
      ),
  },
  {
    bug: 'a lock never ends',
    apply: () =>
      replace<'noteLocks', NoteLocks>(SharePartitions.prototype, 'noteLocks', () => () => {}),
  },
  {
    bug: 'a gap in what is stored is taken as accepted',
    apply: () =>
      replace<'onRead', OnRead>(
        SharePartitionEntry.prototype,
        'onRead',
        (original) =>
          function (this: SharePartitionEntry, result, ...rest) {
            const stateBatches = withoutGaps(result.stateBatches, result.startOffset);
            original.call(this, { ...result, stateBatches }, ...rest);
          },
      ),
  },
  {
    bug: 'what could not be stored is not rolled back',
    apply: () =>
      replace<'onWritten', OnWritten>(
        SharePartitions.prototype,
        'onWritten',
        (original) =>
          function (this: SharePartitions, entry, transitionId, ticket, result) {
            const isStored = result.errorCode === ErrorCode.NONE;
            original.call(this, entry, isStored ? transitionId : null, ticket, result);
          },
      ),
  },
  {
    bug: 'an acknowledgement is answered before it is stored',
    apply: () => {
      type Write = (
        this: SharePartitions,
        entry: SharePartitionEntry,
        stateBatches: readonly StateBatch[],
        transitionId: number | null,
        ticket: number,
      ) => void;
      return replace<'write', Write>(
        SharePartitions.prototype,
        'write',
        (original) =>
          function (this: SharePartitions, entry, stateBatches, transitionId, ticket) {
            const { responses } = this as unknown as { responses: ResponseQueue };
            if (ticket !== NO_TICKET) responses.put(ticket, { errorCode: 0, errorMessage: null });
            original.call(this, entry, stateBatches, transitionId, NO_TICKET);
          },
      );
    },
  },
];
