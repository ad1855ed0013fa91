/** Producing, fetching and deleting records. */
import { CompressionType } from '../../../../src/protocol/compression/compression.ts';
import type { BatchSpec, RecordSpec } from '../step.ts';
import type { Operation, Script } from './script.ts';

const TIMEOUT_MS = 30_000;
const ENOUGH_BYTES = 1_000_000;
/** About the size of a small batch. */
export const LIMIT_OF_ONE_BATCH = 100;
/** The idempotent producer. P0 and P1 are transactional. */
export const IDEMPOTENT = 'P2';

export function records(s: Script): RecordSpec[] {
  return Array.from({ length: s.pick(1, 1, 2, 3) }, () => ({
    key: s.pick('k', 'k', 'j', null),
    size: s.sometimes(3, null, 0, 400),
    time: s.mostly(s.pick(0, 1000, 2000, 5000), 'none', 'future', 'zero'),
  }));
}

function batch(
  s: Script,
  actor: string | undefined,
  transactional: boolean,
  epoch: number,
): BatchSpec {
  const plain = { records: records(s), codec: s.pick(0, 0, 0, 1, 2, 3, 4) };
  if (actor === undefined) return plain;
  const sequence = s.mostly('next', 'repeat', 'repeat', 'gap', 'zero');
  return { ...plain, actor, transactional, epoch: s.chance(0.02) ? 0 : epoch, sequence };
}

/** An idempotent producer raises its own epoch after an error (KIP-360). Kafka can crash on the epoch -1, so that is rare. */
function idempotentEpoch(s: Script): number {
  const own = s.habit('idempotent epoch', () => ({ epoch: 0 }));
  if (s.chance(0.08)) own.epoch++;
  return own.epoch > 0 || s.chance(0.2) ? own.epoch + s.mostly(0, -1) : 0;
}

export function produce(s: Script, actor?: string, transactional = false, v?: number): void {
  const few = [1, 1, 1, 2];
  const epoch = actor === IDEMPOTENT ? idempotentEpoch(s) : s.mostly(0, -1, -1, 1);
  const indexes = new Set<number>();
  const partition = () => {
    const [index, spec] = [s.partition(), batch(s, actor, transactional, epoch)];
    // If an old version repeats a partition with zstd, only later responses show that Kafka has stored the first batch.
    const codec = indexes.has(index) && spec.codec === CompressionType.ZSTD ? 0 : (spec.codec ?? 0);
    indexes.add(index);
    return { index, records: { batch: { ...spec, codec } } };
  };
  const request = {
    transactionalId: transactional ? s.mostly(`$${actor}.transactionalId`, null, '~notx') : null,
    acks: s.mostly(actor === undefined ? s.pick(-1, 1, 1) : -1, 0, 0, 1, 2),
    timeoutMs: TIMEOUT_MS,
    topicData: s.some(() => ({ ...s.named(), partitionData: s.some(partition, few) }), few),
  };
  s.add('Produce', request, { actor, v });
}

function byteLimit(s: Script): number {
  return s.sometimes(ENOUGH_BYTES, 1, 0, LIMIT_OF_ONE_BATCH);
}

function fetchTopic(s: Script) {
  const { name, topicId } = s.named();
  const partitions = s.some(() => ({
    partition: s.partition(),
    currentLeaderEpoch: s.leaderEpoch(),
    fetchOffset: s.offset(),
    lastFetchedEpoch: s.mostly(-1, 0, 1),
    partitionMaxBytes: byteLimit(s),
  }));
  return { topic: name, topicId, partitions };
}

function fetch(s: Script): void {
  const isIncremental = s.chance(0.3);
  const forgotten = { topic: '~a', topicId: '$id:~a', partitions: [s.partition()] };
  const request = {
    maxWaitMs: 0,
    minBytes: s.pick(0, 1),
    maxBytes: byteLimit(s),
    isolationLevel: s.pick(0, 1),
    rackId: s.sometimes('', 'r1'),
    sessionId: isIncremental ? s.mostly('$F.id', 12345) : 0,
    sessionEpoch: isIncremental ? s.mostly('$F.epoch', '$F.epoch+1', -1, 0) : s.pick(-1, 0),
    topics: isIncremental && s.chance(0.4) ? [] : s.some(() => fetchTopic(s)),
    forgottenTopicsData: isIncremental && s.chance(0.2) ? [forgotten] : [],
  };
  const usual = s.habit('fetch version', () => s.version('Fetch'));
  s.add('Fetch', request, { actor: 'F', v: s.mostly(usual, s.version('Fetch')) });
}

/** The negative timestamps ask for the latest, earliest, greatest, earliest local, last tiered and first pending offset. */
function timestamp(s: Script): number | string {
  const special = s.pick(-1, -1, -2, -2, -3, -3, -4, -5, -6);
  const time = s.pick(0, '$time+0', '$time+500', '$time+2000', '$time+9000', s.mostly(1, -7));
  return s.chance(0.6) ? special : time;
}

export const RECORD_OPERATIONS: Record<string, Operation> = {
  Produce: (s) => produce(s),
  IdempotentProduce: (s) => produce(s, IDEMPOTENT),
  Fetch: fetch,
  ListOffsets: (s) =>
    s.add('ListOffsets', {
      replicaId: s.mostly(-1, -2, 0),
      isolationLevel: s.pick(0, 1),
      timeoutMs: TIMEOUT_MS,
      topics: s.some(() => ({
        name: s.topic(),
        partitions: s.some(() => ({
          partitionIndex: s.partition(),
          currentLeaderEpoch: s.leaderEpoch(),
          timestamp: timestamp(s),
        })),
      })),
    }),
  OffsetForLeaderEpoch: (s) =>
    s.add('OffsetForLeaderEpoch', {
      replicaId: -1,
      topics: s.some(() => ({
        topic: s.topic(),
        partitions: s.some(() => ({
          partition: s.partition(),
          currentLeaderEpoch: s.leaderEpoch(),
          leaderEpoch: s.pick(0, 0, 1, 2, -1),
        })),
      })),
    }),
  DeleteRecords: (s) =>
    s.add('DeleteRecords', {
      timeoutMs: TIMEOUT_MS,
      topics: s.some(() => ({
        name: s.topic(),
        partitions: s.some(() => ({
          partitionIndex: s.partition(),
          offset: s.sometimes(s.offset(), -1),
        })),
      })),
    }),
  DescribeProducers: (s) =>
    s.add('DescribeProducers', {
      topics: s.some(() => ({ name: s.topic(), partitionIndexes: s.partitions() })),
    }),
};
