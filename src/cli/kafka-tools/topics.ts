/** `odradek kafka-topics`: TopicCommand of Apache Kafka. */

import { UserError } from '../../base/user-error.ts';
import type { Admin } from '../../client/admin/admin.ts';
import { checkResult } from '../../client/admin/result.ts';
import type { ReplicaAssignment } from '../../client/admin/topics.ts';
import { retry } from '../../client/retries.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { printLine, printNote } from '../output.ts';
import {
  CONNECTION_OPTIONS,
  hasBootstrapServer,
  type KafkaTool,
  withToolAdmin,
} from './kafka-tool.ts';
import { type ToolOptions, UsageError } from './tool-options.ts';
import { findTopics } from './topic-lookup.ts';
import { describeTopics, REPORTS } from './topics-description.ts';

const ACTIONS = ['list', 'describe', 'create', 'alter', 'delete'];
const REPLICATION_FACTOR_MAX = 32_767;
const USE_CONFIGS = ' (To alter topic configurations, the kafka-configs tool can be used.)';

/** The actions with which each option is allowed. */
const ACTIONS_OF: { readonly [option: string]: readonly string[] } = {
  config: ['alter', 'create'],
  partitions: ['alter', 'create'],
  'replication-factor': ['create'],
  'replica-assignment': ['alter', 'create'],
  ...Object.fromEntries(REPORTS.map((report) => [report, ['describe']])),
  'topics-with-overrides': ['describe'],
  'if-exists': ['alter', 'delete', 'describe'],
  'if-not-exists': ['create'],
  'exclude-internal': ['list', 'describe'],
};

export const topicsTool: KafkaTool = {
  about: 'This tool helps to create, delete, describe, or change a topic.',
  options: {
    ...CONNECTION_OPTIONS,
    list: 'List topics.',
    create: 'Create a topic.',
    delete: 'Delete topics.',
    alter: `Add partitions.${USE_CONFIGS}`,
    describe: 'Show partitions and configs.',
    topic: ['topic', 'Topic name or, except with --create, a regular expression.'],
    'topic-id': ['topic-id', 'With --describe: select the topic by its id.'],
    config: ['name=value', 'With --create: a config of the topic; may be repeated.'],
    'delete-config': ['name', 'No longer supported: use kafka-configs.'],
    partitions: ['count', 'Total number of partitions.'],
    'replication-factor': ['count', 'Number of replicas of each partition.'],
    'replica-assignment': [
      'brokers',
      'Broker ids for each partition, such as 1:2,2:3 for two partitions.',
    ],
    'under-replicated-partitions': 'With --describe: show only under-replicated partitions.',
    'unavailable-partitions': 'With --describe: show only partitions without a leader.',
    'under-min-isr-partitions':
      'With --describe: show only partitions whose ISR is below min.insync.replicas.',
    'at-min-isr-partitions':
      'With --describe: show only partitions whose ISR is exactly at min.insync.replicas.',
    'topics-with-overrides': 'With --describe: show only topics with config overrides.',
    'if-exists': 'Succeed if the topic does not exist.',
    'if-not-exists': 'Succeed if the topic already exists.',
    'exclude-internal': 'Exclude internal topics.',
    'partition-size-limit-per-response': ['count', 'Maximum number of partitions in one response.'],
  },
  actionsByOption: { 'topic-id': ['describe'], 'partition-size-limit-per-response': ['describe'] },
  async run(options) {
    checkOptions(options);
    try {
      await withToolAdmin(options, (admin) => runAction(admin, options));
      return 0;
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      printLine(`Error while executing topic command : ${error.message}`);
      return 1;
    }
  },
};

function checkOptions(options: ToolOptions): void {
  const actions = ACTIONS.filter((action) => options.has(action));
  if (actions.length !== 1) {
    const all = '--list, --describe, --create, --alter or --delete';
    throw new UsageError(`Command must include exactly one action: ${all}`);
  }
  if (options.has('delete-config'))
    printNote('delete-config is no longer supported: it is ignored');
  if (!hasBootstrapServer(options)) throw new UserError('--bootstrap-server must be specified');
  const [action] = actions;
  if (action === 'describe' && options.has('if-exists')) {
    if (!options.has('topic') && !options.has('topic-id')) {
      throw new UsageError('--topic or --topic-id is required to describe a topic');
    }
  }
  if (action !== 'list' && action !== 'describe') options.require('topic');
  if (action === 'alter') {
    if (options.has('config')) {
      throw new UsageError(
        `Option combination "[[config], [bootstrap-server]]" can't be used with option "[alter]"${USE_CONFIGS}`,
      );
    }
    options.require('partitions');
  }
  for (const [option, allowed] of Object.entries(ACTIONS_OF)) {
    options.checkExclusive(
      option,
      ACTIONS.filter((one) => !allowed.includes(one)),
    );
  }
  if (action === 'create') {
    options.checkExclusive('replica-assignment', ['partitions', 'replication-factor']);
  }
  options.checkExclusive('topics-with-overrides', REPORTS);
}

function runAction(admin: Admin, options: ToolOptions): Promise<void> {
  if (options.has('create')) return createTopic(admin, options);
  if (options.has('alter')) return addPartitions(admin, options);
  if (options.has('delete')) return deleteMatching(admin, options);
  if (options.has('describe')) return describeTopics(admin, options);
  return listTopics(admin, options);
}

async function listTopics(admin: Admin, options: ToolOptions): Promise<void> {
  printLine((await findTopics(admin, options)).join('\n'));
}

async function createTopic(admin: Admin, options: ToolOptions): Promise<void> {
  const name = options.find('topic')!;
  const partitions = options.findNumber('partitions');
  const replicationFactor = options.findNumber('replication-factor');
  const configs = options.all('config').map(parseConfig);
  const assignments = parseAssignments(options);
  if (/[._]/.test(name)) {
    printLine(
      "WARNING: Due to limitations in metric names, topics with a period ('.') or underscore ('_') could " +
        'collide. To avoid issues it is best to use either, but not both.',
    );
  }
  if (!isWithin(replicationFactor, REPLICATION_FACTOR_MAX)) {
    const range = `between 1 and ${REPLICATION_FACTOR_MAX} inclusive`;
    throw new UserError(`The replication factor must be ${range}`);
  }
  if (!isWithin(partitions, Number.MAX_SAFE_INTEGER)) {
    throw new UserError('The partitions must be greater than 0');
  }
  const topic = { name, partitions, replicationFactor, assignments, configs };
  const result = await retry(
    () => admin.topics.createOne(topic),
    ({ errorCode }) => errorCode,
  );
  const exists = result.errorCode === ErrorCode.TOPIC_ALREADY_EXISTS;
  if (exists && options.has('if-not-exists')) return;
  checkResult(result);
  printLine(`Created topic ${name}.`);
}

function isWithin(count: number | undefined, max: number): boolean {
  return count === undefined || (count >= 1 && count <= max);
}

function parseConfig(text: string): [name: string, value: string] {
  const [name, value, more] = text.split(/\s*=\s*/);
  if (!value || more !== undefined) {
    throw new UserError(
      'requirement failed: Invalid topic config: all configs to be added must be in the format "key=val".',
    );
  }
  return [name!.trim(), value.trim()];
}

/**
 * Parses `--replica-assignment`. In `1:2,2:3`, partition 0 is on brokers 1 and 2, and partition 1 is on brokers 2 and
 * 3.
 */
function parseAssignments(options: ToolOptions): ReplicaAssignment[] {
  const text = options.find('replica-assignment');
  if (!text) return [];
  const assignments = text.split(',').map((part, partitionIndex) => {
    const brokerIds = part.split(':').map((id) => {
      if (/^\s*[0-9]+\s*$/.test(id)) return Number(id);
      throw new UserError(`For input string: "${id.trim()}"`);
    });
    const twice = brokerIds.filter((id, at) => brokerIds.indexOf(id) !== at);
    if (twice.length === 0) return { partitionIndex, brokerIds };
    throw new UserError(`Partition replica lists may not contain duplicate entries: ${twice}`);
  });
  const uneven = assignments.find(
    (one) => one.brokerIds.length !== assignments[0]!.brokerIds.length,
  );
  if (uneven === undefined) return assignments;
  const { partitionIndex, brokerIds } = uneven;
  throw new UserError(
    `Partition ${partitionIndex} has different replication factor: [${brokerIds.join(', ')}]`,
  );
}

async function addPartitions(admin: Admin, options: ToolOptions): Promise<void> {
  const count = options.findNumber('partitions')!;
  const assignments = parseAssignments(options);
  const names = await findTopics(admin, options);
  if (names.length === 0) return;
  const topics = (await admin.topics.allWithLeaders(names)).map(({ name, partitions }) => {
    const added = assignments.slice(partitions.length).map(({ brokerIds }) => brokerIds);
    return { name: name!, count, assignments: assignments.length === 0 ? undefined : added };
  });
  for (const result of await admin.topics.addPartitions(topics)) checkResult(result);
}

async function deleteMatching(admin: Admin, options: ToolOptions): Promise<void> {
  const names = await findTopics(admin, options);
  for (const result of await admin.topics.delete(names)) checkResult(result);
}
