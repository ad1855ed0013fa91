/** `odradek kafka-streams-groups --reset-offsets`. */
import type { Admin } from '../../../client/admin/admin.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { resolvePartitions } from '../../groups/group-arguments.ts';
import { type Reset, runReset } from '../../groups/group-reset.ts';
import { printLine } from '../../output.ts';
import { printColumns } from '../columns.ts';
import type { ToolOptions } from '../tool-options.ts';
import { exceptionOf } from './group-deletion.ts';
import { printActiveGroup, printCsv, requireScopeAndTarget, resetOptions } from './offset-reset.ts';
import { committedInputs, findInternalTopics } from './streams-deletion.ts';

export async function resetStreamsOffsets(
  admin: Admin,
  groupIds: readonly string[],
  options: ToolOptions,
): Promise<void> {
  requireScopeAndTarget(options, ['input-topic', 'all-input-topics', 'from-file']);
  const resets: Reset[] = [];
  for (const groupId of groupIds) {
    const { state } = await admin.groups.describeForReset(groupId);
    if (state !== 'Empty' && state !== 'Dead') {
      printActiveGroup(groupId, state);
      continue;
    }
    const own = await resetOne(admin, groupId, options);
    // Without its state, an application whose offsets were not reset would compute wrong results.
    if (own === null) continue;
    resets.push(...own);
    if (options.has('execute') && state === 'Empty') await deleteTopics(admin, groupId, options);
  }
  if (options.has('export')) printCsv(resets, options.all('group').length !== 1);
  else printResets(resets, groupIds.length > 0);
}

/** Returns null if the reset was refused. */
async function resetOne(
  admin: Admin,
  groupId: string,
  options: ToolOptions,
): Promise<Reset[] | null> {
  const target = resetOptions(options);
  if (options.has('from-file')) return runReset(admin, [groupId], target);
  const topic = options.has('all-input-topics')
    ? await committedInputs(admin, groupId)
    : await findCommitted(admin, groupId, options.all('input-topic'));
  if (topic === null) return null;
  return topic.length === 0 ? [] : runReset(admin, [groupId], { ...target, topic });
}

/**
 * Returns `topics` if the group has a committed offset for each of their partitions. Otherwise it prints an error and
 * returns null.
 */
async function findCommitted(
  admin: Admin,
  groupId: string,
  topics: readonly string[],
): Promise<readonly string[] | null> {
  const committed = await admin.groups.offsetsByTopic(groupId);
  for (const [topic, partitions] of await resolvePartitions(admin, topics)) {
    if (partitions.every((partition) => committed.get(topic)?.has(partition))) continue;
    printLine(`\nError: One or more topics are not part of the group '${groupId}'.`);
    return null;
  }
  return topics;
}

async function deleteTopics(admin: Admin, groupId: string, options: ToolOptions): Promise<void> {
  const topics = options.has('delete-all-internal-topics')
    ? await findInternalTopics(admin, groupId)
    : options.all('delete-internal-topic');
  const results = await admin.topics.delete(topics);
  const failed = results.find(({ errorCode }) => errorCode !== ErrorCode.NONE)?.errorCode;
  if (failed === undefined) return;
  const what = `Deleting internal topics for group '${groupId}' failed`;
  const isMissing = failed === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  const why = isMissing ? 'because the topics do not exist.' : `due to ${exceptionOf(failed)}`;
  printLine(`\nError: ${what} ${why}`);
}

function printResets(resets: readonly Reset[], hasHeadings: boolean): void {
  const rows = resets.map((it) => [it.group, it.topic, it.partition, it.newOffset]);
  const widths = [30, 30, 10, 15].map((fixed) => ({ fixed }));
  printLine('');
  if (hasHeadings) printColumns(widths, [['GROUP', 'TOPIC', 'PARTITION', 'NEW-OFFSET'], ...rows]);
}
