/**
 * `rpk topic create`, `list`, `describe` and `alter-config`, with the output of Redpanda's tool, which scripts parse. Unlike
 * that tool, they always fail for a topic that does not exist or a change that was rejected.
 */
import type { OptionValues } from 'commander';
import { UserError } from '../../base/user-error.ts';
import type { Admin } from '../../client/admin/admin.ts';
import { configSourceName, topicResource } from '../../client/admin/configs.ts';
import { checkResponse } from '../../client/kafka-error.ts';
import { topicPartitionKey } from '../../client/partition-offsets.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import type { MetadataResponseTopic } from '../../protocol/generated/metadata.ts';
import { deletions, parseChanges, unknownConfigNotes } from '../cluster/configs.ts';
import { lineAligner, printableText, printLine, printNote } from '../output.ts';
import { checkTopicExists } from '../topic-selection.ts';
import { useSuggestingAdmin } from '../use-client.ts';
import { parseInteger, parsePairs, withEqualsSign } from './rpk-values.ts';

type Row = readonly (string | number | boolean)[];
type Section = (topic: MetadataResponseTopic, admin: Admin) => Row[] | Promise<Row[]>;

/** The width that `rpk` gives a column at least, without the gap. */
const CELL_WIDTH_MIN = 4;

export function createAsRpk(names: string[], options: OptionValues): Promise<void> {
  const settings = {
    partitions: parseInteger(options['partitions'] ?? '-1', '--partitions'),
    replicationFactor: parseInteger(options['replicas'] ?? '-1', '--replicas'),
    configs: parsePairs([...options['topicConfig'], ...options['config']]),
  };
  if (Math.abs(settings.replicationFactor) >= 2 ** 15)
    throw new UserError(`invalid argument "${options['replicas']}" for --replicas`);
  return useSuggestingAdmin(options, async (admin) => {
    const results = await admin.topics.create(
      names.map((name) => ({ name, ...settings })),
      { validateOnly: options['dry'] === true },
    );
    const rows = results.map(({ name, errorCode, errorMessage }) => {
      if (errorCode === ErrorCode.NONE) return [name, 'OK'];
      if (errorCode === ErrorCode.TOPIC_ALREADY_EXISTS && options['ifNotExists'])
        return [name, 'OK (topic already exists)'];
      process.exitCode = 1;
      return [name, [errorName(errorCode), errorMessage].filter(Boolean).join(': ')];
    });
    printRows([['TOPIC', 'STATUS'], ...rows]);
  });
}

export function listAsRpk(names: string[], options: OptionValues): Promise<void> {
  return useSuggestingAdmin(options, async (admin) => {
    const topics = await findTopics(admin, names);
    printRows([
      ['NAME', 'PARTITIONS', 'REPLICAS'],
      ...topics
        .filter(({ isInternal }) => !isInternal || options['internal'] === true)
        .map((it) => [it.name!, it.partitions.length, replicaCount(it)]),
    ]);
  });
}

export function describeAsRpk(names: string[], options: OptionValues): Promise<void> {
  const { printSummary, printConfigs, printPartitions, printAll } = options;
  const isDefault = !printSummary && !printConfigs && !printPartitions;
  const wantsAll = printAll || names.length !== 1;
  const sections = new Map<string, Section>();
  if (wantsAll || isDefault || printSummary) sections.set('SUMMARY', summaryRows);
  if (wantsAll || isDefault || printConfigs) sections.set('CONFIGS', configRows);
  if (wantsAll || printPartitions) sections.set('PARTITIONS', partitionRows);
  return useSuggestingAdmin(options, async (admin) => {
    for (const topic of await findTopics(admin, names)) {
      for (const [at, [title, rowsOf]] of [...sections].entries()) {
        const rows = await rowsOf(topic, admin);
        if (at > 0) printLine('');
        if (sections.size > 1) printLine(`${title}\n${'='.repeat(title.length)}`);
        printRows(rows);
      }
    }
  });
}

export async function alterAsRpk(names: string[], options: OptionValues): Promise<void> {
  const pairs = [...options['set'], ...options['config']].map(withEqualsSign);
  const changes = [...parseChanges('set', pairs), ...deletions(options['delete'])];
  if (changes.length === 0)
    return printLine('No incremental configuration changes were requested!');
  const resources = [...new Set(names)].map(topicResource);
  await useSuggestingAdmin(options, async (admin) => {
    const unknown = await unknownConfigNotes(admin, resources[0]!, options['delete']);
    const results = await admin.configs.alter(resources.map((it) => ({ ...it, changes })));
    printRows([
      ['TOPIC', 'STATUS'],
      ...results.map(({ resourceName, errorCode }) => [
        resourceName,
        errorCode === ErrorCode.NONE ? 'OK' : errorName(errorCode),
      ]),
    ]);
    for (const note of unknown.values()) printNote(note);
    for (const { resourceName, errorCode, errorMessage } of results) {
      checkTopicExists(resourceName, errorCode);
      checkResponse(`altering the configs of ${resourceName}`, errorCode, errorMessage);
    }
  });
}

/** Returns the named topics, or all topics if there is no name. */
async function findTopics(admin: Admin, names: string[]): Promise<MetadataResponseTopic[]> {
  if (names.length === 0) return admin.topics.list();
  const topics = await admin.topics.describe(names);
  for (const { name, errorCode } of topics) {
    checkTopicExists(name!, errorCode);
    checkResponse(`topic ${name}`, errorCode, null);
  }
  return topics;
}

function replicaCount({ partitions }: MetadataResponseTopic): number {
  return partitions[0]?.replicaNodes.length ?? 0;
}

function summaryRows(topic: MetadataResponseTopic): Row[] {
  return [
    ['NAME', topic.name!],
    ...(topic.isInternal ? [['INTERNAL', true]] : []),
    ['PARTITIONS', topic.partitions.length],
    ['REPLICAS', replicaCount(topic)],
  ];
}

async function configRows({ name }: MetadataResponseTopic, admin: Admin): Promise<Row[]> {
  const { errorCode, errorMessage, configs } = await admin.configs.describeOne(
    topicResource(name!),
  );
  checkResponse(`describing the configs of ${name}`, errorCode, errorMessage);
  return [
    ['KEY', 'VALUE', 'SOURCE'],
    ...configs
      .sort((a, b) => (a.name < b.name ? -1 : 1))
      .map((it) => [
        it.name,
        it.isSensitive ? '(sensitive)' : (it.value ?? ''),
        configSourceName(it.configSource),
      ]),
  ];
}

/** Two of the columns appear only if a partition has such a problem. */
async function partitionRows(topic: MetadataResponseTopic, admin: Admin): Promise<Row[]> {
  const { partitions } = topic;
  const ranges = await admin.offsets.ranges([topic]);
  const hasOffline = partitions.some((it) => it.offlineReplicas.length > 0);
  const hasError = partitions.some((it) => it.errorCode !== ErrorCode.NONE);
  const problems = (offline: string, error: string): Row => [
    ...(hasOffline ? [offline] : []),
    ...(hasError ? [error] : []),
  ];
  const list = (ids: readonly number[]): string => `[${[...ids].sort((a, b) => a - b).join(' ')}]`;
  const rows = partitions.map((it) => {
    const range = ranges.get(
      topicPartitionKey({ topic: topic.name!, partition: it.partitionIndex }),
    );
    const error = it.errorCode === ErrorCode.NONE ? '-' : errorName(it.errorCode);
    return [
      it.partitionIndex,
      it.leaderId,
      it.leaderEpoch,
      list(it.replicaNodes),
      ...problems(list(it.offlineReplicas), error),
      range?.start ?? '-',
      range?.end ?? '-',
    ];
  });
  const optional = problems('OFFLINE-REPLICAS', 'LOAD-ERROR');
  return [
    ['PARTITION', 'LEADER', 'EPOCH', 'REPLICAS', ...optional, 'LOG-START-OFFSET', 'HIGH-WATERMARK'],
    ...rows,
  ];
}

/** Aligns all cells to the left, so that a pattern such as `^0 ` matches as with `rpk`. */
function printRows(rows: readonly Row[]): void {
  const lines = rows.map((row) =>
    row.map((it) => printableText(String(it)).padEnd(CELL_WIDTH_MIN)),
  );
  const isNumber = lines[0]!.map(() => false);
  printLine(lines.map(lineAligner(lines, isNumber)).join('\n'));
}
