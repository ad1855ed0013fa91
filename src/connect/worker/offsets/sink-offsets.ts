/** The offsets of a sink connector, which are those of its consumer group, in the form of the REST API. */
import type { GroupAdmin } from '../../../client/admin/groups.ts';
import { checkResponse } from '../../../client/kafka-error.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { InvalidOffsetsError } from '../../data/positions.ts';
import type { Position, TopicPartition } from '../../data/record.ts';

/** A null `offset` removes the committed one. */
export type SinkOffsetChange = TopicPartition & { readonly offset: number | null };

export async function readSinkOffsets(groups: GroupAdmin, groupId: string): Promise<Position[]> {
  return (await groups.offsets(groupId)).map(({ topic, partition, offset }) => ({
    partition: { kafka_partition: partition, kafka_topic: topic },
    offset: { kafka_offset: offset },
  }));
}

/** @throws {InvalidOffsetsError} */
export function parseSinkPosition({ partition, offset }: Position): SinkOffsetChange {
  const { kafka_topic: topic, kafka_partition: index } = partition;
  if (topic == null || index == null) {
    throw new InvalidOffsetsError(
      "The partition for a sink connector offset must contain the keys 'kafka_topic' and 'kafka_partition'",
    );
  }
  const place = { topic: String(topic), partition: parseInteger('Partition', index, 2 ** 31 - 1) };
  if (offset === null) return { offset, ...place };
  if (offset['kafka_offset'] === undefined) {
    throw new InvalidOffsetsError(
      "The offset for a sink connector should either be null or contain the key 'kafka_offset'",
    );
  }
  return {
    offset: parseInteger('Offset', offset['kafka_offset'], Number.MAX_SAFE_INTEGER),
    ...place,
  };
}

export async function alterSinkOffsets(
  groups: GroupAdmin,
  groupId: string,
  changes: readonly SinkOffsetChange[],
): Promise<void> {
  const stored = changes.flatMap(({ offset, ...place }) =>
    offset === null ? [] : [{ offset, ...place }],
  );
  if (stored.length > 0) await groups.alterOffsets(groupId, stored);
  const removed = changes.filter(({ offset }) => offset === null);
  if (removed.length === 0) return;
  const topics = removed.map(({ topic, partition }) => ({ topic, partitions: [partition] }));
  const deletion = await groups.deleteOffsets(groupId, topics);
  for (const { errorCode } of [deletion, ...deletion.partitions]) {
    checkGroupChange(`deleting offsets of group ${groupId}`, errorCode);
  }
}

export async function resetSinkOffsets(groups: GroupAdmin, groupId: string): Promise<void> {
  checkGroupChange(`deleting group ${groupId}`, await groups.delete(groupId));
}

function checkGroupChange(what: string, errorCode: number): void {
  if (errorCode !== ErrorCode.GROUP_ID_NOT_FOUND) checkResponse(what, errorCode);
}

function parseInteger(what: 'Partition' | 'Offset', value: unknown, max: number): number {
  if (/^\d+$/.test(String(value)) && Number(value) <= max) return Number(value);
  const expected = /^-?\d+$/.test(String(value)) ? `between 0 and ${max}` : 'integers';
  throw new InvalidOffsetsError(
    `Failed to parse the following Kafka ${what.toLowerCase()} value in the provided offsets: '${value}'. ` +
      `${what} values for sink connectors need to be ${expected}.`,
  );
}
