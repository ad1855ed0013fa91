/** `odradek kafka-log-dirs`: LogDirsCommand of Apache Kafka. */

import { UserError } from '../../base/user-error.ts';
import type { Admin } from '../../client/admin/admin.ts';
import { topicPartitionKey } from '../../client/partition-offsets.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import { printLine } from '../output.ts';
import {
  CONNECTION_OPTIONS,
  checkConnection,
  type KafkaTool,
  withToolAdmin,
} from './kafka-tool.ts';
import type { ToolOptions } from './tool-options.ts';

export const logDirsTool: KafkaTool = {
  about: 'This tool helps to query log directory usage on the specified brokers.',
  options: {
    ...CONNECTION_OPTIONS,
    describe: 'Describe the log directories.',
    'topic-list': ['topics', 'Comma-separated topics (default: all).'],
    'broker-list': ['ids', 'Comma-separated broker ids (default: all).'],
  },
  async run(options) {
    checkConnection(options);
    options.require('describe');
    await withToolAdmin(options, (admin) => describe(admin, options));
    return 0;
  },
};

function wordsOf(options: ToolOptions, name: string): string[] {
  return (options.find(name) ?? '').split(',').filter((word) => word !== '');
}

async function describe(admin: Admin, options: ToolOptions): Promise<void> {
  const topics = wordsOf(options, 'topic-list');
  const wanted = wordsOf(options, 'broker-list');
  const brokers = await admin.cluster.brokers();
  const existing = brokers.map(({ nodeId }) => String(nodeId)).sort();
  const missing = wanted.filter((id) => !existing.includes(id));
  if (missing.length > 0) {
    throw new UserError(
      `ERROR: The given brokers do not exist from --broker-list: ${missing}. Current existent brokers: ${existing}`,
    );
  }
  const ids = wanted.length === 0 ? existing : wanted;
  printLine('Querying brokers for log directories information');
  const described = [];
  for (const id of ids) described.push(await describeBroker(admin, Number(id), topics));
  printLine(`Received log directory information from brokers ${ids}`);
  printLine(JSON.stringify({ brokers: described, version: 1 }));
}

async function describeBroker(
  admin: Admin,
  broker: number,
  topics: readonly string[],
): Promise<object> {
  const logDirs = (await admin.cluster.logDirs(broker)).map(
    ({ logDir, errorCode, topics: found }) => ({
      partitions: found
        .filter(({ name }) => topics.length === 0 || topics.includes(name))
        .flatMap(({ name, partitions }) =>
          partitions.map(({ partitionIndex, partitionSize, offsetLag, isFutureKey }) => ({
            partition: topicPartitionKey({ topic: name, partition: partitionIndex }),
            size: partitionSize,
            offsetLag,
            isFuture: isFutureKey,
          })),
        ),
      error: errorCode === ErrorCode.NONE ? null : errorName(errorCode),
      logDir,
    }),
  );
  return { broker, logDirs };
}
