/** Creates the topics of a test and produces records to them. */

import { Admin } from '../../client/admin/admin.ts';
import type { Client } from '../../client/client.ts';
import { checkResponse, UnavailableError } from '../../client/kafka-error.ts';
import { partitionOfKey, roundRobinPartition } from '../../client/producer/partitioner.ts';
import { Producer } from '../../client/producer/producer.ts';
import type { ProducerOptions } from '../../client/producer/producer-types.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import type { MetadataResponseTopic } from '../../protocol/generated/metadata.ts';
import { type ConfigOptions, overridesFrom } from '../../start/node-properties.ts';
import type { Deadline } from '../deadline.ts';
import { findTopic, inOrder, isReady } from '../find-topic.ts';
import { tolerateOutages } from '../tolerate-outages.ts';
import { NotReadyError, type PollResult, poll } from '../wait.ts';
import { noteOwnRecords, type OwnRecords } from './plain-records.ts';
import type { NewRecord } from './record-types.ts';
import { bytesOf, checkIsRecord, encodeRecord } from './records.ts';

export type TopicOptions = {
  readonly partitions?: number;
  readonly replicationFactor?: number;
  readonly config?: ConfigOptions;
};

/**
 * The timeout of a Produce request. It is short because a leader that is cut off from its followers holds the request
 * until the timeout, although a new leader may already exist.
 */
const LEADER_TIMEOUT_MS = 500;
/**
 * The timeout for checking that a leader is reachable. Only a stalled broker reaches it: a stopped one refuses at once.
 */
const LEADER_CHECK_TIMEOUT_MS = 2000;

/**
 * Creates topics, and resolves to their metadata, in any order, once the queried broker knows all their leaders. Throws
 * if a topic exists, unless `mayExist` is set.
 */
export async function createTopics(
  client: Client,
  topics: Readonly<Record<string, TopicOptions>>,
  deadline: Deadline,
  mayExist: boolean = false,
): Promise<MetadataResponseTopic[]> {
  const results = await new Admin(client).topics.create(
    Object.entries(topics).map(([name, { partitions, replicationFactor, config = {} }]) => {
      return { name, partitions, replicationFactor, configs: overridesFrom(config) };
    }),
  );
  for (const { name, errorCode, errorMessage } of results) {
    if (mayExist && errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) continue;
    checkResponse(`creating topic ${name}`, errorCode, errorMessage);
  }
  const names = Object.keys(topics);
  const look = async (): Promise<PollResult<MetadataResponseTopic[]>> => {
    const known = (await client.fetchMetadata(names)).topics;
    const missing = known.find((topic) => !isReady(topic));
    if (missing === undefined) return { found: known.map(inOrder) };
    return {
      instead: `the metadata of ${missing.name} has error code ${errorName(missing.errorCode)}`,
    };
  };
  return poll(deadline, tolerateOutages(client, look));
}

/**
 * The next partition for keyless records, by topic. Round-robin makes a test produce to the same partitions in every
 * run.
 */
export type RoundRobinState = Map<string, number>;

export type WriteOptions = {
  readonly turns: RoundRobinState;
  /** The default timestamp of the records. */
  readonly wallMs: number;
  readonly deadline: Deadline;
  /** Where to note the records, if a read could expect a schema for them. */
  readonly own?: OwnRecords | undefined;
};

/**
 * Produces records, creating the topic if needed, and resolves when all are acknowledged. Retriable errors are retried
 * until the deadline.
 */
export async function produceRecords(
  client: Client,
  name: string,
  records: readonly NewRecord[],
  writing: WriteOptions,
): Promise<void> {
  const { deadline } = writing;
  // Find or create the topic, which another client may be creating too. The producer waits for its leaders later.
  const find = tolerateOutages(client, async () => {
    const known = await findTopic(client, name, false);
    return { found: known ?? (await createTopics(client, { [name]: {} }, deadline, true))[0]! };
  });
  const found = await poll(deadline, find);
  const topic = records.some(isKeyless) ? await withoutStoppedLeaders(client, found) : found;
  await produceInto(client, topic, records, writing, { timeoutMs: LEADER_TIMEOUT_MS });
}

/**
 * Returns true if the record has neither a key nor a partition. It tolerates an invalid record, which `produceInto`
 * reports later.
 */
function isKeyless(record: NewRecord | null): boolean {
  return record?.partition === undefined && (record?.key ?? null) === null;
}

/**
 * Returns the topic's metadata with each partition whose leader is down marked as leaderless, so that records without a
 * key go to other partitions. Metadata still lists a stopped broker as leader for a moment, and a killed one until its
 * session expires.
 */
async function withoutStoppedLeaders(
  client: Client,
  topic: MetadataResponseTopic,
): Promise<MetadataResponseTopic> {
  const leaderIds = [...new Set(topic.partitions.map(({ leaderId }) => leaderId))];
  if (leaderIds.length < 2) return topic;
  const areDown = await Promise.all(
    leaderIds.map((id) => id < 0 || client.isDown(id, LEADER_CHECK_TIMEOUT_MS)),
  );
  const partitions = topic.partitions.map((it) => {
    return areDown[leaderIds.indexOf(it.leaderId)] ? { ...it, leaderId: -1 } : it;
  });
  return { ...topic, partitions };
}

export async function produceInto(
  client: Client,
  topic: MetadataResponseTopic,
  records: readonly NewRecord[],
  { turns, wallMs, deadline, own }: WriteOptions,
  producerOptions: Partial<Pick<ProducerOptions, 'timeoutMs' | 'isIdempotent'>>,
): Promise<void> {
  // Encode all records first, so that nothing is sent if one of them is invalid.
  const encoded = records.map((record) => {
    checkIsRecord(record);
    return encodeRecord(record, partitionFor(record, topic, turns), wallMs);
  });
  // The caller has been told of a timeout, and does not expect the records to appear later.
  if (deadline.isAbandoned) return;
  if (own !== undefined) noteOwnRecords(own, topic.name!, encoded);
  const retryMs = deadline.remainingMs;
  const producer = new Producer(client, { ...producerOptions, retryMs, lingerMs: Infinity });
  producer.setTopic(topic);
  const send = async (): Promise<void> => {
    for (const record of encoded) {
      producer.append(topic.name!, record);
      if (!producer.isFull) continue;
      await producer.waitForBufferSpace();
      deadline.noteProgress();
    }
    await producer.flush();
  };
  try {
    await Promise.race([send(), deadline.abandoned]);
  } catch (error) {
    if (!(error instanceof UnavailableError)) throw error;
    client.checkIsOpen();
    throw new NotReadyError(error.message);
  } finally {
    await producer.close();
  }
}

function partitionFor(
  record: NewRecord,
  { name, partitions }: MetadataResponseTopic,
  turns: RoundRobinState,
): number {
  if (record.partition !== undefined) return record.partition;
  const key = bytesOf('key', record.key ?? null);
  if (key !== null) return partitionOfKey(key, partitions.length);
  const partition = roundRobinPartition(partitions, turns.get(name!) ?? 0);
  turns.set(name!, partition + 1);
  return partition;
}
