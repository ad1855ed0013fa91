/** Resolves the arguments that select groups and partitions. */

import { UserError } from '../../base/user-error.ts';
import type { Admin } from '../../client/admin/admin.ts';
import type { ListedGroup } from '../../client/admin/groups.ts';

export type GroupSelection = {
  readonly group?: readonly string[] | undefined;
  readonly allGroups?: boolean | undefined;
};

export async function selectGroups(
  admin: Admin,
  named: readonly string[],
  options: GroupSelection,
): Promise<string[]> {
  return (await selectListedGroups(admin, named, options)).groupIds;
}

/** Like `selectGroups`, and also returns the listing that `--all-groups` needs. */
export async function selectListedGroups(
  admin: Admin,
  named: readonly string[],
  options: GroupSelection,
): Promise<{ groupIds: string[]; listed: ListedGroup[] }> {
  const groupIds = new Set([...named, ...(options.group ?? [])]);
  if (options.allGroups === true) {
    if (groupIds.size > 0)
      throw new UserError('specify either group ids or --all-groups, not both');
    const listed = await admin.groups.list();
    return { groupIds: listed.map(({ groupId }) => groupId), listed };
  }
  if (groupIds.size === 0) throw new UserError('specify a group id or --all-groups');
  return { groupIds: [...groupIds], listed: [] };
}

/** Parses `orders`, `orders:2` or `orders:0,1`. `partitions` is null if the text names only the topic. */
export function parseTopicArgument(text: string): {
  readonly topic: string;
  readonly partitions: readonly number[] | null;
} {
  const at = text.indexOf(':');
  if (at === -1) return { topic: text, partitions: null };
  const parts = text.slice(at + 1).split(',');
  if (!parts.every((part) => /^[0-9]+$/.test(part))) {
    throw new UserError(`invalid topic "${text}": expected topic or topic:partition,partition`);
  }
  return { topic: text.slice(0, at), partitions: [...new Set(parts.map(Number))] };
}

/** Returns the selected partitions by topic. Throws if a topic or partition does not exist. */
export async function resolvePartitions(
  admin: Admin,
  args: readonly string[],
): Promise<Map<string, number[]>> {
  const byTopic: Map<string, number[]> = new Map();
  for (const argument of args) {
    const { topic: name, partitions } = parseTopicArgument(argument);
    const topic = await admin.topics.withLeaders(name);
    const indexes = topic.partitions.map(({ partitionIndex }) => partitionIndex);
    const missing = partitions?.find((partition) => !indexes.includes(partition));
    if (missing !== undefined) throw new UserError(`${name} has no partition ${missing}`);
    const both = new Set([...(byTopic.get(name) ?? []), ...(partitions ?? indexes)]);
    byTopic.set(
      name,
      [...both].sort((a, b) => a - b),
    );
  }
  return byTopic;
}
