/**
 * Checks the promises of docs/operating/durability.md on a real disk: the write, its fsync and the directory's fsync come
 * before the response that depends on them. `npm run suite -- deploy` runs this file again under strace.
 */
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { buildProgram } from '../../../cli/program-process.ts';
import { batchOf, PRODUCE_BY_NAME, produceRequest } from '../../../simulator/topics.ts';
import { createTopicRequest } from '../../../support/create-topic.ts';
import { until } from '../../../support/until.js';
import { type Call, FileStates } from './call-trace.ts';
import { type Traced, TracedNode, WAIT_MS } from './traced-node.ts';

type Configs = Record<string, string>;

const CLUSTER_ID = 'MkU3OEVBNTcwNTJENDM2Qg';
const METADATA = '__cluster_metadata-0';
/** Each batch of `produce` fills a segment. */
const TINY_SEGMENTS = { 'internal.segment.bytes': '1000' };

beforeAll(buildProgram);

async function startBroker(properties: Configs = {}): Promise<TracedNode> {
  const node = new TracedNode({
    'node.id': '1',
    'process.roles': 'broker,controller',
    listeners: 'PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': '1@127.0.0.1:0',
    'odradek.cluster.id': CLUSTER_ID,
    // Only the test's requests may write to the metadata log.
    'metadata.max.idle.interval.ms': '0',
    'log.initial.task.delay.ms': '0',
    'log.retention.check.interval.ms': '100',
    'offsets.topic.num.partitions': '1',
    'offsets.topic.replication.factor': '1',
    ...properties,
  });
  await node.connect();
  return node;
}

function segmentOf(node: TracedNode, partition: string, baseOffset = 0, suffix = 'log'): string {
  return join(node.logDir, partition, `${String(baseOffset).padStart(20, '0')}.${suffix}`);
}

async function createTopic(node: TracedNode, name: string, configs: Configs = {}) {
  const traced = await node.request(
    'CreateTopics',
    7,
    createTopicRequest(name, { configs }, WAIT_MS),
  );
  expect(traced.response.topics[0]!.errorCode).toBe(ErrorCode.NONE);
  return traced;
}

async function produce(node: TracedNode, topic: string, acks = -1) {
  const request = produceRequest(topic, 0, batchOf(['x'.repeat(600)], {}, Date.now()), acks);
  const traced = await node.request('Produce', PRODUCE_BY_NAME, request);
  expect(traced.response.responses[0]!.partitionResponses[0]!.errorCode).toBe(ErrorCode.NONE);
  return traced;
}

function expectStoredDurably({ files, hasWritten }: Traced<unknown>, path: string): void {
  expect(hasWritten(path), `a write to ${path}`).toBe(true);
  expect(files.findRisk(path)).toBeNull();
}

/** Returns the files just before the first call that creates or writes a file whose path starts so. */
function filesBefore(node: TracedNode, kind: 'create' | 'write', path: string): FileStates {
  const calls = node.calls();
  const at = calls.findIndex((call) => call.kind === kind && join(call.path).startsWith(path));
  expect(at, `a call to ${kind} ${path}`).toBeGreaterThan(0);
  return new FileStates(calls.slice(0, at));
}

describe('a broker on a real disk', () => {
  let node: TracedNode;
  beforeAll(async () => {
    node = await startBroker({ 'metadata.log.max.record.bytes.between.snapshots': '1' });
  });
  afterAll(() => node.remove());

  it("the node's identity and its epoch are durable before its first metadata record", () => {
    const files = filesBefore(node, 'write', segmentOf(node, METADATA));
    for (const name of ['meta.properties', 'bootstrap.checkpoint', `${METADATA}/quorum-state`])
      expect(files.findRisk(join(node.logDir, name))).toBeNull();
  });

  it('a topic, a config and a block of producer ids are durable before their responses', async () => {
    const log = segmentOf(node, METADATA);
    expectStoredDurably(await createTopic(node, 'created'), log);
    const configs = [{ name: 'retention.ms', value: '1000' }];
    const resources = [{ resourceType: 2, resourceName: 'created', configs }];
    expectStoredDurably(await node.request('IncrementalAlterConfigs', 1, { resources }), log);
    expectStoredDurably(await node.request('InitProducerId', 4, { transactionalId: null }), log);
  });

  it('a metadata snapshot is fsynced before it gets its name, and its name before the next response', async () => {
    await createTopic(node, 'snapshotted');
    const isSnapshot = (call: Call) =>
      call.kind === 'rename' && call.path.endsWith('.checkpoint') && call.from.endsWith('.part');
    await until('a snapshot', WAIT_MS, () => node.calls().some(isSnapshot));
    const { files } = await node.request('ApiVersions', 0, {});
    const { path } = node.calls().find(isSnapshot) as Call & { path: string };
    expect(files.findRisk(join(path))).toBeNull();
  });

  it('a record is in the page cache before its acknowledgement, and its topic id is durable before that', async () => {
    // The first topic id creates the checkpoint, and the second is appended to it.
    for (const topic of ['first', 'second']) {
      const created = await createTopic(node, topic);
      const segment = segmentOf(node, `${topic}-0`);
      for (const acks of [1, -1])
        expect((await produce(node, topic, acks)).hasWritten(segment)).toBe(true);
      const files = filesBefore(node, 'write', segment);
      const checkpoint = join(node.logDir, 'topic-id-checkpoint');
      expect(files.findRisk(checkpoint)).toBeNull();
      const topicAt = created.files.writtenAt(segmentOf(node, METADATA));
      expect(files.writtenAt(checkpoint)).toBeGreaterThan(topicAt);
    }
  });

  it('with flush.messages=1, a record is durable before its acknowledgement, also in a new segment', async () => {
    await createTopic(node, 'flushed', { 'flush.messages': '1', ...TINY_SEGMENTS });
    for (const [offset, acks] of [-1, 1, -1].entries()) {
      const traced = await produce(node, 'flushed', acks);
      expectStoredDurably(traced, segmentOf(node, 'flushed-0', offset));
      for (const name of ['partition.metadata', 'leader-epoch-checkpoint'])
        expect(traced.files.isSynced(join(node.logDir, 'flushed-0', name)), name).toBe(true);
    }
  });

  it('a segment becomes durable when it rolls', async () => {
    await createTopic(node, 'rolled', TINY_SEGMENTS);
    await produce(node, 'rolled');
    await produce(node, 'rolled');
    const findRisk = () => new FileStates(node.calls()).findRisk(segmentOf(node, 'rolled-0'));
    await expect.poll(findRisk, { timeout: WAIT_MS }).toBeNull();
  });

  it('the log start offset is durable before a deleted segment leaves the directory', async () => {
    await createTopic(node, 'deleted', TINY_SEGMENTS);
    await produce(node, 'deleted');
    await produce(node, 'deleted');
    const topics = [{ name: 'deleted', partitions: [{ offset: 1 }] }];
    await node.request('DeleteRecords', 2, { topics, timeoutMs: WAIT_MS });
    const before = await until('the deletion of the segment', WAIT_MS, () => {
      const calls = node.calls();
      const segment = segmentOf(node, 'deleted-0');
      const at = calls.findIndex((call) => call.kind === 'rename' && join(call.from) === segment);
      return at >= 0 && calls.slice(0, at);
    });
    expect(
      new FileStates(before).findRisk(join(node.logDir, 'log-start-offset-checkpoint')),
    ).toBeNull();
  });
});

it('with odradek.flush.before.ack, records and committed offsets are durable before their responses', async () => {
  const node = await startBroker({ 'odradek.flush.before.ack': 'true' });
  onTestFinished(() => node.remove());
  await createTopic(node, 't');
  for (const acks of [-1, 1])
    expectStoredDurably(await produce(node, 't', acks), segmentOf(node, 't-0'));
  await node.request('FindCoordinator', 4, { coordinatorKeys: ['g'] });
  const topics = [{ name: 't', partitions: [{ committedOffset: 1 }] }];
  const committed = await until('a loaded coordinator', WAIT_MS, async () => {
    const traced = await node.request('OffsetCommit', 9, { groupId: 'g', topics });
    return traced.response.topics[0]!.partitions[0]!.errorCode === ErrorCode.NONE && traced;
  });
  expectStoredDurably(committed, segmentOf(node, '__consumer_offsets-0'));
});

it('records and checkpoints are durable before the file that says that the shutdown was clean', async () => {
  const node = await startBroker();
  onTestFinished(() => node.remove());
  await createTopic(node, 't');
  await produce(node, 't');
  await node.stop();
  const marker = join(node.logDir, '.kafka_cleanshutdown');
  const files = filesBefore(node, 'create', marker);
  const checkpoints = readdirSync(node.logDir).filter((name) =>
    /^(rec|rep|log).*-checkpoint$/.test(name),
  );
  expect(checkpoints).toHaveLength(3);
  for (const path of [
    segmentOf(node, 't-0'),
    ...checkpoints.map((name) => join(node.logDir, name)),
  ])
    expect(files.findRisk(path), basename(path)).toBeNull();
  expect(new FileStates(node.calls()).findRisk(marker)).toBeNull();
});

it('a vote is durable before the candidate learns of it', async () => {
  const silentPeer = createServer((socket) => socket.on('error', () => {}).resume());
  await once(silentPeer.listen(0, '127.0.0.1'), 'listening');
  const peerPort = (silentPeer.address() as AddressInfo).port;
  const node = new TracedNode({
    'node.id': '1',
    'process.roles': 'controller',
    listeners: 'CONTROLLER://127.0.0.1:0',
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': `1@127.0.0.1:0,2@127.0.0.1:${peerPort}`,
    'odradek.cluster.id': CLUSTER_ID,
  });
  onTestFinished(async () => {
    await node.remove();
    silentPeer.close();
  });
  await node.connect();
  const topics = [
    { topicName: '__cluster_metadata', partitions: [{ replicaEpoch: 5, replicaId: 2 }] },
  ];
  const vote = await node.request('Vote', 0, { clusterId: CLUSTER_ID, topics });
  expect(vote.response.topics[0]!.partitions[0]!.voteGranted).toBe(true);
  expectStoredDurably(vote, join(node.logDir, METADATA, 'quorum-state'));
});
