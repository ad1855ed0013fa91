/** `odradek kafka-consumer-groups --delete` and `--delete-offsets`. */

import type { Admin } from '../../../client/admin/admin.ts';
import type { TopicPartitions } from '../../../client/admin/group-description.ts';
import { ErrorCode, errorName } from '../../../protocol/error-codes.ts';
import { parseTopicArgument } from '../../groups/group-arguments.ts';
import { printLine } from '../../output.ts';
import { printTable } from '../columns.ts';
import type { GroupKind } from './group-tool.ts';

/** The Java exception and its message for each error code. */
const ERRORS: { readonly [code: number]: readonly [string, string] } = {
  [ErrorCode.GROUP_ID_NOT_FOUND]: ['GroupIdNotFoundException', 'The group id does not exist.'],
  [ErrorCode.NON_EMPTY_GROUP]: ['GroupNotEmptyException', 'The group is not empty.'],
  [ErrorCode.INVALID_GROUP_ID]: ['InvalidGroupIdException', 'The group id is invalid.'],
  [ErrorCode.GROUP_AUTHORIZATION_FAILED]: [
    'GroupAuthorizationException',
    'Group authorization failed.',
  ],
  [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION]: [
    'UnknownTopicOrPartitionException',
    'This server does not host this topic-partition.',
  ],
  [ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC]: [
    'GroupSubscribedToTopicException',
    'Deleting offsets of a topic is forbidden while the consumer group is actively subscribed to it.',
  ],
};

export function messageOf(errorCode: number): string {
  return ERRORS[errorCode]?.[1] ?? errorName(errorCode);
}

/** Returns the text that Kafka's tool prints for an error code: the Java exception's class name and its message. */
export function exceptionOf(errorCode: number): string {
  const name = ERRORS[errorCode]?.[0] ?? errorName(errorCode);
  return `org.apache.kafka.common.errors.${name}: ${messageOf(errorCode)}`;
}

export async function deleteGroups(admin: Admin, groupIds: readonly string[]): Promise<void> {
  printDeletions('consumer', await deleteEach(admin, groupIds, async () => null));
}

/** The ids of the deleted groups, and a line of output for each group that was not deleted. */
type Deletions = { readonly deleted: string[]; readonly failures: string[] };

/** Deletes the groups in order. `prepare` runs before each deletion, and returns the reason to refuse it or null. */
export async function deleteEach(
  admin: Admin,
  groupIds: readonly string[],
  prepare: (groupId: string) => Promise<string | null>,
): Promise<Deletions> {
  const deleted: string[] = [];
  const failures: string[] = [];
  for (const groupId of groupIds) {
    let problem = await prepare(groupId);
    if (problem === null) {
      const errorCode = await admin.groups.delete(groupId);
      if (errorCode !== ErrorCode.NONE) problem = exceptionOf(errorCode);
    }
    if (problem === null) deleted.push(groupId);
    else failures.push(`* Group '${groupId}' could not be deleted due to: ${problem}`);
  }
  return { deleted, failures };
}

export function printDeletions(kind: GroupKind, { deleted, failures }: Deletions): void {
  // Kafka's streams tool prints '' for an empty list, and ends the last line with a period.
  const isStreams = kind === 'streams';
  const names = deleted.length > 0 || isStreams ? quoted(deleted) : '';
  if (failures.length === 0) {
    printLine(`Deletion of requested ${kind} groups (${names}) was successful.`);
    return;
  }
  printLine(`\nError: Deletion of some ${kind} groups failed:`);
  for (const failure of failures) printLine(failure);
  if (deleted.length === 0) return;
  printLine(`\nThese ${kind} groups were deleted successfully: ${names}${isStreams ? '.' : ''}`);
}

export function quoted(names: readonly string[]): string {
  return `'${names.join("', '")}'`;
}

export async function deleteGroupOffsets(
  admin: Admin,
  groupId: string,
  args: readonly string[],
): Promise<void> {
  const rows: [string, number | null, string][] = [];
  const topics: TopicPartitions[] = [];
  for (const argument of args) {
    const { topic, partitions } = parseTopicArgument(argument);
    const found = await admin.topics.describeOne(topic);
    if (partitions === null && found.errorCode !== ErrorCode.NONE) {
      rows.push([topic, null, `Error: ${exceptionOf(found.errorCode)}`]);
      continue;
    }
    topics.push({
      topic,
      partitions: partitions ?? found.partitions.map((it) => it.partitionIndex),
    });
  }
  const response = await admin.groups.deleteOffsets(groupId, topics);
  const isRefused = response.errorCode !== ErrorCode.NONE;
  const results = isRefused
    ? topics.flatMap(({ topic, partitions }) =>
        partitions.map((partition) => ({ topic, partition, errorCode: response.errorCode })),
      )
    : response.partitions;
  for (const { topic, partition, errorCode } of results) {
    const status = errorCode === ErrorCode.NONE ? 'Successful' : `Error: ${exceptionOf(errorCode)}`;
    rows.push([topic, partition, status]);
  }
  if (isRefused) printLine(`\nError: ${messageOf(response.errorCode)}`);
  else if (rows.some(([, , status]) => status !== 'Successful')) {
    printLine('\nError: Encountered some partition-level error, see the follow-up details.');
  } else printLine(`Request succeeded for deleting offsets from group ${groupId}.`);
  rows.sort((a, b) => (a[0] === b[0] ? (a[1] ?? 0) - (b[1] ?? 0) : a[0] < b[0] ? -1 : 1));
  printTable([15, 10, { fixed: 15 }], [['TOPIC', 'PARTITION', 'STATUS'], ...rows]);
}
