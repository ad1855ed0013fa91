/** The option checks, listing and error reporting that the consumer, share and streams group tools have in common. */

import { UserError } from '../../../base/user-error.ts';
import type { Admin } from '../../../client/admin/admin.ts';
import type { ListedGroup } from '../../../client/admin/groups.ts';
import { printLine } from '../../output.ts';
import { printColumns } from '../columns.ts';
import { withToolAdmin } from '../kafka-tool.ts';
import { type ToolOptions, UsageError } from '../tool-options.ts';

export const ACTIONS: readonly string[] = [
  'list',
  'describe',
  'delete',
  'reset-offsets',
  'delete-offsets',
];

export type GroupKind = 'consumer' | 'share' | 'streams';

/** Runs the action, and prints a failure as Kafka's tools do. Returns whether the action succeeded. */
export async function tryAction(
  kind: GroupKind,
  options: ToolOptions,
  action: (admin: Admin, options: ToolOptions) => Promise<void>,
): Promise<boolean> {
  try {
    await withToolAdmin(options, (admin) => action(admin, options));
    return true;
  } catch (error) {
    if (!(error instanceof UserError) || error instanceof UsageError) throw error;
    printLine(`\nError: Executing ${kind} group command failed due to ${error.message}`);
    return false;
  }
}

export function forAction(
  action: string,
  options: readonly string[],
): { [option: string]: string[] } {
  return Object.fromEntries(options.map((option) => [option, [action]]));
}

export function requireOneOf(options: ToolOptions, action: string, names: readonly string[]): void {
  if (names.some((name) => options.has(name))) return;
  const listed = names.map((name) => `[${name}]`).join(', ');
  throw new UsageError(`Option [${action}] takes one of these options: ${listed}`);
}

export function checkDescribeView(
  options: ToolOptions,
  views: readonly string[] = ['members', 'offsets', 'state'],
): void {
  if (views.filter((view) => options.has(view)).length > 1) {
    const names = views.map((view) => `[${view}]`).join(', ');
    throw new UsageError(`Option [describe] takes at most one of these options: ${names}`);
  }
  if (options.find('state') !== undefined) {
    throw new UsageError('Option [describe] does not take a value for [state]');
  }
}

/** Requires exactly one of `--dry-run` and `--execute`. */
export function checkResetMode(options: ToolOptions): void {
  if (options.has('dry-run') && options.has('execute')) {
    throw new UsageError('Option [reset-offsets] only accepts one of [execute] and [dry-run]');
  }
  if (!options.has('dry-run') && !options.has('execute')) {
    throw new UsageError('Option [reset-offsets] takes the option: [execute] or [dry-run]');
  }
}

/** Parses the value of `--state` or `--type`, ignoring case and underscores. */
export function parseList(
  text: string | undefined,
  known: readonly string[],
  what: string,
): string[] {
  if (!text) return [];
  return text.split(',').map((part) => {
    const word = part.trim().toLowerCase().replaceAll('_', '');
    const found = known.find((one) => one.toLowerCase() === word);
    if (found !== undefined) return found;
    throw new UsageError(
      `Invalid ${what} list '${text}'. Valid ${what === 'state' ? 'states' : what} are: ${known.join(', ')}`,
    );
  });
}

/** Prints the group ids, or a table with their states for `--state`. */
export function printGroupList(groups: readonly ListedGroup[], options: ToolOptions): void {
  if (options.has('state')) {
    const rows = groups.map(({ groupId, groupState }) => [groupId, groupState]);
    printColumns([15, null], [['GROUP', 'STATE'], ...rows]);
  } else for (const { groupId } of groups) printLine(groupId);
}

export function groupNotFound(groupId: string): UserError {
  const exception = 'org.apache.kafka.common.errors.GroupIdNotFoundException';
  return new UserError(`${exception}: Group ${groupId} not found.`);
}

/** Returns the broker's `host:port`. */
export async function brokerAddress(admin: Admin, id: number): Promise<string> {
  const node = (await admin.cluster.brokers()).find(({ nodeId }) => nodeId === id);
  return `${node?.host}:${node?.port}`;
}
