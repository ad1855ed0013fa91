/**
 * Deliberate bugs in transactions. The simulation must detect each one. They are patched into the product classes for
 * the duration of a test.
 */

import { GroupCore } from '../../src/broker/coordinators/groups/group-shard.ts';
import type { TransactionMarker } from '../../src/broker/coordinators/shards/shard-host.ts';
import { MarkerWriter } from '../../src/broker/coordinators/transactions/marker-writer.ts';
import { TransactionResolver } from '../../src/broker/coordinators/transactions/transaction-resolver.ts';
import { TransactionCore } from '../../src/broker/coordinators/transactions/transaction-shard.ts';
import type { GroupRecord } from '../../src/broker/core/group/group-hard.ts';
import type { TransactionCommand } from '../../src/broker/core/transaction/transaction-command.ts';
import {
  type TransactionHard,
  TransactionStatus,
} from '../../src/broker/core/transaction/transaction-hard.ts';
import {
  type AppendOrigin,
  ProducerAppend,
} from '../../src/broker/log/producers/producer-append.ts';
import { ProducerState } from '../../src/broker/log/producers/producer-state.ts';
import { TransactionIndex } from '../../src/broker/log/segments/transaction-index.ts';
import { LogState } from '../../src/broker/log/state/log-state.ts';
import type { Partition } from '../../src/broker/replication/partition.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { type Mutation, replace, type Undo } from './mutation.ts';

type AppendMarker = (
  this: MarkerWriter,
  partition: Partition,
  marker: TransactionMarker,
) => ErrorCode;
type Begin = ProducerAppend['begin'];
type Decide = TransactionCore['decide'];

/** Patches `decide` to change its command or its output. */
function changeDecisions(
  before: (
    core: { readonly hard: TransactionHard },
    command: TransactionCommand,
  ) => TransactionCommand,
  after: (core: TransactionCore, ...rest: Parameters<Decide>) => void,
): Undo {
  return replace<'decide', Decide>(
    TransactionCore.prototype,
    'decide',
    (original) =>
      function (this: TransactionCore, command, nowMs, wallMs, out) {
        const changed = before(this as unknown as { hard: TransactionHard }, command);
        original.call(this, changed, nowMs, wallMs, out);
        after(this, changed, nowMs, wallMs, out);
      },
  );
}

const asItWas = (_: unknown, command: TransactionCommand): TransactionCommand => command;
const nothing = (): void => {};

function changeMarkers(make: (original: AppendMarker) => AppendMarker): Undo {
  return replace<'append', AppendMarker>(MarkerWriter.prototype, 'append', make);
}

/** Selects partitions of the topic under test. Group offsets have their own mutations. */
const isData = ({ isInternal }: Partition): boolean => !isInternal;

/** Makes leaders trust their open transactions, so that the producer's next marker decides one whose own is missing. */
export function withoutResolver(): Undo {
  const undos = ['onMetadataDelta', 'holdsRecords'].map((name) =>
    replace(TransactionResolver.prototype, name, () => () => false),
  );
  return () => {
    for (const undo of undos) undo();
  };
}

const MARKERS_LATE_BY = 3;

function markersAfterCompletion(): Undo {
  type Late = { readonly left: number; readonly append: () => void };
  const late = new WeakMap<MarkerWriter, Late[]>();
  const undoAppend = changeMarkers(
    (original) =>
      function (this: MarkerWriter, partition, marker) {
        const append = (): void => {
          original.call(this, partition, marker);
        };
        late.set(this, [...(late.get(this) ?? []), { left: MARKERS_LATE_BY, append }]);
        return ErrorCode.NONE;
      },
  );
  const undoAdvance = replace<'advance', MarkerWriter['advance']>(
    MarkerWriter.prototype,
    'advance',
    (original) =>
      function (this: MarkerWriter) {
        const waiting = late.get(this) ?? [];
        for (const { left, append } of waiting) if (left === 0) append();
        const rest = waiting.filter(({ left }) => left > 0);
        late.set(
          this,
          rest.map(({ left, append }) => ({ left: left - 1, append })),
        );
        return original.call(this);
      },
  );
  // The resolver would restore the markers that a crash catches.
  const undoResolver = withoutResolver();
  return () => {
    undoResolver();
    undoAppend();
    undoAdvance();
  };
}

/** Lets old epochs append. It also skips verification, because the coordinator would reject them too. */
function oldEpochsAppend(): Undo {
  const undoOngoing = replace<'hasOngoingTransaction', ProducerState['hasOngoingTransaction']>(
    ProducerState.prototype,
    'hasOngoingTransaction',
    () =>
      function (this: ProducerState, producerId) {
        return (this.find(producerId)?.currentTxnFirstOffset ?? -1) >= 0;
      },
  );
  const undoFence = replace<'isFenced', ProducerState['isFenced']>(
    ProducerState.prototype,
    'isFenced',
    () => () => false,
  );
  const undoCheck = replace<'check', ProducerAppend['check']>(
    ProducerAppend.prototype,
    'check',
    (original) =>
      function (this: ProducerAppend, buffer, position, firstOffset) {
        const errorCode = original.call(this, buffer, position, firstOffset);
        if (errorCode !== ErrorCode.INVALID_PRODUCER_EPOCH) return errorCode;
        (this as unknown as { origin: AppendOrigin }).origin = 'replication';
        return original.call(this, buffer, position, firstOffset);
      },
  );
  return () => {
    undoOngoing();
    undoFence();
    undoCheck();
  };
}

type TransactionMutation = Mutation & {
  /** Whether only a crash within one particular tick reveals the bug, so that the search takes many seeds. */
  readonly isRare?: true;
};

export const TRANSACTION_MUTATIONS: readonly TransactionMutation[] = [
  {
    bug: 'aborts get commit markers',
    apply: () =>
      changeMarkers(
        (original) =>
          function (this: MarkerWriter, partition, marker) {
            return original.call(this, partition, { ...marker, isCommit: true });
          },
      ),
  },
  {
    bug: 'the marker of one partition is skipped',
    apply: () =>
      changeMarkers(
        (original) =>
          function (this: MarkerWriter, partition, marker) {
            if (isData(partition) && partition.partitionIndex === 1) return ErrorCode.NONE;
            return original.call(this, partition, marker);
          },
      ),
  },
  { bug: 'a transaction completes before its markers are written', apply: markersAfterCompletion },
  {
    bug: 'markers are written before the decision is committed',
    isRare: true,
    apply: () =>
      changeDecisions(asItWas, (core, _, nowMs, wallMs, out) => {
        // Replaying the records again once they are in the log has no further effect.
        for (const record of out.records) core.replay(record);
        for (const one of out.continuations.splice(0)) core.committed(one, nowMs, wallMs, out);
      }),
  },
  {
    bug: 'a new coordinator does not finish what was prepared',
    apply: () =>
      changeDecisions(asItWas, (_, command, _nowMs, _wallMs, out) => {
        if (command.kind === 'activated') out.continuations.length = 0;
      }),
  },
  {
    bug: 'the coordinator takes every epoch for the current one',
    apply: () =>
      changeDecisions(({ hard }, command) => {
        if (!('transactionalId' in command) || !('producerEpoch' in command)) return command;
        const known = hard.metadataById.get(command.transactionalId);
        return known === undefined || known.status !== TransactionStatus.ONGOING
          ? command
          : { ...command, producerEpoch: known.producerEpoch };
      }, nothing),
  },
  {
    bug: 'the end of a transaction does not bump the epoch',
    apply: () =>
      changeDecisions(asItWas, (_, command, _nowMs, _wallMs, out) => {
        if (command.kind !== 'endTransaction' || out.records.length === 0) return;
        const producerEpoch = command.producerEpoch;
        const withOldEpoch = <T extends object>(one: T): T => ({ ...one, producerEpoch });
        out.records.splice(
          0,
          1,
          ...out.records.slice(0, 1).map(({ transactionalId, value }) => ({
            transactionalId,
            value: value && { ...withOldEpoch(value), clientTransactionVersion: 0 },
          })),
        );
        out.continuations.splice(0, 1, ...out.continuations.slice(0, 1).map(withOldEpoch));
        const [reply] = out.replies;
        if (reply !== undefined && command.clientTransactionVersion === 2) {
          out.replies[0] = { ...reply, response: withOldEpoch(reply.response) };
        }
      }),
  },
  {
    bug: 'partitions are not verified before the append',
    apply: () =>
      replace<'hasOngoingTransaction', ProducerState['hasOngoingTransaction']>(
        ProducerState.prototype,
        'hasOngoingTransaction',
        () => () => true,
      ),
  },
  {
    bug: 'the last stable offset ignores open transactions',
    apply: () =>
      replace<'lastStableOffset', (this: LogState) => number>(
        LogState.prototype,
        'lastStableOffset',
        () =>
          function (this: LogState) {
            return this.highWatermark;
          },
      ),
  },
  {
    bug: 'the aborted index misses entries',
    apply: () => {
      let count = 0;
      return replace<'append', TransactionIndex['append']>(
        TransactionIndex.prototype,
        'append',
        (original) =>
          function (this: TransactionIndex, entry) {
            if (count++ % 4 !== 0) original.call(this, entry);
          },
      );
    },
  },
  {
    bug: 'sequences are not checked',
    apply: () =>
      replace<'begin', Begin>(
        ProducerAppend.prototype,
        'begin',
        (original) =>
          function (this: ProducerAppend, state, origin, transactionVersion) {
            const weaker = origin === 'client' ? 'coordinator' : origin;
            original.call(this, state, weaker, transactionVersion);
          },
      ),
  },
  {
    bug: 'old epochs may append where a transaction is open',
    apply: oldEpochsAppend,
  },
  {
    bug: 'a clean start forgets the producers',
    apply: () =>
      replace<'loadSnapshot', ProducerState['loadSnapshot']>(
        ProducerState.prototype,
        'loadSnapshot',
        (original) =>
          function (this: ProducerState, _, offset, wallMs) {
            original.call(this, [], offset, wallMs);
          },
      ),
  },
  {
    bug: 'offsets are visible before the commit',
    apply: () =>
      replace<'replay', GroupCore['replay']>(
        GroupCore.prototype,
        'replay',
        (original) =>
          function (this: GroupCore, record: GroupRecord, recordOffset) {
            original.call(this, record, recordOffset);
            if (record.kind !== 'offsetCommit' || record.producerId < 0) return;
            this.loadMarker(record.producerId, true, recordOffset);
          },
      ),
  },
  {
    bug: 'offsets of committed transactions are dropped',
    apply: () =>
      replace<'loadMarker', GroupCore['loadMarker']>(
        GroupCore.prototype,
        'loadMarker',
        (original) =>
          function (this: GroupCore, producerId, _, recordOffset) {
            original.call(this, producerId, false, recordOffset);
          },
      ),
  },
];
