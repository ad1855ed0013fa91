/** Deletes the internal topics of a streams group, together with the group or when its offsets are reset. */

import { UserError } from '../../base/user-error.ts';
import type { Admin } from '../../client/admin/admin.ts';
import { internalTopics } from '../../client/admin/streams-groups.ts';
import { shellWord } from '../../platform/process/shell-word.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import { printNote } from '../output.ts';

type InternalTopicOptions = {
  readonly deleteAllInternalTopics?: boolean | undefined;
  readonly deleteInternalTopic?: readonly string[] | undefined;
};

/** Returns the topics that the options select, and prints a note for each internal topic that is kept. */
export async function findInternalTopics(
  admin: Admin,
  groupId: string,
  { deleteAllInternalTopics, deleteInternalTopic = [] }: InternalTopicOptions,
): Promise<readonly string[]> {
  if (!deleteAllInternalTopics) return deleteInternalTopic;
  const group = await admin.streamsGroups.find(groupId);
  if (group === null) {
    throw new UserError(
      `group ${groupId} is not a streams group. For a Streams application with the classic protocol, ` +
        `use odradek kafka-streams-application-reset --application-id ${shellWord(groupId)} --input-topics TOPICS`,
    );
  }
  const { own, others } = internalTopics(group);
  for (const topic of others)
    printNote(`keeping ${topic}: its name does not match an internal topic of ${groupId}`);
  return [...new Set([...own, ...deleteInternalTopic])];
}

export async function deleteInternalTopics(admin: Admin, topics: readonly string[]): Promise<void> {
  const failures: string[] = [];
  for (const { name: topic, errorCode } of await admin.topics.delete(topics)) {
    if (errorCode === ErrorCode.NONE) printNote(`deleted topic ${topic}`);
    else if (errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
      printNote(`topic ${topic} does not exist`);
    } else failures.push(`topic ${topic} was not deleted (${errorName(errorCode)})`);
  }
  if (failures.length > 0) throw new UserError(failures.join('; '));
}
