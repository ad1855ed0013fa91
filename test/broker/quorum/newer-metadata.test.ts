/** Metadata that another release of Apache Kafka has written. The levels and record types of the future are made up. */
import { describe, expect, it } from 'vitest';
import { HaltError } from '../../../src/base/halt.ts';
import { MetadataVersion } from '../../../src/broker/core/metadata/features.ts';
import { metadataVersionOf } from '../../../src/broker/core/metadata/image.ts';
import type { MetadataRecord } from '../../../src/broker/core/metadata/metadata-record.ts';
import { encodeMetadataRecord } from '../../../src/broker/core/metadata/record-codec.ts';
import { metadataVersionName } from '../../../src/broker/core/metadata/release-versions.ts';
import type { Disk } from '../../../src/broker/log/disk.ts';
import { MetadataSnapshots } from '../../../src/broker/quorum/metadata-snapshots.ts';
import { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { encodeMetadataBatch } from '../../../src/broker/storage/metadata-batch.ts';
import { checkMetadata, problemsOf } from '../../../src/broker/storage/metadata-check.ts';
import {
  decodeSnapshot,
  encodeBootstrapCheckpoint,
  encodeSnapshot,
  snapshotFileName,
} from '../../../src/broker/storage/snapshot-file.ts';
import { bootstrapRecords } from '../../../src/broker/storage/storage-format.ts';
import { ConfigSource } from '../../../src/protocol/config/config-source.ts';
import { ConfigResourceType } from '../../../src/protocol/config/resource-type.ts';
import { batchPositions } from '../../simulator/file-damage.ts';
import { SimBroker } from '../../simulator/sim-broker.ts';
import { SimCluster } from '../../simulator/sim-cluster.ts';
import { createSimTopic } from '../../support/create-topic.ts';
import { filesOf, METADATA } from '../damage/busy-cluster.ts';

const LOG = `${METADATA}/00000000000000000000.log`;
const SNAPSHOT_0 = `${METADATA}/${snapshotFileName(0, 0)}`;
const BOOTSTRAP = '/data/bootstrap.checkpoint';
const QUIET = { 'metadata.max.idle.interval.ms': '0' };
const FUTURE = MetadataVersion.LATEST + 1;
const LATEST_NAME = metadataVersionName(MetadataVersion.LATEST);

function level(name: string, featureLevel: number): MetadataRecord {
  return { kind: 'FeatureLevelRecord', name, featureLevel };
}

const encode = (record: MetadataRecord): Buffer => encodeMetadataRecord(record, 0);
const FUTURE_LEVEL = encode(level('metadata.version', FUTURE));
const FUTURE_TYPE = Buffer.from([1, 99, 0, 0]);
const LEVEL_MESSAGE = `metadata.version ${FUTURE}, but this release of Odradek supports only 7 (3.3-IV3) to ${MetadataVersion.LATEST} (${LATEST_NAME})`;

const NEWER: [string, Buffer[], string][] = [
  ['a metadata.version', [FUTURE_TYPE, FUTURE_LEVEL], LEVEL_MESSAGE],
  ['a feature level', [encode(level('group.version', 9))], 'group.version 9, but this release'],
  ['a feature', [encode(level('next.version', 1))], 'next.version 1, but this release'],
  ['a record type', [FUTURE_TYPE], 'a metadata record of unknown type 99 version 0, but'],
  ['a record version', [Buffer.from([1, 2, 9, 0])], 'unknown type 2 version 9, but'],
];

function batchOf(values: readonly Buffer[], baseOffset: number, leaderEpoch: number): Buffer {
  const records = values.map((value) => ({ key: null, value }));
  return encodeMetadataBatch({ baseOffset, leaderEpoch, isControl: false, wallMs: 0 }, records);
}

function snapshotOf(values: readonly Buffer[]): Buffer {
  const empty = encodeBootstrapCheckpoint([], 0);
  const footerAt = batchPositions(empty)[1]!;
  return Buffer.concat([
    empty.subarray(0, footerAt),
    batchOf(values, 1, 0),
    empty.subarray(footerAt),
  ]);
}

function appendToLog(disk: Disk, values: readonly Buffer[]): void {
  const { endOffset, epoch } = checkMetadata(disk, '/data', true)!.end;
  const content = Buffer.concat([disk.readFile(LOG)!, batchOf(values, endOffset, epoch)]);
  disk.writeFileAtomic(LOG, content, true);
}

function stoppedBroker(): SimBroker {
  const sim = new SimBroker({ properties: QUIET });
  createSimTopic(sim, sim.connect(), 'orders', 1);
  sim.stop();
  return sim;
}

/** Returns a stopped broker whose directory is as it was after formatting. */
function formattedBroker(): SimBroker {
  const sim = new SimBroker({ properties: QUIET });
  sim.stop();
  const kept = [SNAPSHOT_0, BOOTSTRAP, '/data/meta.properties'];
  for (const path of filesOf(sim.disk)) if (!kept.includes(path)) sim.disk.remove(path);
  return sim;
}

/** Moves the bootstrap records to where the storage tool of Apache Kafka 4.4 writes them. */
function putIntoSnapshot0(disk: Disk, records: readonly MetadataRecord[]): void {
  const { voters, ...rest } = decodeSnapshot(disk.readFile(SNAPSHOT_0)!)!;
  const id = { endOffset: 0, quorumEpoch: 0, metadataVersion: 0, wallMs: 0 };
  disk.writeFileAtomic(
    SNAPSHOT_0,
    encodeSnapshot({ ...rest, ...id, voters: voters!, records }),
    true,
  );
  disk.remove(BOOTSTRAP);
}

function expectRefusal(sim: SimBroker, message: string): void {
  const read = () => filesOf(sim.disk).map((path) => [path, sim.disk.readFile(path)]);
  const before = read();
  expect(() => sim.revive({ 'log.dirs': '/data,/added' })).toThrow(message);
  expect(read()).toEqual(before);
  expect(sim.disk.exists('/added')).toBe(false);
  expect(problemsOf(checkMetadata(sim.disk, '/data', true)!)).toEqual([]);
}

describe('startup on the directory of a newer release', () => {
  it.each(NEWER)('refuses %s in the log, and changes nothing', (_, values, message) => {
    const sim = stoppedBroker();
    appendToLog(sim.disk, values);
    expectRefusal(sim, message);
  });

  it('refuses a snapshot, and does not take it for damaged', () => {
    const sim = stoppedBroker();
    const { endOffset, epoch } = checkMetadata(sim.disk, '/data', true)!.end;
    const path = `${METADATA}/${snapshotFileName(endOffset, epoch)}`;
    sim.disk.writeFileAtomic(path, snapshotOf([FUTURE_LEVEL, FUTURE_TYPE]), true);
    expectRefusal(sim, LEVEL_MESSAGE);
  });

  it.each([SNAPSHOT_0, BOOTSTRAP])('refuses the bootstrap records in %s', (path) => {
    const sim = formattedBroker();
    sim.disk.writeFileAtomic(path, snapshotOf([FUTURE_LEVEL]), true);
    expectRefusal(sim, `${path} has ${LEVEL_MESSAGE}`);
  });

  it('serves a directory whose level was downgraded again', () => {
    const sim = stoppedBroker();
    appendToLog(sim.disk, [FUTURE_LEVEL]);
    appendToLog(sim.disk, [encode(level('metadata.version', MetadataVersion.LATEST))]);
    sim.disk.writeFileAtomic(BOOTSTRAP, snapshotOf([FUTURE_LEVEL, FUTURE_TYPE]), true);
    sim.revive();
    expect(sim.broker.image.topicsByName.has('orders')).toBe(true);
    expect(sim.linesWith('damaged')).toEqual([]);
  });
});

describe('a follower of a newer leader', () => {
  it('halts with the reason, stores nothing, and can start again', () => {
    const cluster = new SimCluster({ properties: QUIET }).start();
    const leader = cluster.findController()!;
    const follower = cluster.node((leader.nodeId % 3) + 1);
    leader.sim.broker.quorum.propose([level('metadata.version', FUTURE)]);
    cluster.kill((follower.nodeId % 3) + 1);
    expect(() => cluster.runFor(1000)).toThrow(
      new HaltError(
        `the quorum's metadata has ${LEVEL_MESSAGE}. The other nodes continue without this one: upgrade it.`,
      ),
    );
    expect(() => cluster.restart(follower.nodeId)).not.toThrow();
  });

  it.each(NEWER)('halts instead of fetching a snapshot with %s again', (_, values, message) => {
    const disk = new MemoryDisk();
    disk.makeDirectory(METADATA);
    const snapshots = new MetadataSnapshots(disk, METADATA);
    const id = { endOffset: 5, epoch: 1 };
    snapshots.writeChunk(id, 0, snapshotOf(values));
    expect(() => snapshots.install(id)).toThrow(message);
    expect(new MetadataSnapshots(disk, METADATA).files).toEqual([]);
  });
});

describe('bootstrap records in snapshot 0', () => {
  const key = Buffer.alloc(32);
  const user: MetadataRecord = {
    ...{ kind: 'UserScramCredentialRecord', name: 'alice', mechanism: 1, iterations: 4096 },
    ...{ salt: key, storedKey: key, serverKey: key },
  };
  const records = [level('metadata.version', 29), ...bootstrapRecords().slice(1, 3), user];

  it('are appended to the log once', () => {
    const sim = formattedBroker();
    putIntoSnapshot0(sim.disk, records);
    sim.revive();
    sim.restart('clean');
    expect(metadataVersionOf(sim.broker.image)).toBe(29);
    for (const record of records)
      expect(
        sim.disk.readFile(LOG)!.toString('hex').split(encode(record).toString('hex')),
      ).toHaveLength(2);
  });

  it('reach a snapshot that replaces the log if an earlier release has not appended them', () => {
    const sim = formattedBroker();
    putIntoSnapshot0(sim.disk, records);
    const removal: MetadataRecord = {
      kind: 'RemoveUserScramCredentialRecord',
      name: 'alice',
      mechanism: 1,
    };
    sim.disk.writeFileAtomic(LOG, batchOf([encode(removal)], 0, 0), true);
    sim.revive();
    sim.runUntil(() => !sim.disk.exists(SNAPSHOT_0));
    sim.restart('clean');
    expect(metadataVersionOf(sim.broker.image)).toBe(29);
    expect(sim.broker.image.scram.size).toBe(0);
  });
});

it('stored topic configs that cannot be applied are named, delete nothing, and are not described as applied', () => {
  const sim = stoppedBroker();
  const resource = { resourceType: ConfigResourceType.TOPIC, resourceName: 'orders' };
  const stored = { 'next.config': '1', 'segment.bytes': '10000', 'cleanup.policy': 'archive' };
  const records = Object.entries(stored).map(([name, value]) =>
    encode({ kind: 'ConfigRecord', ...resource, name, value }),
  );
  appendToLog(sim.disk, records);
  sim.revive();
  expect(sim.linesWith('cannot apply').map(({ message }) => message)).toEqual([
    'cannot apply the stored topic config next.config: this release does not know it. It is set on orders',
    expect.stringMatching(/config segment.bytes: .* 10000 .* at least 1048576.* set on orders$/),
    expect.stringMatching(
      /config cleanup.policy: .* archive .* deletes no records .* set on orders$/,
    ),
  ]);
  expect(sim.broker.logs.findLog('orders', 0)!.config.cleanupDelete).toBe(false);
  const resources = [{ ...resource, configurationKeys: ['segment.bytes'] }];
  expect(sim.requestOnce('DescribeConfigs', 4, { resources }).results[0]!.configs).toMatchObject([
    { value: '1073741824', configSource: ConfigSource.DEFAULT_CONFIG },
  ]);
});

it('a broker that is limited to an older release starts at its level without bootstrap records', () => {
  const sim = formattedBroker();
  sim.disk.remove(BOOTSTRAP);
  sim.revive({ 'odradek.kafka.version': '4.0' });
  expect(metadataVersionName(metadataVersionOf(sim.broker.image))).toBe('4.0-IV3');
});
