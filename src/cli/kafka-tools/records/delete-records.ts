/** `odradek kafka-delete-records`: DeleteRecordsCommand of Apache Kafka. */

import { UserError } from '../../../base/user-error.ts';
import type { Admin } from '../../../client/admin/admin.ts';
import {
  partitionsWithLeaders,
  type TopicPartition,
  topicPartitionKey,
} from '../../../client/partition-offsets.ts';
import { DATA_FILE_BYTES_MAX, readUserText } from '../../../platform/files/user-file.ts';
import { ErrorCode, errorName } from '../../../protocol/error-codes.ts';
import { printLine } from '../../output.ts';
import {
  CONNECTION_OPTIONS,
  checkConnection,
  type KafkaTool,
  withToolAdmin,
} from '../kafka-tool.ts';

type Target = TopicPartition & { readonly offset: number };

export const deleteRecordsTool: KafkaTool = {
  about: 'This tool helps to delete records of the given partitions down to the specified offset.',
  options: {
    ...CONNECTION_OPTIONS,
    'offset-json-file': [
      'file',
      '{"partitions": [{"topic": "foo", "partition": 1, "offset": 1}], "version": 1}',
    ],
  },
  async run(options) {
    checkConnection(options);
    options.require('offset-json-file');
    const targets = parseTargets(
      readUserText(options.find('offset-json-file')!, { bytesMax: DATA_FILE_BYTES_MAX }),
    );
    await withToolAdmin(options, (admin) => deleteBefore(admin, targets));
    return 0;
  },
};

function parseTargets(text: string): Target[] {
  let json: { version?: unknown; partitions?: unknown };
  try {
    json = JSON.parse(text) ?? {};
  } catch {
    throw new UserError('The input string is not a valid JSON');
  }
  if ((json.version ?? 1) !== 1) {
    throw new UserError(`Not supported version field value ${json.version}`);
  }
  if (!Array.isArray(json.partitions)) throw new UserError('Missing partitions field');
  const targets = json.partitions.map((target: Partial<Target> | null) => {
    const { topic, partition, offset } = target ?? {};
    if (typeof topic === 'string' && Number.isInteger(partition) && Number.isInteger(offset)) {
      return { topic, partition: partition!, offset: offset! };
    }
    throw new UserError('each entry of "partitions" requires a topic, a partition and an offset');
  });
  const places = targets.map(topicPartitionKey);
  const twice = new Set(places.filter((place, at) => places.indexOf(place) !== at));
  if (twice.size === 0) return targets;
  const names = [...twice].join(',');
  throw new UserError(`Offset json file contains duplicate topic partitions: ${names}`);
}

async function deleteBefore(admin: Admin, targets: readonly Target[]): Promise<void> {
  printLine('Executing records delete operation');
  const topics = await admin.topics.describe([...new Set(targets.map(({ topic }) => topic))]);
  const leaderByPartitionKey = new Map(
    topics
      .flatMap((topic) => partitionsWithLeaders(topic))
      .map((partition) => [topicPartitionKey(partition), partition.leaderId]),
  );
  const deletions = await admin.offsets.deleteRecords(
    targets.map(({ topic, partition, offset }) => {
      const leaderId = leaderByPartitionKey.get(topicPartitionKey({ topic, partition })) ?? -1;
      return { topic, partition, leaderId, beforeOffset: offset };
    }),
  );
  printLine('Records delete operation completed:');
  for (const { topic, partition, firstOffset, errorCode } of deletions) {
    const place = topicPartitionKey({ topic, partition });
    const result =
      errorCode === ErrorCode.NONE
        ? `low_watermark: ${firstOffset}`
        : `error: ${leaderByPartitionKey.has(place) ? errorName(errorCode) : 'the partition does not exist'}`;
    printLine(`partition: ${place}\t${result}`);
  }
}
