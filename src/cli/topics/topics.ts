/** `odradek topics`: create, list, delete and alter. */

import { countText } from '../../base/text/plural.ts';
import { UserError } from '../../base/user-error.ts';
import type { Admin } from '../../client/admin/admin.ts';
import { topicResource } from '../../client/admin/configs.ts';
import { checkResponse } from '../../client/kafka-error.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { alterConfigs, deletions, parseChanges, unknownConfigNotes } from '../cluster/configs.ts';
import { splitKeyValue } from '../key-values.ts';
import { type OutputOptions, printJson, printLine, printNote, printTable } from '../output.ts';
import { checkTopicExists } from '../topic-selection.ts';

export type CreateOptions = OutputOptions & {
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly config: readonly string[];
  readonly ifNotExists?: boolean | undefined;
};

export async function createTopic(
  admin: Admin,
  names: readonly string[],
  options: CreateOptions,
): Promise<void> {
  const { partitions, replicationFactor } = options;
  const configs = options.config.map(splitKeyValue);
  const results = await admin.topics.create(
    names.map((name) => ({ name, partitions, replicationFactor, configs })),
  );
  for (const topic of results) {
    const exists = topic.errorCode === ErrorCode.TOPIC_ALREADY_EXISTS;
    if (exists && options.ifNotExists === true) continue;
    checkResponse(`creating topic ${topic.name}`, topic.errorCode, topic.errorMessage);
  }
  if (options.json) {
    printJson(
      results.map(({ name, topicId, errorCode, numPartitions, replicationFactor }) => ({
        name,
        topicId,
        created: errorCode === ErrorCode.NONE,
        partitions: numPartitions,
        replicationFactor,
      })),
    );
    return;
  }
  for (const { name, errorCode, numPartitions } of results) {
    const count = countText(numPartitions, 'partition');
    printLine(errorCode === ErrorCode.NONE ? `created ${name}, ${count}` : `${name} exists`);
  }
}

export async function listTopics(
  admin: Admin,
  options: OutputOptions & { readonly internal?: boolean | undefined },
): Promise<void> {
  const topics = (await admin.topics.list()).filter(
    (topic) => options.internal === true || !topic.isInternal,
  );
  if (options.json) {
    printJson(
      topics.map((topic) => ({
        name: topic.name,
        topicId: topic.topicId,
        partitions: topic.partitions.length,
        replicationFactor: topic.partitions[0]?.replicaNodes.length ?? 0,
        internal: topic.isInternal,
      })),
    );
    return;
  }
  if (topics.length === 0) printLine('no topics');
  else {
    printTable(
      ['TOPIC', 'PARTITIONS', 'REPLICAS'],
      topics.map((topic) => [
        topic.name,
        topic.partitions.length,
        topic.partitions[0]?.replicaNodes.length ?? 0,
      ]),
    );
  }
}

export async function deleteTopic(
  admin: Admin,
  names: readonly string[],
  options: OutputOptions & { readonly ifExists?: boolean | undefined },
): Promise<void> {
  const results = await admin.topics.delete(names);
  for (const { name, errorCode, errorMessage } of results) {
    const isMissing = errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    if (isMissing && options.ifExists === true) continue;
    checkTopicExists(name, errorCode);
    checkResponse(`deleting topic ${name}`, errorCode, errorMessage);
  }
  const deleted = results.map(({ name, errorCode }) => ({
    name,
    deleted: errorCode === ErrorCode.NONE,
  }));
  if (options.json) printJson(deleted);
  else {
    for (const one of deleted) {
      printLine(one.deleted ? `deleted ${one.name}` : `${one.name} does not exist`);
    }
  }
}

export type AlterOptions = OutputOptions & {
  readonly partitions?: number | undefined;
  readonly config: readonly string[];
  readonly deleteConfig: readonly string[];
};

export async function alterTopic(admin: Admin, name: string, options: AlterOptions): Promise<void> {
  const changes = [...parseChanges('set', options.config), ...deletions(options.deleteConfig)];
  if (options.partitions === undefined && changes.length === 0) {
    throw new UserError('nothing to change: specify --partitions, --config or --delete-config');
  }
  const resource = topicResource(name);
  const unknown = await unknownConfigNotes(admin, resource, options.deleteConfig);
  if (options.partitions !== undefined) {
    const result = (await admin.topics.addPartitions([{ name, count: options.partitions }]))[0]!;
    checkTopicExists(name, result.errorCode);
    checkResponse(`partitions of ${name}`, result.errorCode, result.errorMessage);
  }
  if (changes.length > 0) await alterConfigs(admin, resource, changes);
  for (const note of unknown.values()) printNote(note);
  const altered = options.partitions !== undefined || changes.length > unknown.size;
  if (options.json) printJson({ name, altered });
  else printLine(`altered ${altered ? name : 'nothing'}`);
}
