/** The formats of tiered storage, checked against bytes that Apache Kafka 4.3.1 and Aiven's plug-in 1.0.0 wrote. */
import { describe, expect, it, vi } from 'vitest';
import { KafkaConfig } from '../../../../src/broker/core/config/kafka-config.ts';
import { sharedEndOffset } from '../../../../src/broker/core/tiering/lineage.ts';
import { objectKeyOf } from '../../../../src/broker/core/tiering/object-layout.ts';
import { retainedStartOffset } from '../../../../src/broker/core/tiering/remote-retention.ts';
import { RemoteSegments } from '../../../../src/broker/core/tiering/remote-segments.ts';
import {
  decodeSegmentEvent,
  encodeSegmentEvent,
  metadataPartitionOf,
  type RemoteSegment,
  SegmentState,
} from '../../../../src/broker/core/tiering/segment-event.ts';
import { readTierSettings } from '../../../../src/broker/core/tiering/tier-settings.ts';
import { ProtocolError } from '../../../../src/protocol/protocol-error.ts';
import { nodeProperties } from '../../../../src/start/node-properties.ts';

const RECORD = Buffer.from(
  '010000027487b618aa95a94045a29bd6224bfd0aee0000000000ce244391d3234cf1a92623f7d336611200000000000000000000000000000003e7' +
    '00000001000001a2b3be23d3000001a2b3be42d50200000000000000000000000000000f6941000001000101',
  'hex',
);
const segment = decodeSegmentEvent(RECORD) as RemoteSegment & { state: 0 };
const epochsOf = (...pairs: number[][]) =>
  pairs.map(([leaderEpoch, startOffset]) => ({
    leaderEpoch: leaderEpoch!,
    startOffset: startOffset!,
  }));

describe('a record of the metadata topic', () => {
  it('has the bytes and the partition that Apache Kafka gives it', () => {
    const owner = { name: 't', id: 'h7YYqpWpQEWim9YiS_0K7g', partition: 0 };
    expect(segment).toMatchObject({
      owner,
      startOffset: 0,
      endOffset: 1000,
      isTxnIndexEmpty: true,
    });
    expect(encodeSegmentEvent(segment, 1, 0)).toEqual(RECORD);
    expect(metadataPartitionOf(owner, 7)).toBe(5);
  });

  it('is rejected wherever it is cut off', () => {
    for (let end = 0; end < RECORD.length; end++) {
      expect(() => decodeSegmentEvent(RECORD.subarray(0, end))).toThrow(ProtocolError);
    }
  });

  it('can override the prefix of its objects if the config allows it, and never their names', () => {
    const name = 't-h7YYqpWpQEWim9YiS_0K7g/0/00000000000000000000-ziRDkdMjTPGpJiP30zZhEg.log';
    const [prefix, key] = [Buffer.from('old/'), Buffer.from('else')];
    const customMetadata = Buffer.from([3, 0, 1, 8, 1, 5, 5, ...prefix, 2, 5, 5, ...key]);
    const keyOf = (it: RemoteSegment, usesStoredPrefix: boolean) =>
      objectKeyOf(it, { prefix: 'new/', usesStoredPrefix }, 'log');
    expect(keyOf(segment, true)).toBe(`new/${name}`);
    expect(keyOf({ ...segment, customMetadata }, true)).toBe(`old/${name}`);
    expect(keyOf({ ...segment, customMetadata }, false)).toBe(`new/${name}`);
  });

  it('is rejected if its topic name is a path', () => {
    const owner = { ...segment.owner, name: 'other-cluster/t' };
    const record = encodeSegmentEvent({ ...segment, owner }, 1, 0);
    expect(() => decodeSegmentEvent(record)).toThrow('invalid topic name');
  });

  it('cannot make a segment readable again, however late it arrives', () => {
    const segments = new RemoteSegments();
    const { COPY_STARTED, COPY_FINISHED, DELETE_STARTED } = SegmentState;
    const isReadableAfter = (
      [COPY_STARTED, COPY_FINISHED, COPY_STARTED, DELETE_STARTED, COPY_FINISHED] as const
    ).map((state) => {
      segments.apply({ ...segment, state });
      return segments.find(5, { epochs: epochsOf([0, 0]), endOffset: 2000 }) !== undefined;
    });
    expect(isReadableAfter).toEqual([false, true, true, false, false]);
  });
});

it.each([
  ['the same epochs', epochsOf([0, 0], [2, 150]), 300, 200],
  ['a later log start', epochsOf([2, 170]), 300, 200],
  ['an election inside the last epoch', epochsOf([0, 0], [2, 150], [3, 180]), 300, 180],
  ['an election inside the first epoch', epochsOf([0, 0], [1, 120]), 300, 120],
  ['an election before the segment', epochsOf([0, 0], [1, 90]), 300, 100],
  ['a follower that lags', epochsOf([0, 0]), 130, 130],
])(
  'a remote segment belongs to a log as far as their epochs agree: %s',
  (_, epochs, endOffset, shared) => {
    const remote = {
      ...segment,
      startOffset: 100,
      endOffset: 200,
      epochs: epochsOf([0, 100], [2, 150]),
    };
    expect(sharedEndOffset(remote, { epochs, endOffset })).toBe(shared);
  },
);

it('retention counts overlapping segments once, and looks at only the oldest while nothing is due', () => {
  const segments = new RemoteSegments();
  for (let i = 0; i < 200; i++) {
    const startOffset = (i % 100) * 10;
    const range = { startOffset, endOffset: startOffset + 10, epochs: epochsOf([0, startOffset]) };
    for (const state of [SegmentState.COPY_STARTED, SegmentState.COPY_FINISHED])
      segments.apply({ ...segment, ...range, id: String(i), sizeBytes: 1, state });
  }
  const log = { epochs: epochsOf([0, 0]), startOffset: 0, localStartOffset: 1000, endOffset: 1000 };
  const startWith = (bytesMax: number) =>
    retainedStartOffset(segments, log, { bytesMax, localOnlyBytes: 5, isExpired: () => false });
  const find = vi.spyOn(segments, 'find');
  expect([-1, 205].map(startWith)).toEqual([0, 0]);
  expect(find.mock.calls.length).toBeLessThan(10);
  expect([150, 105, 104, 100].map(startWith)).toEqual([0, 0, 10, 50]);
});

it('retention keeps retention.bytes of records, also if the segments of two leaders overlap', () => {
  const segments = new RemoteSegments();
  // Each offset has one byte.
  for (const [startOffset, endOffset] of [
    [0, 10],
    [5, 20],
    [20, 30],
  ] as const) {
    const range = {
      startOffset,
      endOffset,
      sizeBytes: endOffset - startOffset,
      epochs: epochsOf([0, startOffset]),
    };
    for (const state of [SegmentState.COPY_STARTED, SegmentState.COPY_FINISHED])
      segments.apply({ ...segment, ...range, id: String(startOffset), state });
  }
  const log = { epochs: epochsOf([0, 0]), startOffset: 0, localStartOffset: 30, endOffset: 30 };
  const startWith = (bytesMax: number) =>
    retainedStartOffset(segments, log, { bytesMax, localOnlyBytes: 0, isExpired: () => false });
  expect([21, 15, 10].map(startWith)).toEqual([0, 10, 20]);
});

describe('the settings of tiered storage', () => {
  const settingsOf = (tier: string, properties = {}, environment = {}) => {
    const overrides = new Map<string, string>(Object.entries(properties));
    return readTierSettings(new KafkaConfig(nodeProperties({ tier, overrides, environment })));
  };

  it('follow from --tier and the environment', () => {
    const environment = { AWS_REGION: 'eu-west-1', AWS_ENDPOINT_URL: 'http://127.0.0.1:1' };
    expect(settingsOf('s3://bucket/a/b/', {}, environment)).toMatchObject({
      keyScheme: { prefix: 'a/b/', usesStoredPrefix: false },
      store: {
        bucket: 'bucket',
        region: 'eu-west-1',
        endpoint: 'http://127.0.0.1:1',
        isPathStyle: true,
      },
    });
    const stored = { 'rsm.config.custom.metadata.fields.include': 'REMOTE_SIZE,OBJECT_PREFIX' };
    expect(settingsOf('s3://bucket', stored)).toMatchObject({
      keyScheme: { prefix: '', usesStoredPrefix: true },
      store: { endpoint: null, isPathStyle: false },
    });
    for (const location of ['gs://bucket', 's3://', ''])
      expect(() => settingsOf(location)).toThrow('invalid remote tier');
  });

  it.each([
    ['rsm.config.encryption.enabled', 'true'],
    ['rsm.config.segment.format', 'iceberg'],
    ['rsm.config.storage.backend.class', 'io.aiven.kafka.tieredstorage.storage.gcs.GcsStorage'],
    ['rsm.config.storage.aws.credentials.provider.class', 'com.example.Vault'],
    ['rsm.config.storage.aws.certificate.check.enabled', 'false'],
    ['rsm.config.storage.s3.endpoint.url', 'minio:9000'],
    ['rsm.config.chunk.size', '4MB'],
    ['rlmm.config.remote.log.metadata.topic.num.partitions', '0'],
    ['remote.log.metadata.manager.class.name', 'com.example.Metadata'],
  ])('reject %s=%s by name', (key, value) => {
    expect(() => settingsOf('s3://bucket', { [key]: value })).toThrow(key);
  });

  it('list what has no effect', () => {
    const properties = {
      'rsm.config.compression.enabled': 'true',
      'rsm.config.key.prefix.mask': 'false',
      'rsm.config.chunk.size': '5',
    };
    expect(settingsOf('tier', properties).ignoredKeys).toEqual(['rsm.config.compression.enabled']);
  });
});

it('a follower tries each overlapping segment in turn, first the one that ends where its leader begins', () => {
  const segments = new RemoteSegments();
  for (const [startOffset, endOffset] of [
    [15, 28],
    [24, 36],
  ] as const) {
    const started = {
      ...segment,
      id: `${startOffset}`,
      startOffset,
      endOffset,
      epochs: epochsOf([0, startOffset]),
    };
    segments.apply(started);
    segments.apply({ ...started, state: SegmentState.COPY_FINISHED });
  }
  expect([0, 1, 2].map((attempt) => segments.findByEpoch(27, 0, attempt)?.endOffset)).toEqual([
    28, 36, 28,
  ]);
});
