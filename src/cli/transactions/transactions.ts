/** `odradek transactions`: the commands, options and columns of kafka-transactions.sh, except `find-hanging`. */

import { UserError } from '../../base/user-error.ts';
import type { Admin } from '../../client/admin/admin.ts';
import type { AbortMarker, DescribedTransaction } from '../../client/admin/transactions.ts';
import { NO_OFFSET } from '../../client/admin/transactions.ts';
import { checkResponse } from '../../client/kafka-error.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { DescribeProducersResponseProducerState as ProducerState } from '../../protocol/generated/describe-producers.ts';
import { type OutputOptions, printJson, printLine, printTable } from '../output.ts';

export type ListOptions = OutputOptions & {
  readonly state: readonly string[];
  readonly producerId: readonly number[];
  readonly durationFilter?: number | undefined;
  readonly transactionalIdPattern?: string | undefined;
};

export async function printTransactions(admin: Admin, options: ListOptions): Promise<void> {
  const transactions = await admin.transactions.list({
    states: options.state,
    producerIds: options.producerId,
    durationMs: options.durationFilter,
    idPattern: options.transactionalIdPattern,
  });
  if (options.json) printJson(transactions);
  else if (transactions.length === 0) printLine('no transactions');
  else {
    printTable(
      ['TRANSACTIONAL-ID', 'COORDINATOR', 'PRODUCER-ID', 'STATE'],
      transactions.map((it) => [it.transactionalId, it.coordinator, it.producerId, it.state]),
    );
  }
}

async function getTransaction(
  admin: Admin,
  transactionalId: string,
): Promise<DescribedTransaction> {
  const found = await admin.transactions.find(transactionalId);
  if (found === null) throw new UserError(`transactional id ${transactionalId} does not exist`);
  return found;
}

export async function describeTransaction(
  admin: Admin,
  options: OutputOptions & { readonly transactionalId: string },
): Promise<void> {
  const described = await getTransaction(admin, options.transactionalId);
  if (options.json) {
    printJson(described);
    return;
  }
  const { partitions, ...rest } = described;
  const headings = ['COORDINATOR', 'TRANSACTIONAL-ID', 'PRODUCER-ID', 'PRODUCER-EPOCH', 'STATE'];
  printTable(
    [...headings, 'TIMEOUT-MS', 'START-TIME-MS', 'DURATION-MS', 'PARTITIONS'],
    [[...Object.values(rest), partitions.length === 0 ? null : partitions.join(',')]],
  );
}

export type PartitionOptions = OutputOptions & {
  readonly topic: string;
  readonly partition: number;
};

export async function printProducers(
  admin: Admin,
  options: PartitionOptions & { readonly brokerId?: number | undefined },
): Promise<void> {
  const { topic, partition } = options;
  const brokerId = options.brokerId ?? (await leaderOf(admin, topic, partition));
  const producers = await fetchProducers(admin, brokerId, topic, partition);
  if (options.json) {
    printJson(producers);
  } else if (producers.length === 0) {
    printLine(`no active producers on ${topic}-${partition}`);
  } else {
    const headings = ['PRODUCER-ID', 'PRODUCER-EPOCH', 'LATEST-COORDINATOR-EPOCH', 'LAST-SEQUENCE'];
    printTable(
      [...headings, 'LAST-TIMESTAMP', 'CURRENT-TRANSACTION-START-OFFSET'],
      producers.map((producer) => [
        producer.producerId,
        producer.producerEpoch,
        producer.coordinatorEpoch,
        producer.lastSequence,
        producer.lastTimestamp,
        producer.currentTxnStartOffset === NO_OFFSET ? null : producer.currentTxnStartOffset,
      ]),
    );
  }
}

export async function leaderOf(admin: Admin, topic: string, partition: number): Promise<number> {
  const { partitions } = await admin.topics.withLeaders(topic);
  const found = partitions.find(({ partitionIndex }) => partitionIndex === partition);
  if (found === undefined) throw new UserError(`${topic} has no partition ${partition}`);
  return found.leaderId;
}

export async function fetchProducers(
  admin: Admin,
  brokerId: number,
  topic: string,
  partition: number,
): Promise<ProducerState[]> {
  const [found] = await admin.transactions.producers(brokerId, [{ topic, partition }]);
  return found!.producers;
}

export type AbortOptions = PartitionOptions & {
  readonly startOffset?: number | undefined;
  readonly producerId?: number | undefined;
  readonly producerEpoch?: number | undefined;
  readonly coordinatorEpoch?: number | undefined;
};

/** Aborts a hanging transaction by writing its marker directly. */
export async function abortTransaction(admin: Admin, options: AbortOptions): Promise<void> {
  const { topic, partition } = options;
  const leaderId = await leaderOf(admin, topic, partition);
  const marker = await markerOf(admin, leaderId, options);
  const what = `the transaction of producer ${marker.producerId} on ${topic}-${partition}`;
  const errorCode = await admin.transactions.abort(leaderId, { topic, partition }, marker);
  if (errorCode === ErrorCode.INVALID_PRODUCER_EPOCH) {
    throw new UserError(
      `cannot abort ${what}: producer epoch ${marker.producerEpoch} is not the current epoch`,
    );
  }
  if (errorCode === ErrorCode.TRANSACTION_COORDINATOR_FENCED) {
    throw new UserError(
      `cannot abort ${what}: coordinator epoch ${marker.coordinatorEpoch} is fenced by a newer coordinator`,
    );
  }
  checkResponse(`aborting ${what}`, errorCode, null);
  if (options.json) printJson({ topic, partition, ...marker, aborted: true });
  else printLine(`aborted ${what}`);
}

async function markerOf(
  admin: Admin,
  leaderId: number,
  options: AbortOptions,
): Promise<AbortMarker> {
  const { topic, partition, startOffset, producerId, producerEpoch, coordinatorEpoch } = options;
  if (startOffset === undefined) {
    if (producerId === undefined) {
      throw new UserError(
        'specify the transaction with --start-offset, ' +
          'or with --producer-id, --producer-epoch and --coordinator-epoch',
      );
    }
    if (producerEpoch === undefined) throw new UserError('--producer-epoch is missing');
    if (coordinatorEpoch === undefined) throw new UserError('--coordinator-epoch is missing');
    return { producerId, producerEpoch, coordinatorEpoch: Math.max(coordinatorEpoch, 0) };
  }
  const producers = await fetchProducers(admin, leaderId, topic, partition);
  const found = producers.find(
    ({ currentTxnStartOffset }) => currentTxnStartOffset === startOffset,
  );
  if (found === undefined) {
    throw new UserError(
      `no open transaction starts at offset ${startOffset} of ${topic}-${partition}`,
    );
  }
  return {
    producerId: found.producerId,
    producerEpoch: found.producerEpoch,
    // The coordinator epoch is -1 before the producer's first marker. Send 0 then, which fences no coordinator.
    coordinatorEpoch: Math.max(found.coordinatorEpoch, 0),
  };
}

/**
 * Fences the producer, which aborts its open transaction. An unknown transactional id is rejected first, because
 * fencing would create that id.
 */
export async function forceTerminate(
  admin: Admin,
  options: OutputOptions & { readonly transactionalId: string },
): Promise<void> {
  const { transactionalId } = options;
  const before = await getTransaction(admin, transactionalId);
  const { producerId, producerEpoch } = await admin.transactions.fence(transactionalId);
  const { state } = before;
  if (options.json) printJson({ transactionalId, stateBefore: state, producerId, producerEpoch });
  else {
    const what = state === 'Ongoing' ? 'aborted the transaction and fenced' : 'fenced';
    printLine(`${what} the producer of ${transactionalId}, which was ${state}`);
  }
}
