/** `odradek kafka-transactions`: TransactionsCommand of Apache Kafka. */

import { UserError } from '../../base/user-error.ts';
import type { Admin } from '../../client/admin/admin.ts';
import { type Cell, printLine } from '../output.ts';
import { searchHanging } from '../transactions/find-hanging.ts';
import {
  abortTransaction,
  fetchProducers,
  forceTerminate,
  leaderOf,
} from '../transactions/transactions.ts';
import { tabbedText } from './columns.ts';
import {
  CONNECTION_OPTIONS,
  checkConnection,
  type KafkaTool,
  subcommandOf,
  withToolAdmin,
} from './kafka-tool.ts';
import { type ToolOptions, UsageError } from './tool-options.ts';

const DEFAULT_MAX_TIMEOUT_MINUTES = 15;

const ACTIONS: {
  readonly [subcommand: string]: (admin: Admin, options: ToolOptions) => Promise<void>;
} = {
  list,
  describe,
  'describe-producers': describeProducers,
  abort,
  'find-hanging': findHanging,
  forceTerminateTransaction: (admin, options) =>
    forceTerminate(admin, { transactionalId: required(options, 'transactionalId') }),
};

export const transactionsTool: KafkaTool = {
  about: 'This tool is used to analyze the transactional state of producers in the cluster.',
  subcommands: Object.keys(ACTIONS),
  shortNames: { v: 'version' },
  options: {
    ...CONNECTION_OPTIONS,
    'duration-filter': ['ms', 'With list: only transactions that have run longer than this.'],
    'transactional-id-pattern': [
      'regex',
      'With list: filter transactional ids by this regular expression.',
    ],
    'transactional-id': ['id', 'With describe: the transactional id.'],
    transactionalId: ['id', 'With forceTerminateTransaction: the transactional id.'],
    topic: ['topic', 'The topic.'],
    partition: ['partition', 'The partition.'],
    'broker-id': ['id', 'Query this broker.'],
    'start-offset': ['offset', 'With abort: the start offset of the transaction.'],
    'producer-id': ['id', 'With abort, for brokers before 3.0: the producer id.'],
    'producer-epoch': ['epoch', "With abort, for brokers before 3.0: the producer's epoch."],
    'coordinator-epoch': ['epoch', "With abort, for brokers before 3.0: the coordinator's epoch."],
    'max-transaction-timeout': [
      'minutes',
      'With find-hanging: ignore transactions that were active more recently (default: 15).',
    ],
  },
  actionsByOption: {
    'duration-filter': ['list'],
    'transactional-id-pattern': ['list'],
    'transactional-id': ['describe'],
    transactionalId: ['forceTerminateTransaction'],
    topic: ['describe-producers', 'abort', 'find-hanging'],
    partition: ['describe-producers', 'abort', 'find-hanging'],
    'broker-id': ['describe-producers', 'find-hanging'],
    'start-offset': ['abort'],
    'producer-id': ['abort'],
    'producer-epoch': ['abort'],
    'coordinator-epoch': ['abort'],
    'max-transaction-timeout': ['find-hanging'],
  },
  async run(options) {
    const subcommand = subcommandOf(transactionsTool, options);
    checkConnection(options);
    await withToolAdmin(options, (admin) => ACTIONS[subcommand]!(admin, options));
    return 0;
  },
};

function required(options: ToolOptions, name: string): string {
  const value = options.find(name);
  if (value === undefined) throw new UsageError(`argument --${name} is required`);
  return value;
}

function partitionOf(options: ToolOptions): { topic: string; partition: number } {
  const topic = required(options, 'topic');
  required(options, 'partition');
  return { topic, partition: options.findNumber('partition')! };
}

function printRows(headings: readonly string[], rows: readonly (readonly Cell[])[]): void {
  for (const line of tabbedText([headings, ...rows])) printLine(line);
}

async function list(admin: Admin, options: ToolOptions): Promise<void> {
  const transactions = await admin.transactions.list({
    durationMs: options.findNumber('duration-filter'),
    idPattern: options.find('transactional-id-pattern'),
  });
  printRows(
    ['TransactionalId', 'Coordinator', 'ProducerId', 'TransactionState'],
    transactions.map((it) => [it.transactionalId, it.coordinator, it.producerId, it.state]),
  );
}

async function describe(admin: Admin, options: ToolOptions): Promise<void> {
  const id = required(options, 'transactional-id');
  const found = await admin.transactions.find(id);
  if (found === null) {
    throw new UserError(`Failed to describe transaction state of transactional-id \`${id}\``);
  }
  const headings = ['CoordinatorId', 'TransactionalId', 'ProducerId', 'ProducerEpoch'];
  headings.push('TransactionState', 'TransactionTimeoutMs', 'CurrentTransactionStartTimeMs');
  printRows(
    [...headings, 'TransactionDurationMs', 'TopicPartitions'],
    [
      [
        ...[found.coordinator, id, found.producerId, found.producerEpoch, found.state],
        ...[found.timeoutMs, found.startTimeMs ?? 'None', found.durationMs ?? 'None'],
        found.partitions.join(','),
      ],
    ],
  );
}

async function describeProducers(admin: Admin, options: ToolOptions): Promise<void> {
  const { topic, partition } = partitionOf(options);
  const brokerId = options.findNumber('broker-id') ?? (await leaderOf(admin, topic, partition));
  const producers = await fetchProducers(admin, brokerId, topic, partition);
  const headings = ['ProducerId', 'ProducerEpoch', 'LatestCoordinatorEpoch', 'LastSequence'];
  printRows(
    [...headings, 'LastTimestamp', 'CurrentTransactionStartOffset'],
    producers.map((producer) => [
      producer.producerId,
      producer.producerEpoch,
      producer.coordinatorEpoch,
      producer.lastSequence,
      producer.lastTimestamp,
      producer.currentTxnStartOffset < 0 ? 'None' : producer.currentTxnStartOffset,
    ]),
  );
}

function abort(admin: Admin, options: ToolOptions): Promise<void> {
  return abortTransaction(admin, {
    ...partitionOf(options),
    startOffset: options.findNumber('start-offset'),
    producerId: options.findNumber('producer-id'),
    producerEpoch: options.findNumber('producer-epoch'),
    coordinatorEpoch: options.findNumber('coordinator-epoch'),
  });
}

async function findHanging(admin: Admin, options: ToolOptions): Promise<void> {
  const hanging = await searchHanging(admin, {
    topic: options.find('topic'),
    partition: options.findNumber('partition'),
    brokerId: options.findNumber('broker-id'),
    maxTransactionTimeout:
      options.findNumber('max-transaction-timeout') ?? DEFAULT_MAX_TIMEOUT_MINUTES,
  });
  const headings = ['Topic', 'Partition', 'ProducerId', 'ProducerEpoch', 'CoordinatorEpoch'];
  printRows(
    [...headings, 'StartOffset', 'LastTimestamp', 'Duration(min)'],
    hanging.map((one) => Object.values(one)),
  );
}
