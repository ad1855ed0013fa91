/**
 * Handles AddPartitionsToTxn and AddOffsetsToTxn. A partition must be added before a transaction writes to it, so that
 * it receives the transaction's marker. A verify-only request just checks that it has been added (KIP-890).
 */
import { getOrMake } from '../../../base/collections/maps.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { NO_PRODUCER_ID } from '../../../protocol/records/record-batch.ts';
import { nextUpdateMs } from './prepare-times.ts';
import type { AddPartitionsCommand, AddPartitionsReply } from './transaction-command.ts';
import {
  isPrepared,
  type TransactionMetadata,
  TransactionStatus,
  type TransactionTopic,
} from './transaction-hard.ts';
import type { Decision } from './transaction-state.ts';
import { lastProducerEpochOf, transition } from './transition.ts';

export function addPartitions(d: Decision, command: AddPartitionsCommand): void {
  const metadata = d.hard.metadataById.get(command.transactionalId);
  const errorCode = validate(metadata, command);
  if (metadata === undefined || errorCode !== ErrorCode.NONE) {
    reply(d, command, addPartitionsReply(command.topics, errorCode));
    return;
  }
  if (command.isVerifyOnly) {
    reply(d, command, verify(metadata, command.topics));
    return;
  }
  const topics = union(metadata.topics, command.topics);
  const isOngoing = metadata.status === TransactionStatus.ONGOING;
  if (!isOngoing || topics !== metadata.topics) {
    transition(d, command.transactionalId, lastProducerEpochOf(d, command.transactionalId), {
      ...metadata,
      previousProducerId: metadata.producerId,
      nextProducerId: NO_PRODUCER_ID,
      status: TransactionStatus.ONGOING,
      topics,
      startTimestampMs: isOngoing ? metadata.startTimestampMs : d.wallMs,
      lastUpdateTimestampMs: nextUpdateMs(metadata, command.clientTransactionVersion, d.wallMs),
      clientTransactionVersion: command.clientTransactionVersion,
    });
  }
  reply(d, command, addPartitionsReply(command.topics, ErrorCode.NONE));
}

function validate(
  metadata: TransactionMetadata | undefined,
  command: AddPartitionsCommand,
): ErrorCode {
  if (metadata === undefined) return ErrorCode.INVALID_PRODUCER_ID_MAPPING;
  // Check for a prepared transaction before checking the producer id: the producer may already use the new id from its
  // last EndTxn, which the metadata adopts only after the markers are written.
  if (!command.isVerifyOnly && isPrepared(metadata)) return ErrorCode.CONCURRENT_TRANSACTIONS;
  if (metadata.producerId !== command.producerId) return ErrorCode.INVALID_PRODUCER_ID_MAPPING;
  if (metadata.producerEpoch !== command.producerEpoch) return ErrorCode.PRODUCER_FENCED;
  return isPrepared(metadata) ? ErrorCode.CONCURRENT_TRANSACTIONS : ErrorCode.NONE;
}

/**
 * Checks that each partition has been added to the transaction. A partition that has not gets TRANSACTION_ABORTABLE, so
 * that the client can abort and continue (KIP-890).
 */
function verify(
  metadata: TransactionMetadata,
  topics: readonly TransactionTopic[],
): AddPartitionsReply {
  const known = partitionsByTopic(metadata.topics, topics);
  return {
    errorCode: ErrorCode.NONE,
    topics: topics.map(({ topic, partitions }) => ({
      name: topic,
      partitions: partitions.map((partitionIndex) => ({
        partitionIndex,
        errorCode: known.get(topic)?.has(partitionIndex)
          ? ErrorCode.NONE
          : ErrorCode.TRANSACTION_ABORTABLE,
      })),
    })),
  };
}

/** Returns the union of the partitions. If nothing is new, the result is the `known` array itself. */
function union(
  known: readonly TransactionTopic[],
  added: readonly TransactionTopic[],
): readonly TransactionTopic[] {
  const joined = partitionsByTopic(known, added);
  let hasGrown = false;
  for (const { topic, partitions } of added) {
    for (const partition of partitions) {
      const ofTopic = getOrMake(joined, topic, () => new Set<number>());
      hasGrown ||= !ofTopic.has(partition);
      ofTopic.add(partition);
    }
  }
  if (!hasGrown) return known;
  const result = new Map(known.map((it) => [it.topic, it]));
  for (const [topic, partitions] of joined)
    result.set(topic, { topic, partitions: [...partitions] });
  return [...result.values()];
}

/** Returns the known partitions of the topics that a request names. */
function partitionsByTopic(
  known: readonly TransactionTopic[],
  asked: readonly TransactionTopic[],
): Map<string, Set<number>> {
  const names = new Set(asked.map(({ topic }) => topic));
  const named = known.filter(({ topic }) => names.has(topic));
  return new Map(named.map(({ topic, partitions }) => [topic, new Set(partitions)]));
}

export function addPartitionsReply(
  topics: readonly TransactionTopic[],
  errorCode: ErrorCode,
): AddPartitionsReply {
  return {
    errorCode,
    topics: topics.map(({ topic, partitions }) => ({
      name: topic,
      partitions: partitions.map((partitionIndex) => ({ partitionIndex, errorCode })),
    })),
  };
}

function reply(d: Decision, command: AddPartitionsCommand, response: AddPartitionsReply): void {
  d.out.replies.push({ ticket: command.ticket, response });
}
