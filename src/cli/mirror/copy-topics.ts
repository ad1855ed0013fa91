/** `odradek mirror TOPIC... --from`: copies what the topics contain now. It sends only read requests to their cluster. */
import { UserError } from '../../base/user-error.ts';
import { ZERO_UUID } from '../../base/uuid.ts';
import { Admin } from '../../client/admin/admin.ts';
import type { Client } from '../../client/client.ts';
import { Consumer } from '../../client/consumer/consumer.ts';
import type { FetchedRecord } from '../../client/consumer/fetched-batch.ts';
import type { Position } from '../../client/partition-offsets.ts';
import { Producer } from '../../client/producer/producer.ts';
import type { ProducerRecord } from '../../client/producer/producer-types.ts';
import { withRetries } from '../../client/retries.ts';
import { MIRROR_CONFIG } from '../../connect/connectors/mirror/mirror-config.ts';
import { RemoteTopics } from '../../connect/connectors/mirror/remote-topics.ts';
import { ReplicationPolicy } from '../../connect/connectors/mirror/replication-policy.ts';
import type { MetadataResponseTopic } from '../../protocol/generated/metadata.ts';
import { EARLIEST_TIMESTAMP, LATEST_TIMESTAMP } from '../../protocol/list-offsets-timestamps.ts';
import { RegistryClient } from '../../schema/registry-client.ts';
import type { ConnectionOptions } from '../client-options.ts';
import { addNameSuggestion } from '../help/name-suggestions.ts';
import { printLine, printNote } from '../output.ts';
import { Progress } from '../progress.ts';
import { type RegistryOptions, registryOf } from '../schemas/registry-client.ts';
import { parseSince } from '../times.ts';
import { parseTopics, selectTopics } from '../topics/topic-selection.ts';
import { useClient } from '../use-client.ts';
import { SchemaCopier } from './schema-copier.ts';

export type CopyOptions = ConnectionOptions &
  RegistryOptions & {
    readonly from: string;
    readonly fromConfig?: string;
    readonly fromRegistry?: string;
    readonly since?: string;
    readonly clusters?: readonly string[];
  };

/** The offsets of a partition that are still to be copied. */
type Range = Position & { readonly endOffset: number };

/** Configs that need a feature or a size of the source's cluster are left to the target, beside MirrorMaker's own list. */
const COPY_CONFIG = MIRROR_CONFIG.parse({
  'config.properties.exclude': [
    ...MIRROR_CONFIG.parse({})['config.properties.exclude'],
    ...[
      'confluent\\..*',
      'redpanda\\..*',
      'remote\\..*',
      'local\\.retention\\..*',
      'message\\.timestamp\\..*',
    ],
    ...['message\\.format\\.version', 'message\\.downconversion\\.enable'],
  ].join(),
});
const BAR_WIDTH = 30;

export function copyTopics(words: readonly string[], options: CopyOptions): Promise<void> {
  if (options.clusters !== undefined)
    throw new UserError('--clusters applies to a properties file, not to --from');
  if (options.registry !== undefined && options.fromRegistry === undefined) {
    throw new UserError('--registry needs --from-registry, from which the schemas are copied');
  }
  const sinceMs =
    options.since === undefined ? EARLIEST_TIMESTAMP : parseSince(options.since, Date.now());
  const schemas = newSchemaCopier(options);
  const from = {
    bootstrapServer: options.from,
    commandConfig: options.fromConfig,
    isForeign: true,
  };
  return useClient(from, (source) =>
    useClient(options, async (target) => {
      const topics = await findTopics(source, words);
      for (const topic of topics) await checkTarget(target, topic);
      const policy = new ReplicationPolicy(COPY_CONFIG);
      const remoteTopics = new RemoteTopics(COPY_CONFIG, policy, source, target);
      for (const topic of topics) {
        await remoteTopics.create(topic.name!, topic.name!, topic.partitions.length);
        const count = await copyRanges(
          source,
          target,
          await rangesOf(source, topic, sinceMs),
          schemas,
        );
        printLine(`copied ${count} record${count === 1 ? '' : 's'} of ${topic.name}`);
      }
      if (schemas === null) return;
      const count = await schemas.finish();
      printLine(`copied ${count} schema${count === 1 ? '' : 's'}`);
      for (const warning of schemas.warnings) printNote(`warning: ${warning}`);
    }),
  );
}

/** Returns the source's topics that `words` select. Throws if a name or a regular expression selects none. */
async function findTopics(
  source: Client,
  words: readonly string[],
): Promise<MetadataResponseTopic[]> {
  const names = new Set<string>();
  for (const word of words) {
    const selected = await selectTopics(source, parseTopics([word]));
    if (selected.length === 0)
      throw new UserError(`no topic of the source cluster matches ${word}`);
    for (const name of selected) names.add(name);
  }
  return new Admin(source).topics.allWithLeaders([...names]).catch(async (error: unknown) => {
    await addNameSuggestion(source, error);
    throw error;
  });
}

function newSchemaCopier(options: CopyOptions): SchemaCopier | null {
  if (options.fromRegistry === undefined) return null;
  const loginHint = 'put NAME:PASSWORD@ into --from-registry';
  const source = new RegistryClient({ url: options.fromRegistry, loginHint });
  const target = registryOf(options);
  if (source.url !== target.url) return new SchemaCopier(source, target);
  throw new UserError(
    `${source.url} is both --from-registry and your registry: ` +
      'name yours with --registry, or omit --from-registry if the clusters share it',
  );
}

/** Throws if the target's topic is the original itself, or has records: a second copy would repeat every record. */
async function checkTarget(target: Client, original: MetadataResponseTopic): Promise<void> {
  const name = original.name!;
  const existing = (await target.fetchMetadata([name])).topics[0]!;
  if (existing.partitions.length === 0) return;
  if (existing.topicId !== ZERO_UUID && existing.topicId === original.topicId) {
    throw new UserError(
      `topic ${name} has the same id in both clusters, so --from seems to be the target too: name the target with -b`,
    );
  }
  const partitions = existing.partitions.map(({ partitionIndex }) => partitionIndex);
  const { start, end } = await new Admin(target).offsets.bounds(existing, partitions);
  if (partitions.every((partition) => start.get(partition) === end.get(partition))) return;
  throw new UserError(
    `your topic ${name} already has records: to replace them, first run odradek topics delete ${name}`,
  );
}

async function rangesOf(
  source: Client,
  topic: MetadataResponseTopic,
  sinceMs: number,
): Promise<Range[]> {
  const { offsets } = new Admin(source);
  const partitions = topic.partitions.map(({ partitionIndex }) => partitionIndex);
  const [starts, ends] = await Promise.all(
    [sinceMs, LATEST_TIMESTAMP].map((time) =>
      offsets.ofTopic(topic, partitions, time, { isCommittedOnly: true }),
    ),
  );
  return partitions
    .map((partition) => ({
      topic: topic.name!,
      partition,
      nextOffset: starts!.get(partition) ?? -1,
      endOffset: ends!.get(partition)!,
    }))
    .filter(({ nextOffset, endOffset }) => nextOffset >= 0 && nextOffset < endOffset);
}

/** Copies the committed records of one topic's ranges, and returns their number. */
async function copyRanges(
  source: Client,
  target: Client,
  ranges: readonly Range[],
  schemas: SchemaCopier | null,
): Promise<number> {
  if (ranges.length === 0) return 0;
  const { topic } = ranges[0]!;
  const consumer = new Consumer(source, { isCommittedOnly: true, waitsForLeaders: false });
  const producer = new Producer(target, { isIdempotent: true });
  const progress = new Progress(false);
  const remainingOf = (range: Range): number =>
    Math.max(0, range.endOffset - (consumer.position(range) ?? range.nextOffset));
  const total = ranges.reduce((sum, { nextOffset, endOffset }) => sum + endOffset - nextOffset, 0);
  const endOffsets = new Map(ranges.map(({ partition, endOffset }) => [partition, endOffset]));
  let count = 0;
  try {
    await producer.loadTopic(topic);
    for (
      let open = ranges;
      open.length > 0;
      open = open.filter((range) => remainingOf(range) > 0)
    ) {
      consumer.assign(open.map((range) => ({ ...range })));
      for (const record of await withRetries(source, () => consumer.pollRecords())) {
        if (record.offset >= endOffsets.get(record.partition)!) continue;
        producer.append(
          topic,
          schemas === null ? copyOf(record) : await translatedCopyOf(record, schemas),
        );
        count++;
        if (producer.isFull) await producer.waitForBufferSpace();
      }
      progress.update(() =>
        progressText(
          topic,
          1 - open.reduce((sum, range) => sum + remainingOf(range), 0) / total,
          count,
        ),
      );
    }
    await producer.flush();
    return count;
  } finally {
    progress.clear();
    await Promise.all([consumer.close(), producer.close()]);
  }
}

function copyOf({ key, value, headers, timestamp, partition }: FetchedRecord): ProducerRecord {
  return { key, value, headers, partition, timestampMs: timestamp < 0 ? Date.now() : timestamp };
}

async function translatedCopyOf(
  record: FetchedRecord,
  schemas: SchemaCopier,
): Promise<ProducerRecord> {
  const key = await schemas.translate(record.topic, record, 'key');
  return { ...copyOf(record), key, value: await schemas.translate(record.topic, record, 'value') };
}

function progressText(topic: string, fraction: number, count: number): string {
  const bar = '#'.repeat(Math.round(fraction * BAR_WIDTH)).padEnd(BAR_WIDTH, '-');
  return `${topic} [${bar}] ${Math.floor(fraction * 100)}%, ${count} records`;
}
