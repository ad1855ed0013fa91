import { ErrorCode } from '../../protocol/error-codes.ts';
import { RefusedError } from '../kafka-error.ts';
import type { Position } from '../partition-offsets.ts';
import { noPartitionText, type TopicPartition, topicPartitionKey } from '../partition-offsets.ts';

/** The position lies before the start of the log or after its end. `poll` throws it until the caller seeks. */
export class OutOfRangeError extends RefusedError {
  readonly position: Position;

  constructor(position: Position, detail: string = '') {
    const text = `offset ${position.nextOffset} of ${topicPartitionKey(position)} is not in the log`;
    super(text + detail, ErrorCode.OFFSET_OUT_OF_RANGE);
    this.position = position;
  }
}

/** Records that the consumer has read are no longer in the log, as after an unclean leader election (KIP-320). */
export class LogTruncationError extends OutOfRangeError {
  /** The first offset at which the log differs from what was read. */
  readonly divergentOffset: number;

  constructor(
    position: Position,
    divergentOffset: number,
    cause: string = `the log was truncated at offset ${divergentOffset}`,
  ) {
    super(position, `: ${cause}`);
    this.divergentOffset = divergentOffset;
  }
}

/** The position belongs to an earlier topic of the same name, so the consumer has read nothing of the present log. */
export class TopicRecreatedError extends LogTruncationError {
  constructor(position: Position) {
    super(position, 0, `topic ${position.topic} was deleted and recreated`);
  }
}

/** The topic exists, but has no such partition. */
export class UnknownPartitionError extends RefusedError {
  constructor(partition: TopicPartition, partitionCount: number) {
    super(noPartitionText(partition, partitionCount), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  }
}

/** Returns the warning of a task that copies a partition, for the option `onGap`. */
export function gapWarning(partition: TopicPartition): string {
  return (
    `compaction has removed records of ${topicPartitionKey(partition)} before the task read them. If the task was more ` +
    'than delete.retention.ms behind, it has missed tombstones, and its copy keeps those keys'
  );
}
