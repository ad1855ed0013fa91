/** `odradek topics empty` and `delete-records`: delete the records before an offset and keep the partitions. */

import { UserError } from '../../base/user-error.ts';
import type { Admin } from '../../client/admin/admin.ts';
import type { Deletion } from '../../client/admin/offsets.ts';
import { ALL_RECORDS } from '../../client/admin/offsets.ts';
import { errorText } from '../../client/error-text.ts';
import { partitionsWithLeaders, topicPartitionKey } from '../../client/partition-offsets.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import { resolvePartitions } from '../groups/group-arguments.ts';
import { type OutputOptions, printJson, printTable } from '../output.ts';
import { parseSince } from '../times.ts';

export async function emptyTopics(
  admin: Admin,
  names: readonly string[],
  options: OutputOptions,
): Promise<void> {
  const topics = await admin.topics.allWithLeaders(names);
  const targets = topics.flatMap((topic) => partitionsWithLeaders(topic));
  const everything = targets.map((target) => ({ ...target, beforeOffset: ALL_RECORDS }));
  report(await admin.offsets.deleteRecords(everything), options);
}

export type DeleteRecordsOptions = OutputOptions & {
  readonly beforeOffset?: number | undefined;
  readonly beforeTime?: string | undefined;
};

/** Deletes the records before an offset or a time. Each of `args` is `topic` or `topic:0,1`. */
export async function deleteOldRecords(
  admin: Admin,
  args: readonly string[],
  options: DeleteRecordsOptions,
): Promise<void> {
  const { beforeOffset, beforeTime } = options;
  if ((beforeOffset === undefined) === (beforeTime === undefined)) {
    throw new UserError(
      'specify either --before-offset or --before-time (topics empty deletes all records)',
    );
  }
  const timestampMs = beforeTime === undefined ? null : parseSince(beforeTime, Date.now());
  const partitionsByTopic = await resolvePartitions(admin, args);
  const topics = await admin.topics.allWithLeaders([...partitionsByTopic.keys()]);
  const partitions = topics.flatMap((topic) =>
    partitionsWithLeaders(topic, partitionsByTopic.get(topic.name!)),
  );
  if (timestampMs === null) {
    const targets = partitions.map((partition) => ({ ...partition, beforeOffset: beforeOffset! }));
    report(await admin.offsets.deleteRecords(targets), options);
    return;
  }
  const listed = await admin.offsets.list(partitions, timestampMs);
  const targets = partitions.map((partition) => {
    const { offset, errorCode } = listed.get(topicPartitionKey(partition))!;
    if (errorCode !== ErrorCode.NONE) {
      throw new UserError(`offsets of ${topicPartitionKey(partition)}: ${errorText(errorCode)}`);
    }
    // ListOffsets returns -1 if every record is older than the given time. In that case all records are deleted.
    return { ...partition, beforeOffset: offset < 0 ? ALL_RECORDS : offset };
  });
  report(await admin.offsets.deleteRecords(targets), options);
}

function report(deletions: readonly Deletion[], options: OutputOptions): void {
  const rows = deletions.map(({ topic, partition, firstOffset, errorCode }) => {
    const error = errorCode === ErrorCode.NONE ? null : errorName(errorCode);
    return { topic, partition, firstOffset: error === null ? firstOffset : null, error };
  });
  if (options.json) printJson(rows);
  else {
    printTable(
      ['TOPIC', 'PARTITION', 'FIRST', 'STATUS'],
      rows.map((row) => [row.topic, row.partition, row.firstOffset, row.error ?? 'deleted']),
    );
  }
  const failed = deletions.filter(({ errorCode }) => errorCode !== ErrorCode.NONE);
  if (failed.length === 0) return;
  const isCompacted = failed.some(({ errorCode }) => errorCode === ErrorCode.POLICY_VIOLATION);
  const advice = isCompacted ? ': records cannot be deleted from a compacted topic' : '';
  throw new UserError(
    `deleting records failed for ${failed.length} of ${deletions.length} partitions${advice}`,
  );
}
