/** `odradek kafka-streams-groups`: StreamsGroupCommand of Apache Kafka. */

import type { Admin } from '../../../client/admin/admin.ts';
import { CONNECTION_OPTIONS, checkConnection, type KafkaTool } from '../kafka-tool.ts';
import { type ToolOptions, UsageError } from '../tool-options.ts';
import {
  ACTIONS,
  checkDescribeView,
  checkResetMode,
  forAction,
  parseList,
  printGroupList,
  requireOneOf,
  tryAction,
} from './group-tool.ts';
import { RESET_TARGET_OPTIONS, RESET_TARGETS } from './offset-reset.ts';
import { deleteStreamsGroups, deleteStreamsOffsets } from './streams-deletion.ts';
import { resetStreamsOffsets } from './streams-reset.ts';
import { describeStreamsGroups } from './streams-tables.ts';

const STATES = ['Empty', 'NotReady', 'Stable', 'Assigning', 'Reconciling', 'Dead'];

export const streamsGroupsTool: KafkaTool = {
  about: 'This tool helps to list, describe, delete and manage the offsets of streams groups.',
  options: {
    ...CONNECTION_OPTIONS,
    list: 'List streams groups.',
    describe: 'Show offsets and lag. See also --members and --state.',
    delete: 'Delete groups.',
    'reset-offsets': 'Reset the offsets of inactive groups.',
    'delete-offsets': 'Delete offsets of a group.',
    group: ['group', 'Group id; may be repeated.'],
    'all-groups': 'Select all streams groups.',
    'input-topic': ['topic', 'A topic, or topic:0,1; may be repeated.'],
    'all-input-topics': 'Select all input topics of the application.',
    timeout: ['ms', 'Ignored. Accepted for compatibility.'],
    'dry-run': 'With --reset-offsets: only show the new offsets.',
    execute: 'With --reset-offsets: commit the new offsets.',
    export: 'With --reset-offsets: print the new offsets as CSV, for --from-file.',
    ...RESET_TARGET_OPTIONS,
    'delete-internal-topic': [
      'topic',
      'With --reset-offsets --execute: also delete this internal topic.',
    ],
    'delete-all-internal-topics':
      'With --delete, or --reset-offsets --execute: also delete the repartition and changelog topics.',
    members: 'With --describe: show the members and their tasks.',
    offsets: 'With --describe: show offsets and lag (default).',
    state: [
      '[states]',
      'With --describe: show the state. With --list: show states, or filter by these states.',
    ],
    topology: 'With --describe: show the processor topology, if the broker stores descriptions.',
    verbose: 'With --describe: also show epochs and target assignments.',
  },
  actionsByOption: {
    timeout: [],
    export: ['reset-offsets'],
    'all-input-topics': ['reset-offsets', 'delete-offsets'],
    ...forAction('reset-offsets', RESET_TARGETS),
  },
  async run(options) {
    options.findNumber('timeout');
    checkOptions(options);
    let isComplete = true;
    const hasRun = await tryAction('streams', options, async (admin) => {
      if (!options.has('describe')) return runAction(admin, options);
      isComplete = await describeStreamsGroups(
        admin,
        await selectedGroups(admin, options),
        options,
      );
    });
    return hasRun && isComplete ? 0 : 1;
  },
};

/**
 * Rejects `--members`, `--offsets`, `--state`, `--topology` and `--verbose` if the chosen action does not use them.
 * Kafka's tool makes this check before it validates any other option.
 */
function checkAvailable(options: ToolOptions): void {
  const isIdle = (name: string): boolean =>
    options.has(name) && !options.has('describe') && !(name === 'state' && options.has('list'));
  const idle = ['members', 'offsets', 'state', 'topology', 'verbose'].filter(isIdle);
  if (idle.length === 0) return;
  const names = `[${idle.join(', ')}]`;
  throw new UsageError(
    `Option(s) ${names} are unavailable given other options on the command line`,
  );
}

function checkOptions(options: ToolOptions): void {
  checkAvailable(options);
  checkConnection(options);
  if (options.has('describe')) {
    requireGroup(options, 'describe');
    checkDescribeView(options, ['members', 'offsets', 'state', 'topology']);
  }
  if (options.has('delete')) {
    requireGroup(options, 'delete');
    if (options.has('input-topic') || options.has('all-input-topics')) {
      throw new UsageError(
        'Kafka Streams does not support topic-specific offset deletion from a streams group.',
      );
    }
  }
  if (options.has('delete-offsets')) checkDeleteOffsets(options);
  if (options.has('reset-offsets')) checkReset(options);
  checkInternalTopics(options);
  if ((options.has('dry-run') || options.has('execute')) && !options.has('reset-offsets')) {
    throw new UsageError('Only Option [reset-offsets] accepts [execute] or [dry-run]');
  }
  options.checkExclusive('group', ['all-groups', 'list']);
  options.checkExclusive('input-topic', ['list', 'describe', 'delete']);
  if (ACTIONS.filter((action) => options.has(action)).length !== 1) {
    throw new UsageError(
      'Command must include exactly one action: --list, --describe, --delete, --reset-offsets, or --delete-offsets.',
    );
  }
}

function requireGroup(options: ToolOptions, action: string): void {
  requireOneOf(options, action, ['all-groups', 'group']);
}

function checkDeleteOffsets(options: ToolOptions): void {
  const hasScope = options.has('input-topic') || options.has('all-input-topics');
  if (!hasScope || !options.has('group')) {
    throw new UsageError(
      'Option [delete-offsets] takes the [group] and one of these options: [all-input-topics], [input-topic]',
    );
  }
  const groups = options.all('group');
  if (groups.length === 1) return;
  throw new UsageError(
    `Option [delete-offsets] supports only one [group] at a time, but found: [${groups.join(', ')}]`,
  );
}

function checkReset(options: ToolOptions): void {
  checkResetMode(options);
  requireGroup(options, 'reset-offsets');
  for (const target of RESET_TARGETS) options.checkExclusive(target, RESET_TARGETS);
}

function checkInternalTopics(options: ToolOptions): void {
  const isReset = options.has('reset-offsets');
  if (options.has('delete-all-internal-topics')) {
    if (!isReset && !options.has('delete')) {
      throw new UsageError(
        'Option [delete-all-internal-topics] takes one of these options: [delete], [reset-offsets]',
      );
    }
    if (isReset && !options.has('execute')) {
      throw new UsageError(
        'Option [delete-all-internal-topics] takes [execute] when [reset-offsets] is used.',
      );
    }
  } else if (options.has('delete-internal-topic') && !(isReset && options.has('execute'))) {
    throw new UsageError(
      'Option [delete-internal-topic] takes [reset-offsets] when [execute] is used.',
    );
  }
}

async function selectedGroups(admin: Admin, options: ToolOptions): Promise<string[]> {
  if (!options.has('all-groups')) return [...new Set(options.all('group'))];
  return (await admin.groups.list({ types: ['streams'] })).map(({ groupId }) => groupId);
}

async function runAction(admin: Admin, options: ToolOptions): Promise<void> {
  if (options.has('list')) {
    const states = parseList(options.find('state'), STATES, 'state');
    return printGroupList(await admin.groups.list({ states, types: ['streams'] }), options);
  }
  const groupIds = await selectedGroups(admin, options);
  if (options.has('delete')) {
    const hasTopics = options.has('delete-all-internal-topics');
    return deleteStreamsGroups(admin, groupIds, hasTopics);
  }
  if (options.has('delete-offsets')) {
    const topics = options.has('all-input-topics') ? null : options.all('input-topic');
    return deleteStreamsOffsets(admin, groupIds[0]!, topics);
  }
  return resetStreamsOffsets(admin, groupIds, options);
}
