/** `odradek partitions elect`: shows the partitions that need a leader election, and holds it with `--execute`. */

import { countText } from '../../base/text/plural.ts';
import { UserError } from '../../base/user-error.ts';
import type { Admin } from '../../client/admin/admin.ts';
import type { ElectionType, PartitionResult } from '../../client/admin/partitions.ts';
import { checkResponse } from '../../client/kafka-error.ts';
import { type TopicPartition, topicPartitionKey } from '../../client/partition-offsets.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { type OutputOptions, printJson, printNote, printTable } from '../output.ts';
import { checkPartitionResults } from './reassignments.ts';
import { selectPartitions } from './select-partitions.ts';

type ElectOptions = OutputOptions & {
  readonly unclean?: boolean | undefined;
  readonly execute?: boolean | undefined;
};

export async function electLeaders(
  admin: Admin,
  args: readonly string[],
  { unclean = false, execute = false, json = false }: ElectOptions,
): Promise<void> {
  const selected = await selectPartitions(admin, args);
  const needed = selected.filter(({ leaderId, replicas }) =>
    unclean ? leaderId < 0 : leaderId !== replicas[0],
  );
  const rows = needed.map(({ topic, partition, leaderId, replicas, isr }) => {
    return { topic, partition, leader: leaderId < 0 ? null : leaderId, replicas, isr };
  });
  if (json) printJson(rows);
  else if (rows.length > 0) {
    printTable(
      ['TOPIC', 'PARTITION', 'LEADER', 'REPLICAS', 'ISR'],
      rows.map((it) => [
        it.topic,
        it.partition,
        it.leader,
        it.replicas.join(),
        it.isr.join() || null,
      ]),
    );
  }
  if (needed.length === 0) {
    printNote(
      unclean ? 'every partition has a leader' : 'every partition is led by its preferred leader',
    );
    return;
  }
  if (unclean)
    printNote('warning: an unclean election loses the records that the new leader does not have');
  if (!execute) {
    printNote('dry run: nothing was changed. Use --execute to hold the elections');
    return;
  }
  const failed = await elect(admin, unclean ? 'unclean' : 'preferred', needed);
  printNote(`elected ${countText(needed.length - failed.length, 'leader')}`);
  checkPartitionResults('electing a leader for', failed);
}

/** Makes the first of each partition's new replicas its leader. A reassignment alone keeps a leader that is still a replica. */
export async function electAfterMove(
  admin: Admin,
  partitions: readonly TopicPartition[],
): Promise<void> {
  const [first, ...others] = await elect(admin, 'preferred', partitions);
  if (first === undefined) return;
  const more = others.length === 0 ? '' : ` and ${others.length} more`;
  throw new UserError(
    `the replicas have moved, but the preferred leader of ${topicPartitionKey(first)}${more} could not be elected: ` +
      'run "odradek partitions elect"',
  );
}

/** Holds the elections, and returns those that failed. */
async function elect(
  admin: Admin,
  type: ElectionType,
  partitions: readonly TopicPartition[],
): Promise<PartitionResult[]> {
  const { errorCode, results } = await admin.partitions.electLeaders(type, partitions);
  checkResponse('electing leaders', errorCode);
  return results.filter(
    (it) => it.errorCode !== ErrorCode.NONE && it.errorCode !== ErrorCode.ELECTION_NOT_NEEDED,
  );
}
