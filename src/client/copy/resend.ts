/**
 * Sends selected records to another topic of their cluster, with keys, values and headers unchanged. The selection is read
 * twice: a survey finds every mistake that it can before the first record is sent, because a repeated attempt duplicates.
 */
import { excerpt } from '../../base/text/excerpt.ts';
import { UserError } from '../../base/user-error.ts';
import { AclOperation } from '../../protocol/acl.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { MetadataResponseTopic } from '../../protocol/generated/metadata.ts';
import { NO_TIMESTAMP } from '../../protocol/records/record-batch.ts';
import { Admin } from '../admin/admin.ts';
import { authorizedTopics } from '../caller-authorization.ts';
import type { Client } from '../client.ts';
import type { FetchedRecord } from '../consumer/fetched-batch.ts';
import { KafkaError, responseError } from '../kafka-error.ts';
import { type Range, topicPartitionKey } from '../partition-offsets.ts';
import { partitionOfKey } from '../producer/partitioner.ts';
import { type Changes, type Copy, copyRecords } from './copy-records.ts';
import { isAllowedOrigin, ORIGINAL_TOPIC_HEADERS, originOf } from './dead-letter-headers.ts';
import { RangeReader } from './topic-ranges.ts';

export type ResendSource = {
  readonly topic: MetadataResponseTopic;
  /** At most one range for each partition. They must end at or before the last stable offsets. */
  readonly ranges: readonly Range[];
  /** The header with a dead letter's original topic. Default: those of the known frameworks. */
  readonly originalHeader?: string | undefined;
  /** Returns those records of a batch that are selected. */
  select(records: readonly FetchedRecord[]): Promise<readonly FetchedRecord[]>;
};

export type Survey = {
  readonly count: number;
  readonly abortedCount: number;
  /** The number of dead letters of each original topic. */
  readonly countByOrigin: ReadonlyMap<string, number>;
  /** Names the first record that has no original topic, or is null if all have one. */
  readonly withoutOrigin: string | null;
  /** The headers that were searched for an original topic. */
  readonly headerNames: readonly string[];
};

export type Targets = {
  /** The topic, or null for the original topic of each dead letter. */
  readonly to: string | null;
  readonly partitionCounts: ReadonlyMap<string, number>;
};

/** Bounds the memory of a survey. */
const ORIGINS_MAX = 1000;
/** The number of partitions whose acknowledged records an error lists. */
const LISTED_MAX = 20;

export async function surveyRecords(client: Client, source: ResendSource): Promise<Survey> {
  const reader = new RangeReader(client, source.topic, source.ranges);
  const countByOrigin = new Map<string, number>();
  const headerNames = originalHeadersOf(source);
  let withoutOrigin: string | null = null;
  let count = 0;
  for await (const records of selected(reader, source)) {
    count += records.length;
    for (const record of records) {
      const topic = originOf(record.headers, headerNames)?.topic;
      if (topic === undefined)
        withoutOrigin ??= `offset ${record.offset} of ${topicPartitionKey(record)}`;
      else if (countByOrigin.size <= ORIGINS_MAX)
        countByOrigin.set(topic, (countByOrigin.get(topic) ?? 0) + 1);
    }
  }
  return { count, abortedCount: reader.abortedCount, countByOrigin, withoutOrigin, headerNames };
}

/**
 * Throws unless every record has a target that exists, and that the client may write.
 * @param targetHint Tells the user how to name a target, if the headers do not.
 */
export async function findTargets(
  client: Client,
  survey: Survey,
  to: string | null,
  targetHint: string,
): Promise<Targets> {
  const names = to === null ? originalTopics(survey, targetHint) : [to];
  const topics = await new Admin(client).topics.allWithLeaders(names);
  // With one target, the first write fails before anything is sent.
  const writable =
    names.length > 1 ? await authorizedTopics(client, AclOperation.WRITE, names) : new Set(names);
  const denied = names.find((it) => !writable.has(it));
  if (denied !== undefined)
    throw responseError(`topic ${denied}`, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  return { to, partitionCounts: new Map(topics.map((it) => [it.name!, it.partitions.length])) };
}

function originalHeadersOf({ originalHeader }: ResendSource): readonly string[] {
  return originalHeader === undefined ? ORIGINAL_TOPIC_HEADERS : [originalHeader];
}

function originalTopics(
  { countByOrigin, withoutOrigin, headerNames }: Survey,
  targetHint: string,
): string[] {
  if (withoutOrigin !== null) {
    const known = headerNames.join(', ').replace(/, (?!.*, )/, ' or ');
    throw new UserError(
      `${withoutOrigin} has no header that names its original topic (${known}): ${targetHint}`,
    );
  }
  if (countByOrigin.size > ORIGINS_MAX)
    throw new UserError(`the records name more than ${ORIGINS_MAX} original topics: ${targetHint}`);
  const names = [...countByOrigin.keys()];
  const odd = names.find((it) => !isAllowedOrigin(it));
  if (odd === undefined) return names;
  throw new UserError(
    `the original topic ${excerpt(JSON.stringify(odd))} is internal or invalid: ${targetHint}`,
  );
}

/** Resolves to the number of records when all are acknowledged. */
export function resendRecords(
  client: Client,
  source: ResendSource,
  { to, partitionCounts }: Targets,
  onProgress?: (count: number) => void,
): Promise<number> {
  const headerNames = originalHeadersOf(source);
  const change = (record: FetchedRecord): Changes => {
    const origin = originOf(record.headers, headerNames);
    const topic = to ?? origin!.topic;
    const count = partitionCounts.get(topic)!;
    // The original partition is right for any partitioner. Records without a key stay together, and so in order.
    const original = origin?.topic === topic ? (origin.partition ?? count) : count;
    const chosen =
      record.key === null ? record.partition % count : partitionOfKey(record.key, count);
    // With its old timestamp, retention could delete a record before it is consumed.
    return { topic, partition: original < count ? original : chosen, timestamp: NO_TIMESTAMP };
  };
  const batches = selected(new RangeReader(client, source.topic, source.ranges), source);
  const topics = [...partitionCounts.keys()];
  let sent: string[] = [];
  const onEnd: Copy['onEnd'] = (deliveriesOf) => {
    sent = topics.flatMap((topic) =>
      Array.from(deliveriesOf(topic), ([partition, { count, firstOffset, lastOffset }]) => {
        return `${count} in ${topic}-${partition} (offsets ${firstOffset} to ${lastOffset})`;
      }),
    );
  };
  return copyRecords(client, { topics, batches, change, onProgress, onEnd }).catch(
    (error: unknown) => {
      if (!(error instanceof KafkaError)) throw error;
      const listed = sent.slice(0, LISTED_MAX).join(', ') || 'none';
      const more = sent.length > LISTED_MAX ? ', and more in other partitions' : '';
      throw new UserError(
        `${error.message}. Some records may have been sent, and another attempt would repeat them. ` +
          `Acknowledged records: ${listed}${more}`,
      );
    },
  );
}

async function* selected(
  reader: RangeReader,
  source: ResendSource,
): AsyncGenerator<readonly FetchedRecord[]> {
  for await (const records of reader.batches()) yield await source.select(records);
}
