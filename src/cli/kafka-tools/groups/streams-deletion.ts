/** `odradek kafka-streams-groups --delete` and `--delete-offsets`. */
import type { Admin } from '../../../client/admin/admin.ts';
import { inputTopics, internalTopics } from '../../../client/admin/streams-groups.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { printLine } from '../../output.ts';
import {
  deleteEach,
  deleteGroupOffsets,
  exceptionOf,
  printDeletions,
  quoted,
} from './group-deletion.ts';

export async function deleteStreamsGroups(
  admin: Admin,
  groupIds: readonly string[],
  hasTopics: boolean,
): Promise<void> {
  const groups = await admin.groups.list({ types: ['streams'] });
  const stateById = new Map(groups.map(({ groupId, groupState }) => [groupId, groupState]));
  const topicsById: Map<string, readonly string[]> = new Map();
  const deletions = await deleteEach(admin, groupIds, async (groupId) => {
    const state = stateById.get(groupId);
    if (state === undefined) {
      const name = 'java.lang.IllegalArgumentException';
      return `${name}: Group '${groupId}' does not exist or is not a streams group.`;
    }
    if (state !== 'Empty') {
      const name = 'org.apache.kafka.common.errors.GroupNotEmptyException';
      return `${name}: Streams group '${groupId}' is not EMPTY.`;
    }
    const topics = hasTopics ? await findInternalTopics(admin, groupId) : [];
    if (topics.length > 0) topicsById.set(groupId, topics);
    return null;
  });
  const topicFailures = await deleteInternalTopics(admin, deletions.deleted, topicsById);
  printDeletions('streams', deletions);
  const withTopics = deletions.deleted.filter((groupId) => topicsById.has(groupId));
  if (topicFailures.length > 0) {
    printLine('Deletion of some associated internal topics failed:');
    for (const failure of topicFailures) printLine(failure);
  } else if (withTopics.length > 0) {
    const names = quoted(withTopics);
    printLine(
      `Deletion of associated internal topics of the streams groups (${names}) was successful.`,
    );
  }
}

async function deleteInternalTopics(
  admin: Admin,
  groupIds: readonly string[],
  topicsById: ReadonlyMap<string, readonly string[]>,
): Promise<string[]> {
  const failures: string[] = [];
  for (const groupId of groupIds) {
    const results = await admin.topics.delete(topicsById.get(groupId) ?? []);
    const failed = results.filter(({ errorCode }) => errorCode !== ErrorCode.NONE);
    for (const { name: topic } of failed) printLine(`Failed to delete internal topic: ${topic}`);
    if (failed.length === 0) continue;
    const why = exceptionOf(failed[0]!.errorCode);
    failures.push(
      `* Internal topics of the streams group '${groupId}' could not be deleted due to: ${why}`,
    );
  }
  return failures;
}

/**
 * Returns the internal topics of a streams group that are named after its application id and can therefore be deleted
 * with the group. Prints an error for each internal topic with a different name.
 */
export async function findInternalTopics(admin: Admin, groupId: string): Promise<string[]> {
  const group = await admin.streamsGroups.find(groupId);
  if (group === null) return [];
  const { own, others } = internalTopics(group);
  for (const topic of others) {
    const what = `The internal topic '${topic}' is not inferred as internal`;
    printLine(`\nError: ${what} and thus will not be deleted with the group '${groupId}'.`);
  }
  return own;
}

/** Deletes committed offsets. Each of `topics` is `topic` or `topic:0,1`, and null selects all input topics. */
export async function deleteStreamsOffsets(
  admin: Admin,
  groupId: string,
  topics: readonly string[] | null,
): Promise<void> {
  await deleteGroupOffsets(admin, groupId, topics ?? (await committedInputs(admin, groupId)));
}

/** Returns the input partitions that have committed offsets, as `topic:0,1`. */
export async function committedInputs(admin: Admin, groupId: string): Promise<string[]> {
  const group = await admin.streamsGroups.find(groupId);
  const inputs = group === null ? new Set<string>() : inputTopics(group);
  const committed = await admin.groups.offsetsByTopic(groupId);
  return [...committed]
    .filter(([topic]) => inputs.has(topic))
    .map(([topic, offsets]) => `${topic}:${[...offsets.keys()].join(',')}`);
}
