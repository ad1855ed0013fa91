/** `odradek kafka-share-groups`: ShareGroupCommand of Apache Kafka. */

import type { Admin } from '../../../client/admin/admin.ts';
import type { ListedGroup } from '../../../client/admin/groups.ts';
import { CONNECTION_OPTIONS, checkConnection, type KafkaTool } from '../kafka-tool.ts';
import { type ToolOptions, UsageError } from '../tool-options.ts';
import {
  ACTIONS,
  checkDescribeView,
  checkResetMode,
  forAction,
  printGroupList,
  requireOneOf,
  tryAction,
} from './group-tool.ts';
import {
  deleteOffsetsOfGroup,
  deleteShareGroups,
  resetShareOffsets,
} from './share-group-changes.ts';
import { describeShareGroups } from './share-group-tables.ts';

const RESET_TARGETS = [
  'from-file',
  'to-current',
  'to-datetime',
  'to-earliest',
  'to-latest',
  'to-offset',
];
const RESET_SCOPES = ['all-topics', 'from-file', 'topic'];
const STATES = ['Stable', 'Dead', 'Empty'];

export const shareGroupsTool: KafkaTool = {
  about: 'This tool helps to list, describe, delete and manage the offsets of share groups.',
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
    export: 'With --reset-offsets: print the new offsets as CSV, for --from-file.',
    'from-file': ['file', 'Reset to the offsets in a CSV file.'],
    'to-offset': ['offset', 'Reset to this offset.'],
    'to-current': 'Reset to the current start offset.',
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
    ...forAction('reset-offsets', ['all-topics', 'dry-run', 'execute', 'export', ...RESET_TARGETS]),
  },
  async run(options) {
    options.findNumber('timeout');
    checkOptions(options);
    await tryAction('share', options, runAction);
    // Kafka's tool exits with 0 even if the action fails.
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
    checkDescribeView(options);
  },
  delete(options) {
    if (!options.has('group') && !options.has('all-groups')) {
      throw new UsageError('Option [delete] takes the options [group] or [all-groups].');
    }
    if (options.has('group') && options.has('all-groups')) {
      throw new UsageError('Option [delete] takes either [group] or [all-groups], not both.');
    }
    if (options.has('topic') || options.has('all-topics')) {
      throw new UsageError('Option [delete] does not take the options [topic] or [all-topics].');
    }
  },
  'delete-offsets'(options) {
    if (!options.has('group') || !options.has('topic')) {
      throw new UsageError('Option [delete-offsets] takes the following options: [group], [topic]');
    }
  },
  'reset-offsets'(options) {
    checkResetMode(options);
    if (!options.has('group')) {
      throw new UsageError('Option [reset-offsets] takes the option: [group]');
    }
    requireOneOf(options, 'reset-offsets', RESET_SCOPES);
    // Kafka 4.3 accepts --all-topics beside --topic, and ignores it.
    options.checkExclusive('topic', ['from-file']);
    options.checkExclusive('all-topics', ['from-file']);
    requireOneOf(options, 'reset-offsets', RESET_TARGETS);
    for (const target of RESET_TARGETS) options.checkExclusive(target, RESET_TARGETS);
  },
};

async function runAction(admin: Admin, options: ToolOptions): Promise<void> {
  if (options.has('list')) {
    return printGroupList(await findGroups(admin, parseStates(options.find('state'))), options);
  }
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

/** Unlike `parseList`, this does not ignore underscores. */
function parseStates(text: string | undefined): string[] {
  if (!text) return [];
  return text.split(',').map((part) => {
    const found = STATES.find((one) => one.toLowerCase() === part.trim().toLowerCase());
    if (found !== undefined) return found;
    throw new UsageError(`Invalid state list '${text}'. Valid states are: ${STATES.join(', ')}`);
  });
}
