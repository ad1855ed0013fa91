/** Helpers for the first steps of most whole-broker tests: produce to a topic and fetch from it. */
import {
  type DecodedBatch,
  type DecodedRecord,
  decodeBatches,
} from '../../src/protocol/records/decode-batch.ts';
import {
  RecordBatchBuilder,
  type RecordBatchOptions,
} from '../../src/protocol/records/record-batch-builder.ts';
import type { DeepPartial, Messages } from './messages.ts';
import type { SimBroker } from './sim-broker.ts';
import type { SimConnection } from './sim-net.ts';

export type ProducedPartition =
  Messages['Produce'][1]['responses'][number]['partitionResponses'][number];
export type FetchedPartition = Messages['Fetch'][1]['responses'][number]['partitions'][number];

/** The last version of each API that identifies topics by name instead of by id. */
export const PRODUCE_BY_NAME = 12;
export const FETCH_BY_NAME = 12;

/** Returns a CreateTopics request for topics with replication factor 1. */
export function createTopicsRequest(
  names: readonly string[],
  numPartitions: number,
): DeepPartial<Messages['CreateTopics'][0]> {
  const topics = names.map((name) => {
    return { name, numPartitions, replicationFactor: 1, assignments: [], configs: [] };
  });
  return { topics, timeoutMs: 5000, validateOnly: false };
}

export type TestRecord = { key?: string | null; value?: string | null; timestamp?: number };

export function batchOf(
  records: readonly (TestRecord | string)[],
  options: RecordBatchOptions = {},
  timestamp = 1_700_000_000_000,
): Buffer {
  const builder = new RecordBatchBuilder(options);
  for (const each of records) {
    const record = typeof each === 'string' ? { value: each } : each;
    builder.append(record.timestamp ?? timestamp, bytes(record.key), bytes(record.value));
  }
  return builder.build();
}

function bytes(text: string | null | undefined): Buffer | null {
  return text === null || text === undefined ? null : Buffer.from(text);
}

export function produceRequest(
  topic: string,
  index: number,
  records: Buffer | null,
  acks = -1,
): DeepPartial<Messages['Produce'][0]> {
  return {
    acks,
    timeoutMs: 30_000,
    topicData: [{ name: topic, partitionData: [{ index, records }] }],
  };
}

export function produce(
  sim: SimBroker,
  connection: SimConnection,
  topic: string,
  partition: number,
  records: Buffer | null,
): ProducedPartition {
  const request = produceRequest(topic, partition, records);
  const response = sim.request(connection, 'Produce', PRODUCE_BY_NAME, request);
  return response.responses[0]!.partitionResponses[0]!;
}

export function fetchRequest(
  topic: string,
  partition: number,
  fetchOffset: number,
  more: DeepPartial<Messages['Fetch'][0]> = {},
): DeepPartial<Messages['Fetch'][0]> {
  return {
    replicaId: -1,
    maxWaitMs: 0,
    minBytes: 1,
    maxBytes: 0x7fff_ffff,
    sessionEpoch: -1,
    topics: [{ topic, partitions: [{ partition, fetchOffset, partitionMaxBytes: 0x7fff_ffff }] }],
    ...more,
  };
}

export function fetch(
  sim: SimBroker,
  connection: SimConnection,
  topic: string,
  partition: number,
  fetchOffset: number,
  more: DeepPartial<Messages['Fetch'][0]> = {},
): FetchedPartition {
  const request = fetchRequest(topic, partition, fetchOffset, more);
  const response = sim.request(connection, 'Fetch', FETCH_BY_NAME, request);
  return response.responses[0]!.partitions[0]!;
}

export function batchesOf(partition: Pick<FetchedPartition, 'records'>): DecodedBatch[] {
  const { records } = partition;
  if (records === null) return [];
  return decodeBatches(Buffer.isBuffer(records) ? records : Buffer.concat(records as Buffer[]));
}

export function recordsOf(partition: Pick<FetchedPartition, 'records'>): DecodedRecord[] {
  return batchesOf(partition).flatMap((batch) => [...batch.records]);
}

export function valuesOf(partition: Pick<FetchedPartition, 'records'>): string[] {
  return recordsOf(partition).map(({ value }) => value?.toString() ?? 'null');
}
