/** Resets the offsets of a group that has no members. */

import { types } from 'node:util';
import { Admin } from '../../client/admin/admin.ts';
import type { ResetTarget } from '../../client/admin/offset-resets.ts';
import type { Client } from '../../client/client.ts';
import type { Deadline } from '../deadline.ts';
import type { ResetOptions } from './group-types.ts';
import { type GroupView, noSuchGroupText, readProgress } from './group-view.ts';

/** Throws a `TypeError` for invalid options. A JavaScript caller can pass any type. */
export function checkReset({ to = 'earliest', topics }: ResetOptions): void {
  if (to !== 'earliest' && to !== 'latest' && !isTime(to)) {
    throw new TypeError(`reset: to must be 'earliest', 'latest' or a Date, not ${String(to)}`);
  }
  // Reject a single string for `topics`: it is iterable, so each letter would count as a topic.
  if (typeof topics === 'string') {
    throw new TypeError(`reset: topics must be an array, not ${topics}`);
  }
}

export async function resetGroup(
  client: Client,
  group: GroupView,
  { to = 'earliest', topics: named }: ResetOptions,
  deadline: Deadline,
): Promise<void> {
  const { groupId } = group;
  const topics = named ?? (await topicsOf(client, group));
  if (topics.length === 0) {
    const hint = group.state === 'Dead' ? `; ${await noSuchGroupText(client)}` : '';
    throw new Error(`group ${groupId} has no committed offsets: name the topics to reset${hint}`);
  }
  const target: ResetTarget = isTime(to)
    ? { kind: 'time', timestampMs: to.getTime() }
    : { kind: to };
  const { offsetResets } = new Admin(client);
  const inactive = { groupId, isShareGroup: group.isShareGroup, offsets: new Map() };
  const allPartitions = topics.map((topic) => [topic, null] as const);
  const plan = await offsetResets.plan(inactive, allPartitions, target);
  if (!deadline.isAbandoned) await offsetResets.execute(plan);
}

/** Returns true for a valid `Date`. `instanceof` would miss the Dates of jest, which come from another realm. */
function isTime(to: unknown): to is Date {
  return types.isDate(to) && !Number.isNaN(to.getTime());
}

async function topicsOf(client: Client, group: GroupView): Promise<readonly string[]> {
  const progress = (await readProgress(client, group)) ?? [];
  return [...new Set(progress.map(({ topic }) => topic))];
}
