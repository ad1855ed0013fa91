/** `odradek kafka-consumer-groups`: ConsumerGroupCommand of Apache Kafka. */

import { compileRe2 } from '../../../base/text/patterns/re2.ts';
import type { Admin } from '../../../client/admin/admin.ts';
import type { ListedGroup } from '../../../client/admin/groups.ts';
import { printLine, printNote } from '../../output.ts';
import { printColumns } from '../columns.ts';
import { CONNECTION_OPTIONS, checkConnection, type KafkaTool } from '../kafka-tool.ts';
import { type ToolOptions, UsageError } from '../tool-options.ts';
import { deleteGroupOffsets, deleteGroups } from './group-deletion.ts';
import { describeGroups } from './group-tables.ts';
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
import { RESET_TARGET_OPTIONS, RESET_TARGETS, resetOffsets } from './offset-reset.ts';

const CONSUMER_ACTIONS = [...ACTIONS, 'validate-regex'];
const STATES = [
  'PreparingRebalance',
  'CompletingRebalance',
  'Stable',
  'Dead',
  'Empty',
  'Assigning',
  'Reconciling',
];
const TYPES = ['classic', 'consumer'];

export const consumerGroupsTool: KafkaTool = {
  about:
    'This tool helps to list all consumer groups, describe a consumer group, delete consumer group info, or reset ' +
    'consumer group offsets.',
  options: {
    ...CONNECTION_OPTIONS,
    list: 'List consumer groups.',
    describe: 'Show offsets and lag. See also --members and --state.',
    delete: 'Delete groups.',
    'reset-offsets': 'Reset the offsets of inactive groups.',
    'delete-offsets': 'Delete offsets of a group.',
    'validate-regex': ['regex', 'Check that a regular expression is valid RE2 syntax.'],
    group: ['group', 'Group id; may be repeated.'],
    'all-groups': 'Select all groups.',
    topic: ['topic', 'A topic, or topic:0,1; may be repeated.'],
    'all-topics': 'With --reset-offsets: select all topics with committed offsets.',
    timeout: ['ms', 'Ignored. Accepted for compatibility.'],
    'dry-run': 'With --reset-offsets: only show the new offsets (the default).',
    execute: 'With --reset-offsets: commit the new offsets.',
    export: 'With --reset-offsets: print the new offsets as CSV, for --from-file.',
    ...RESET_TARGET_OPTIONS,
    members: 'With --describe: show the members.',
    offsets: 'With --describe: show offsets and lag (default).',
    state: [
      '[states]',
      'With --describe: show the state. With --list: show states, or filter by these states.',
    ],
    type: ['[types]', 'With --list: show types, or filter by these types: classic,consumer.'],
    verbose: 'With --describe: also show epochs and assignments.',
  },
  actionsByOption: {
    timeout: [],
    type: ['list'],
    state: ['list', 'describe'],
    ...forAction('describe', ['members', 'offsets', 'verbose']),
    ...forAction('reset-offsets', ['all-topics', 'dry-run', 'execute', 'export', ...RESET_TARGETS]),
  },
  async run(options) {
    options.findNumber('timeout');
    checkOptions(options);
    const regex = options.find('validate-regex');
    if (regex !== undefined) {
      const compiled = compileRe2(regex);
      const problem =
        typeof compiled === 'string'
          ? /^(?:error parsing regexp: )?(.*?)(?:: `.*)?$/s.exec(compiled)
          : null;
      const verdict = problem === null ? 'valid' : `invalid: ${problem[1]}`;
      printLine(`The regular expression \`${regex}\` is ${verdict}.`);
      return 0;
    }
    await tryAction('consumer', options, runAction);
    // Kafka's tool exits with 0 even if the action fails.
    return 0;
  },
};

function checkOptions(options: ToolOptions): void {
  if (!options.has('validate-regex')) checkConnection(options);
  const needsGroup = ['describe', 'delete', 'reset-offsets'].find((action) => options.has(action));
  if (options.has('reset-offsets')) checkReset(options);
  if (needsGroup !== undefined) requireOneOf(options, needsGroup, ['group', 'all-groups']);
  if (options.has('describe')) checkDescribeView(options);
  if (options.has('delete') && options.has('topic')) {
    throw new UsageError(
      'The consumer does not support topic-specific offset deletion from a consumer group.',
    );
  }
  if (options.has('delete-offsets') && !(options.has('group') && options.has('topic'))) {
    throw new UsageError('Option [delete-offsets] takes the following options: [group], [topic]');
  }
  options.checkExclusive('group', ['all-groups', 'list']);
  options.checkExclusive('topic', ['list', 'describe']);
  if (CONSUMER_ACTIONS.filter((action) => options.has(action)).length !== 1) {
    const all = CONSUMER_ACTIONS.map((action) => `--${action}`).join(', ');
    throw new UsageError(`Command must include exactly one action: ${all}`);
  }
}

function checkReset(options: ToolOptions): void {
  if (options.has('dry-run') || options.has('execute')) checkResetMode(options);
  else {
    printNote(
      'WARN: No action will be performed as the --execute option is missing. ' +
        'In version 5.0, this command will require either --dry-run or --execute to be specified. ' +
        'You should add the --dry-run option explicitly if you are scripting this command and want to ' +
        'keep the current default behavior without prompting.',
    );
  }
  for (const target of RESET_TARGETS) options.checkExclusive(target, RESET_TARGETS);
}

async function runAction(admin: Admin, options: ToolOptions): Promise<void> {
  if (options.has('list')) return listGroups(admin, options);
  const listed = options.has('all-groups') ? await findGroups(admin, [], []) : [];
  const groupIds = options.has('all-groups')
    ? listed.map(({ groupId }) => groupId)
    : [...new Set(options.all('group'))];
  if (options.has('describe')) return describeGroups(admin, groupIds.sort(), listed, options);
  if (options.has('delete')) return deleteGroups(admin, groupIds);
  if (options.has('delete-offsets')) {
    return deleteGroupOffsets(admin, options.find('group')!, options.all('topic'));
  }
  return resetOffsets(admin, groupIds, options);
}

/** Lists consumer groups only, without Connect, share and streams groups. */
async function findGroups(admin: Admin, states: string[], types: string[]): Promise<ListedGroup[]> {
  const groups = await admin.groups.list({ states, types });
  return groups.filter(({ protocolType, groupType }) => {
    const isConsumer = protocolType === 'consumer' || protocolType === '';
    return isConsumer && !['share', 'streams'].includes(groupType.toLowerCase());
  });
}

async function listGroups(admin: Admin, options: ToolOptions): Promise<void> {
  const states = parseList(options.find('state'), STATES, 'state');
  const types = parseList(options.find('type'), TYPES, 'types');
  const groups = await findGroups(admin, states, types);
  const hasType = options.has('type');
  const hasState = options.has('state');
  if (!hasType && !hasState) return printGroupList(groups, options);
  const pick = (group: string, type: string, state: string): string[] => [
    group,
    ...(hasType ? [type] : []),
    ...(hasState ? [state] : []),
  ];
  const rows = groups.map(({ groupId, groupType, groupState }) =>
    pick(groupId, capitalized(groupType), groupState),
  );
  const width = 10 + Math.max(15, ...groups.map(({ groupId }) => groupId.length));
  printColumns([width, 20, 20], [pick('GROUP', 'TYPE', 'STATE'), ...rows]);
}

function capitalized(word: string): string {
  return word === '' ? 'Unknown' : word[0]!.toUpperCase() + word.slice(1).toLowerCase();
}
