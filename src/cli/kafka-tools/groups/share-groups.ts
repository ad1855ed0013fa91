/** `odradek kafka-share-groups`: ShareGroupCommand of Apache Kafka. */

import { UserError } from '../../../base/user-error.ts';
import type { Admin } from '../../../client/admin/admin.ts';
import type { ListedGroup } from '../../../client/admin/groups.ts';
import { printLine } from '../../output.ts';
import { columnsText } from '../columns.ts';
import {
  CONNECTION_OPTIONS,
  checkConnection,
  type KafkaTool,
  withToolAdmin,
} from '../kafka-tool.ts';
import { type ToolOptions, UsageError } from '../tool-options.ts';
import {
  deleteOffsetsOfGroup,
  deleteShareGroups,
  resetShareOffsets,
} from './share-group-changes.ts';
import { describeShareGroups } from './share-group-tables.ts';

const ACTIONS = ['list', 'describe', 'delete', 'reset-offsets', 'delete-offsets'];
const RESET_TARGETS = ['to-datetime', 'to-earliest', 'to-latest'];
const STATES = ['Stable', 'Dead', 'Empty'];

export const shareGroupsTool: KafkaTool = {
  about:
    'This tool helps to list all share groups, describe a share group, delete share group info, or reset share ' +
    'group offsets.',
  options: {
    ...CONNECTION_OPTIONS,
    list: 'List share groups.',
    describe: 'Show start offsets and lag. See also --members and --state.',
    delete: 'Delete share groups.',
    'reset-offsets': 'Reset the start offsets of a share group that has no members.',
    'delete-offsets': 'Delete the start offsets of a share group.',
    group: ['group', 'The share group; may be repeated.'],
    'all-groups': 'Select all share groups.',
    topic: ['topic', 'A topic, or with --reset-offsets topic:0,1; may be repeated.'],
    'all-topics': 'With --reset-offsets: select all topics that the group consumes.',
    timeout: ['ms', 'Ignored. Accepted for compatibility.'],
    'dry-run': 'With --reset-offsets: only show the new offsets.',
    execute: 'With --reset-offsets: commit the new offsets.',
    'to-datetime': ['time', 'Reset to a time, such as 2026-11-20T12:00:00.000.'],
    'to-earliest': 'Reset to the earliest offset.',
    'to-latest': 'Reset to the latest offset.',
    members: 'With --describe: show the members.',
    offsets: 'With --describe: show start offsets and lag (default).',
    state: [
      '[states]',
      'With --describe: show the state. With --list: show states, or filter by these states.',
    ],
    verbose: 'With --describe: also show epochs and assignments.',
  },
  actionsByOption: {
    timeout: [],
    ...Object.fromEntries(
      ['all-topics', 'dry-run', 'execute', ...RESET_TARGETS].map((one) => [one, ['reset-offsets']]),
    ),
  },
  async run(options) {
    options.findNumber('timeout');
    checkOptions(options);
    try {
      await withToolAdmin(options, (admin) => runAction(admin, options));
    } catch (error) {
      if (!(error instanceof UserError) || error instanceof UsageError) throw error;
      // Kafka's tool also exits with 0 after this error.
      printLine(`\nError: Executing share group command failed due to ${error.message}`);
    }
    return 0;
  },
};

function checkOptions(options: ToolOptions): void {
  checkConnection(options);
  for (const [action, check] of Object.entries(CHECKS)) {
    if (options.has(action)) check(options);
  }
  options.checkExclusive('group', ['all-groups', 'list']);
  options.checkExclusive('topic', ['list', 'describe']);
  if (ACTIONS.filter((action) => options.has(action)).length !== 1) {
    const all = ACTIONS.map((action) => `--${action}`).join(', ');
    throw new UsageError(`Command must include exactly one action: ${all}.`);
  }
}

const CHECKS: { readonly [action: string]: (options: ToolOptions) => void } = {
  describe(options) {
    requireOneOf(options, 'describe', ['all-groups', 'group']);
    const views = ['members', 'offsets', 'state'];
    if (views.filter((view) => options.has(view)).length > 1) {
      throw new UsageError(
        `Option [describe] takes at most one of these options: ${listed(views)}`,
      );
    }
    if (options.find('state') !== undefined) {
      throw new UsageError('Option [describe] does not take a value for [state]');
    }
  },
  delete(options) {
    if (!options.has('group') && !options.has('all-groups')) {
      throw new UsageError('Option [delete] takes the options [group] or [all-groups]');
    }
    if (options.has('group') && options.has('all-groups')) {
      throw new UsageError('Option [delete] takes either [group] or [all-groups], not both.');
    }
    if (options.has('topic')) {
      throw new UsageError('Option [delete] does not take the option: [topic]');
    }
  },
  'delete-offsets'(options) {
    if (!options.has('group') || !options.has('topic')) {
      throw new UsageError('Option [delete-offsets] takes the following options: [group], [topic]');
    }
  },
  'reset-offsets'(options) {
    if (options.has('dry-run') && options.has('execute')) {
      throw new UsageError('Option [reset-offsets] only accepts one of [execute] and [dry-run]');
    }
    if (!options.has('dry-run') && !options.has('execute')) {
      throw new UsageError('Option [reset-offsets] takes the option: [execute] or [dry-run]');
    }
    if (!options.has('group')) {
      throw new UsageError('Option [reset-offsets] takes the option: [group]');
    }
    requireOneOf(options, 'reset-offsets', ['all-topics', 'topic']);
    requireOneOf(options, 'reset-offsets', RESET_TARGETS);
    for (const target of RESET_TARGETS) options.checkExclusive(target, RESET_TARGETS);
  },
};

function requireOneOf(options: ToolOptions, action: string, names: readonly string[]): void {
  if (names.some((name) => options.has(name))) return;
  throw new UsageError(`Option [${action}] takes one of these options: ${listed(names)}`);
}

function listed(names: readonly string[]): string {
  return names.map((name) => `[${name}]`).join(', ');
}

async function runAction(admin: Admin, options: ToolOptions): Promise<void> {
  if (options.has('list')) return listShareGroups(admin, options);
  const all = options.has('all-groups') || options.has('delete') ? await findGroups(admin) : [];
  const groupIds = options.has('all-groups')
    ? all.map(({ groupId }) => groupId)
    : [...new Set(options.all('group'))];
  if (options.has('describe')) return describeShareGroups(admin, groupIds.sort(), options);
  if (options.has('delete')) return deleteShareGroups(admin, groupIds, all);
  if (options.has('delete-offsets')) {
    return deleteOffsetsOfGroup(admin, options.find('group')!, options.all('topic'));
  }
  return resetShareOffsets(admin, options.find('group')!, options);
}

function findGroups(admin: Admin, states: string[] = []): Promise<ListedGroup[]> {
  return admin.groups.list({ states, types: ['share'] });
}

async function listShareGroups(admin: Admin, options: ToolOptions): Promise<void> {
  const groups = await findGroups(admin, parseStates(options.find('state')));
  if (!options.has('state')) {
    for (const { groupId } of groups) printLine(groupId);
    return;
  }
  const rows = groups.map(({ groupId, groupState }) => [groupId, groupState]);
  for (const line of columnsText([15, null], [['GROUP', 'STATE'], ...rows])) printLine(line);
}

function parseStates(text: string | undefined): string[] {
  if (!text) return [];
  return text.split(',').map((part) => {
    const found = STATES.find((one) => one.toLowerCase() === part.trim().toLowerCase());
    if (found !== undefined) return found;
    throw new UsageError(`Invalid state list '${text}'. Valid states are: ${STATES.join(', ')}`);
  });
}
