/** `odradek kafka-leader-election`: LeaderElectionCommand of Apache Kafka. */

import { inHashOrderBy } from '../../../base/text/java-hash.ts';
import { UserError } from '../../../base/user-error.ts';
import type { Admin } from '../../../client/admin/admin.ts';
import type { ElectionType, PartitionResult } from '../../../client/admin/partitions.ts';
import { checkResponse } from '../../../client/kafka-error.ts';
import { type TopicPartition, topicPartitionKey } from '../../../client/partition-offsets.ts';
import { ErrorCode, errorName } from '../../../protocol/error-codes.ts';
import { errorMessageOf } from '../../../protocol/error-messages.ts';
import { printLine } from '../../output.ts';
import {
  CONNECTION_OPTIONS,
  hasBootstrapServer,
  type KafkaTool,
  withToolAdmin,
} from '../kafka-tool.ts';
import type { ToolOptions } from '../tool-options.ts';
import { partitionHashCode } from '../topic-lookup.ts';
import { readElectionFile } from './json-files.ts';

const SELECTIONS = ['topic', 'all-topic-partitions', 'path-to-json-file'];

export const leaderElectionTool: KafkaTool = {
  about:
    'This tool attempts to elect a new leader for a set of topic partitions. ' +
    'The type of elections supported are preferred replicas and unclean replicas.',
  options: {
    ...CONNECTION_OPTIONS,
    'admin.config': ['file', 'Deprecated alias of --command-config.'],
    'election-type': [
      'type',
      'preferred: elect the first replica. unclean: give a leaderless partition any live replica.',
    ],
    topic: ['topic', 'The topic of the partition. Requires --partition.'],
    partition: ['partition', 'The partition that needs a leader.'],
    'all-topic-partitions': 'Hold an election for every partition that needs one.',
    'path-to-json-file': ['file', '{"partitions": [{"topic": "foo", "partition": 1}]}'],
  },
  async run(options) {
    const type = electionTypeOf(options);
    const partitions = partitionsOf(options);
    if (options.has('admin.config')) {
      printLine(
        'Option --admin.config has been deprecated and will be removed in a future version. Use --command-config instead.',
      );
    }
    await withToolAdmin(options, (admin) => elect(admin, type, partitions));
    return 0;
  },
};

function electionTypeOf(options: ToolOptions): ElectionType {
  const text = options.find('election-type');
  const missing = [
    ...(hasBootstrapServer(options) ? [] : ['bootstrap-server']),
    ...(text === undefined ? ['election-type'] : []),
  ];
  if (missing.length > 0) throw new UserError(`Missing required option(s): ${missing.join(', ')}`);
  const type = text!.toLowerCase();
  if (type === 'preferred' || type === 'unclean') return type;
  throw new UserError(`Cannot parse argument '${text}' of option election-type`);
}

/** Returns the selected partitions, or null for `--all-topic-partitions`. */
function partitionsOf(options: ToolOptions): TopicPartition[] | null {
  options.checkExclusive('admin.config', ['command-config']);
  if (SELECTIONS.filter((name) => options.has(name)).length !== 1) {
    throw new UserError(
      `One and only one of the following options is required: ${SELECTIONS.join(', ')}`,
    );
  }
  const topic = options.find('topic');
  const partition = options.findNumber('partition');
  if (topic !== undefined) {
    if (partition === undefined) throw new UserError('Missing required option(s): partition');
    return [{ topic, partition }];
  }
  if (partition !== undefined)
    throw new UserError('Option partition is only allowed if topic is used');
  const file = options.find('path-to-json-file');
  return file === undefined ? null : readElectionFile(file);
}

async function elect(
  admin: Admin,
  type: ElectionType,
  partitions: readonly TopicPartition[] | null,
): Promise<void> {
  const { errorCode, results } = await admin.partitions.electLeaders(type, partitions);
  if (errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED) {
    const message = 'Not authorized to perform leader election';
    printLine(message);
    throw new UserError(message);
  }
  checkResponse('the leader election', errorCode);
  const where = (isWanted: (code: number) => boolean): PartitionResult[] =>
    inHashOrderBy(
      inHashOrderBy(results, partitionHashCode).filter((it) => isWanted(it.errorCode)),
      partitionHashCode,
    );
  const election = `leader election (${type.toUpperCase()})`;
  const elected = where((code) => code === ErrorCode.NONE).map(topicPartitionKey);
  const unchanged = where((code) => code === ErrorCode.ELECTION_NOT_NEEDED).map(topicPartitionKey);
  const failed = where((code) => code !== ErrorCode.NONE && code !== ErrorCode.ELECTION_NOT_NEEDED);
  if (elected.length > 0)
    printLine(`Successfully completed ${election} for partitions ${elected.join(', ')}`);
  if (unchanged.length > 0)
    printLine(`Valid replica already elected for partitions ${unchanged.join(', ')}`);
  for (const result of failed) {
    printLine(
      `Error completing ${election} for partition: ${topicPartitionKey(result)}: ${exceptionText(result)}`,
    );
  }
  if (failed.length > 0) throw new UserError(`${failed.length} replica(s) could not be elected`);
}

/** Returns the error as Java prints the exception that Kafka's client throws for it. */
function exceptionText({ errorCode, errorMessage }: PartitionResult): string {
  const words = errorName(errorCode).split('_');
  const name = words.map((word) => word[0] + word.slice(1).toLowerCase()).join('');
  return `org.apache.kafka.common.errors.${name}Exception: ${errorMessage ?? errorMessageOf(errorCode)}`;
}
