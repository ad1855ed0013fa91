/** `odradek kafka-consumer-groups --reset-offsets`. */
import type { Admin } from '../../../client/admin/admin.ts';
import { type Reset, runReset } from '../../groups/group-reset.ts';
import { printData, printLine } from '../../output.ts';
import { printTable } from '../columns.ts';
import { type OptionTable, type ToolOptions, UsageError } from '../tool-options.ts';

/** The options that select the new offsets, in the order of Kafka's error messages. */
export const RESET_TARGETS: readonly string[] = [
  'to-offset',
  'shift-by',
  'to-datetime',
  'by-duration',
  'to-earliest',
  'to-latest',
  'to-current',
  'from-file',
];

/** `RESET_TARGETS` with their descriptions, in the order of the usage text. */
export const RESET_TARGET_OPTIONS: OptionTable = {
  'to-offset': ['offset', 'Reset to this offset.'],
  'from-file': ['file', 'Reset to the offsets in a CSV file.'],
  'to-datetime': ['time', 'Reset to a time, such as 2026-11-20T12:00:00.000.'],
  'by-duration': ['duration', 'Reset to this long ago, such as PT1H30M.'],
  'to-earliest': 'Reset to the earliest offset.',
  'to-latest': 'Reset to the latest offset.',
  'to-current': 'Reset to the committed offset.',
  'shift-by': ['count', 'Move offsets by <count>; a negative count moves them back.'],
};

export async function resetOffsets(
  admin: Admin,
  groupIds: readonly string[],
  options: ToolOptions,
): Promise<void> {
  requireScopeAndTarget(options, ['topic', 'all-topics', 'from-file']);
  const resets: Reset[] = [];
  for (const groupId of groupIds) {
    const { state } = await admin.groups.describeForReset(groupId);
    if (state === 'Empty' || state === 'Dead') {
      resets.push(...(await runReset(admin, [groupId], resetOptions(options))));
    } else {
      printActiveGroup(groupId, state);
    }
  }
  if (options.has('export')) printCsv(resets, groupIds.length > 1);
  else printResets(resets);
}

/** Throws unless the options include a reset target and one of `scopes`, the options that select partitions. */
export function requireScopeAndTarget(options: ToolOptions, scopes: readonly string[]): void {
  if (!scopes.some((scope) => options.has(scope))) {
    throw new UsageError('One of the reset scopes should be defined: --all-topics, --topic.');
  }
  if (!RESET_TARGETS.some((target) => options.has(target))) {
    const targets = RESET_TARGETS.map((target) => `[${target}]`).join(', ');
    throw new UsageError(
      `Option '[reset-offsets]' requires one of the following scenarios: [${targets}]`,
    );
  }
}

/** Reports that a group was not reset, because its members would overwrite the new offsets. */
export function printActiveGroup(groupId: string, state: string): void {
  printLine(
    `\nError: Assignments can only be reset if the group '${groupId}' is inactive, but the current state is ${state}.`,
  );
}

export function resetOptions(options: ToolOptions): Parameters<typeof runReset>[2] {
  return {
    topic: options.all('topic'),
    allTopics: options.has('all-topics'),
    toEarliest: options.has('to-earliest'),
    toLatest: options.has('to-latest'),
    toCurrent: options.has('to-current'),
    toOffset: options.findNumber('to-offset'),
    toDatetime: options.find('to-datetime'),
    byDuration: options.find('by-duration'),
    shiftBy: options.findNumber('shift-by'),
    fromFile: options.find('from-file'),
    execute: options.has('execute'),
    share: false,
  };
}

export function printCsv(resets: readonly Reset[], hasSeveralGroups: boolean): void {
  for (const { group, topic, partition, newOffset } of resets) {
    const prefix = hasSeveralGroups ? `${group},` : '';
    printData(`${prefix}${topic},${partition},${newOffset}`);
  }
  printLine('');
}

export function printResets(resets: readonly Reset[]): void {
  const rows = resets.map(({ group, topic, partition, newOffset }) => {
    return [group, topic, partition, newOffset];
  });
  printTable([15, 15, 10, null], [['GROUP', 'TOPIC', 'PARTITION', 'NEW-OFFSET'], ...rows]);
}
