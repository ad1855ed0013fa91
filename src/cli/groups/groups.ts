/** `odradek groups`: list and delete groups, delete offsets, remove members. */

import { UserError } from '../../base/user-error.ts';
import type { Admin } from '../../client/admin/admin.ts';
import type { MemberIdentity } from '../../client/admin/groups.ts';
import { inputTopics } from '../../client/admin/streams-groups.ts';
import { checkResponse } from '../../client/kafka-error.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import { MissingGroupError } from '../name-suggestions.ts';
import { type OutputOptions, printJson, printLine, printTable } from '../output.ts';
import { type GroupSelection, parseTopicArgument, selectGroups } from './group-arguments.ts';
import { deleteInternalTopics, findInternalTopics } from './internal-topics.ts';

const STATES = [
  'PreparingRebalance',
  'CompletingRebalance',
  'Assigning',
  'Reconciling',
  'NotReady',
  'Stable',
  'Empty',
  'Dead',
];
const TYPES = ['classic', 'consumer', 'share', 'streams'];

type ListOptions = OutputOptions & {
  readonly state?: string | undefined;
  readonly type?: string | undefined;
};

export async function printGroups(admin: Admin, options: ListOptions): Promise<void> {
  const states = parseFilter('state', options.state, STATES);
  const groups = await admin.groups.list({
    states,
    types: parseFilter('type', options.type, TYPES),
  });
  if (options.json) {
    printJson(
      groups.map(({ groupId, groupState, groupType, protocolType }) => ({
        group: groupId,
        state: groupState,
        type: groupType,
        protocolType,
      })),
    );
  } else if (groups.length === 0) printLine('no groups');
  else {
    printTable(
      ['GROUP', 'STATE', 'TYPE', 'PROTOCOL'],
      groups.map((group) => [
        group.groupId,
        group.groupState,
        group.groupType === '' ? null : group.groupType,
        group.protocolType === '' ? null : group.protocolType,
      ]),
    );
  }
}

/**
 * Parses a comma-separated list of group states or types, and throws for an unknown one. Brokers would accept any word
 * and return no groups for it.
 */
function parseFilter(what: string, text: string | undefined, known: readonly string[]): string[] {
  const words = (text ?? '').split(',').map((word) => word.trim());
  return words
    .filter((word) => word !== '')
    .map((word) => {
      const found = known.find((one) => one.toLowerCase() === word.toLowerCase());
      if (found !== undefined) return found;
      throw new UserError(`unknown group ${what} "${word}": expected one of ${known.join(', ')}`);
    });
}

export async function deleteGroup(
  admin: Admin,
  named: readonly string[],
  options: OutputOptions &
    GroupSelection & { readonly deleteAllInternalTopics?: boolean | undefined },
): Promise<void> {
  const groupIds = await selectGroups(admin, named, options);
  const rows: { group: string; deleted: boolean; error: string | null }[] = [];
  const refusals: UserError[] = [];
  // As in Kafka's tool, a group that cannot be deleted does not stop the others.
  for (const group of groupIds) {
    const topics = options.deleteAllInternalTopics
      ? await findInternalTopics(admin, group, options)
      : [];
    const errorCode = await admin.groups.delete(group);
    if (errorCode === ErrorCode.NONE) await deleteInternalTopics(admin, topics);
    const deleted = errorCode === ErrorCode.NONE;
    rows.push({ group, deleted, error: deleted ? null : errorName(errorCode) });
    if (!deleted) refusals.push(deletionError(group, errorCode));
  }
  if (options.json) printJson(rows);
  else for (const { group, deleted } of rows) if (deleted) printLine(`deleted ${group}`);
  if (refusals.length === 1) throw refusals[0];
  if (refusals.length > 1) throw new UserError(refusals.map(({ message }) => message).join('; '));
}

function deletionError(groupId: string, errorCode: number): UserError {
  if (errorCode === ErrorCode.GROUP_ID_NOT_FOUND) return new MissingGroupError(groupId);
  if (errorCode === ErrorCode.NON_EMPTY_GROUP) {
    return new UserError(`group ${groupId} still has members (${errorName(errorCode)})`);
  }
  return new UserError(`group ${groupId} was not deleted (${errorName(errorCode)})`);
}

function oneGroup(named: string | undefined, option: string | undefined): string {
  const groupId = named ?? option;
  if (groupId === undefined || (named !== undefined && option !== undefined)) {
    throw new UserError('specify exactly one group id');
  }
  return groupId;
}

type DeleteOffsetsOptions = OutputOptions & {
  readonly group?: string | undefined;
  readonly topic: readonly string[];
  /** An alias of `topic`. */
  readonly inputTopic: readonly string[];
  readonly allInputTopics?: boolean | undefined;
};

export async function deleteGroupOffsets(
  admin: Admin,
  group: string | undefined,
  options: DeleteOffsetsOptions,
): Promise<void> {
  const groupId = oneGroup(group, options.group);
  const named = [...options.topic, ...options.inputTopic];
  if (named.length > 0 === (options.allInputTopics === true)) {
    throw new UserError('specify either --topic or, for a streams group, --all-input-topics');
  }
  if (!options.allInputTopics && (await admin.shareGroups.find(groupId)) !== null) {
    return deleteShareOffsets(admin, groupId, named, options);
  }
  const committed = await admin.groups.offsetsByTopic(groupId);
  if (options.allInputTopics) {
    const group = await admin.streamsGroups.find(groupId);
    if (group === null) throw new UserError(`group ${groupId} is not a streams group: use --topic`);
    named.push(...[...inputTopics(group)].filter((topic) => committed.has(topic)));
  }
  const topics = named.map((argument) => {
    const { topic, partitions } = parseTopicArgument(argument);
    return { topic, partitions: partitions ?? [...(committed.get(topic)?.keys() ?? [])] };
  });
  const empty = topics.find(({ partitions }) => partitions.length === 0);
  if (empty !== undefined) {
    // A topic has no committed offsets. Check whether the whole group is missing, to report the right error.
    const { state } = await admin.groups.describeConsumerOrStreams(groupId);
    if (state === 'Dead' && committed.size === 0) throw new MissingGroupError(groupId);
    throw new UserError(`group ${groupId} has no offsets for topic ${empty.topic}`);
  }
  const response = await admin.groups.deleteOffsets(groupId, topics);
  if (response.errorCode === ErrorCode.GROUP_ID_NOT_FOUND) throw new MissingGroupError(groupId);
  if (response.errorCode === ErrorCode.NON_EMPTY_GROUP) {
    throw new UserError(
      `group ${groupId} has members whose subscriptions are unknown: its offsets cannot be deleted ` +
        'while it is active (NON_EMPTY_GROUP)',
    );
  }
  checkResponse(`deleting offsets of group ${groupId}`, response.errorCode, null);
  const rows = response.partitions.map(({ topic, partition, errorCode }) => {
    return { topic, partition, error: errorCode === ErrorCode.NONE ? null : errorName(errorCode) };
  });
  if (options.json) printJson(rows.map((row) => ({ group: groupId, ...row })));
  else {
    printTable(
      ['TOPIC', 'PARTITION', 'STATUS'],
      rows.map(({ topic, partition, error }) => [topic, partition, error ?? 'deleted']),
    );
  }
  checkRows(rows, 'offsets were not deleted');
}

async function deleteShareOffsets(
  admin: Admin,
  groupId: string,
  topics: readonly string[],
  options: OutputOptions,
): Promise<void> {
  const partitions = topics.find((topic) => topic.includes(':'));
  if (partitions !== undefined) {
    throw new UserError(
      `${partitions}: the offsets of a share group can only be deleted for a whole topic`,
    );
  }
  const response = await admin.shareGroups.deleteOffsets(groupId, topics);
  checkResponse(`offsets of group ${groupId}`, response.errorCode, response.errorMessage);
  const rows = response.responses.map(({ topicName: topic, errorCode }) => {
    return { topic, error: errorCode === ErrorCode.NONE ? null : errorName(errorCode) };
  });
  if (options.json) printJson(rows.map((row) => ({ group: groupId, ...row })));
  else
    printTable(
      ['TOPIC', 'STATUS'],
      rows.map(({ topic, error }) => [topic, error ?? 'deleted']),
    );
  checkRows(rows, 'offsets were not deleted');
}

function checkRows(rows: readonly { readonly error: string | null }[], failure: string): void {
  const failed = rows.filter(({ error }) => error !== null).length;
  if (failed > 0) throw new UserError(`${failed} of ${rows.length} ${failure}`);
}

type RemoveMembersOptions = OutputOptions & {
  readonly group?: string | undefined;
  readonly member: readonly string[];
  readonly instance: readonly string[];
  readonly all?: boolean | undefined;
};

const REASON = 'removed with odradek groups remove-members';

export async function removeMembers(
  admin: Admin,
  named: string | undefined,
  options: RemoveMembersOptions,
): Promise<void> {
  const groupId = oneGroup(named, options.group);
  const members: MemberIdentity[] = [
    ...options.instance.map((instanceId) => ({ instanceId })),
    ...options.member.map((memberId) => ({ memberId })),
  ];
  if (members.length > 0 === (options.all === true)) {
    throw new UserError('specify members with --member or --instance, or use --all');
  }
  const group = await admin.groups.describe(groupId);
  if (group.type === 'share' || group.type === 'streams') {
    throw new UserError(
      `members of a ${group.type} group cannot be removed: stop the client instead`,
    );
  }
  if (group.state === 'Dead') throw new MissingGroupError(groupId);
  if (options.all) {
    for (const { memberId, instanceId } of group.members) {
      members.push(instanceId === null ? { memberId } : { instanceId });
    }
  }
  if (members.length === 0) throw new UserError(`group ${groupId} has no members`);
  const results = await admin.groups.removeMembers(groupId, members, REASON);
  const rows = results.map(({ memberId, groupInstanceId, errorCode }) => ({
    member: memberId === '' ? null : memberId,
    instance: groupInstanceId,
    error: errorCode === ErrorCode.NONE ? null : errorName(errorCode),
  }));
  if (options.json) printJson(rows.map((row) => ({ group: groupId, ...row })));
  else {
    printTable(
      ['MEMBER', 'INSTANCE', 'STATUS'],
      rows.map(({ member, instance, error }) => [member, instance, error ?? 'removed']),
    );
  }
  checkRows(rows, 'members were not removed');
}
