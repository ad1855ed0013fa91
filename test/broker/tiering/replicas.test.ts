/** Followers and leader changes of a tiered partition. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { RemoteSegments } from '../../../src/broker/core/tiering/remote-segments.ts';
import { SegmentState } from '../../../src/broker/core/tiering/segment-event.ts';
import { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { PUBLISH_TIMEOUT_MS } from '../../../src/broker/tiering/metadata-writer.ts';
import { ConfigResourceType } from '../../../src/protocol/config/resource-type.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { requestNode } from '../../simulator/request-node.ts';
import { SimCluster, type SimNode } from '../../simulator/sim-cluster.ts';
import { SimObjectStore, TIERED_BROKER, TIERED_TOPIC } from '../../simulator/sim-object-store.ts';
import {
  batchesOf,
  batchOf,
  FETCH_BY_NAME,
  fetchRequest,
  PRODUCE_BY_NAME,
  produceRequest,
  valuesOf,
} from '../../simulator/topics.ts';
import { createSimClusterTopic } from '../../support/create-topic.ts';
import { removePartition } from './tiered-bench.ts';

class Bench {
  readonly store = new SimObjectStore();
  readonly cluster: SimCluster;

  constructor(replicas: number[], topic = {}, broker = {}) {
    const properties = { ...TIERED_BROKER, ...broker };
    this.cluster = new SimCluster({ objectStore: this.store, properties }).start();
    createSimClusterTopic(this.cluster, 1, 't', {
      replicas: [replicas],
      configs: { ...TIERED_TOPIC, ...topic },
    });
    this.cluster.runFor(500);
  }

  partition(nodeId: number) {
    return this.cluster.node(nodeId).sim.broker.partitions.find('t', 0);
  }

  isServing(nodeId: number): boolean {
    const partition = this.partition(nodeId);
    return partition?.leaderId === nodeId && !partition.awaitsTier;
  }

  log(nodeId: number) {
    return this.partition(nodeId)!.log!;
  }

  produce(nodeId: number, batch: Buffer) {
    const { responses } = requestNode(
      this.cluster,
      nodeId,
      'Produce',
      PRODUCE_BY_NAME,
      produceRequest('t', 0, batch),
    );
    return responses[0]!.partitionResponses[0]!;
  }

  /** Starts a new segment on the leader for each value. */
  append(nodeId: number, ...values: string[]): void {
    for (const value of values) {
      this.log(nodeId).roll(this.cluster.clock.wallMs);
      expect(this.produce(nodeId, batchOf([value])).errorCode).toBe(ErrorCode.NONE);
    }
  }

  until(what: string, condition: () => boolean): void {
    this.cluster.runUntil(condition, what);
  }

  reassign(replicas: number[]): void {
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas }] }];
    requestNode(this.cluster, 1, 'AlterPartitionReassignments', 0, { timeoutMs: 1000, topics });
  }

  values(nodeId: number): string[] {
    const values: string[] = [];
    for (let offset = 0; offset < this.log(nodeId).highWatermark; ) {
      const request = fetchRequest('t', 0, offset, { maxWaitMs: 5000 });
      const answer = requestNode(this.cluster, nodeId, 'Fetch', FETCH_BY_NAME, request)
        .responses[0]!.partitions[0]!;
      expect(answer.errorCode).toBe(ErrorCode.NONE);
      values.push(...valuesOf(answer));
      offset = batchesOf(answer).at(-1)!.lastOffset + 1;
    }
    return values;
  }
}

it('a new replica copies only local records, and knows the producers and records of the remote ones', () => {
  const bench = new Bench([1]);
  const idempotent = () => batchOf(['a'], { producerId: 7, producerEpoch: 0, baseSequence: 0 });
  bench.produce(1, idempotent());
  bench.append(1, 'b', 'c');
  bench.until('local retention', () => bench.log(1).localLogStartOffset === 2);
  bench.reassign([2]);
  bench.until('the new leader', () => bench.partition(2)?.leaderId === 2);
  expect(bench.log(2)).toMatchObject({
    logStartOffset: 0,
    localLogStartOffset: 2,
    logEndOffset: 3,
  });
  expect(bench.produce(2, idempotent()), 'a retry').toMatchObject({
    errorCode: ErrorCode.NONE,
    baseOffset: 0,
  });
  expect(bench.values(2)).toEqual(['a', 'b', 'c']);
});

it.each([
  ['has a newer epoch', (bench: Bench) => bench.partition(1)!.leaderEpoch++],
  ['goes down', (bench: Bench) => bench.cluster.kill(1)],
])(
  'a new replica does not warn if its leader %s while it starts after the remote records',
  (_, change) => {
    const bench = new Bench([1]);
    bench.append(1, 'a', 'b', 'c');
    bench.until('local retention', () => bench.log(1).localLogStartOffset === 2);
    const { sim } = bench.cluster.node(2);
    const resume = vi.spyOn(sim.broker.follower, 'resume');
    const takeBootstraps = sim.broker.follower.takeBootstraps.bind(sim.broker.follower);
    vi.spyOn(sim.broker.follower, 'takeBootstraps').mockImplementation(() => {
      const bootstraps = takeBootstraps();
      if (bootstraps.length > 0) change(bench);
      return bootstraps;
    });
    bench.reassign([1, 2]);
    bench.until('the end of the attempt', () => resume.mock.calls.length > 0);
    expect(bench.log(2).logEndOffset).toBe(0);
    expect(sim.lines.filter(({ message }) => message.startsWith('cannot replicate'))).toEqual([]);
  },
);

it('an only replica continues after the tier without its volume, and keeps the records of that volume when it returns', () => {
  const bench = new Bench([1], {}, { 'metadata.log.dir': '/metadata' });
  const { cluster } = bench;
  const { sim } = cluster.node(1);
  const restartOn = (logDir: string): string[] => {
    cluster.restart(1, { 'log.dirs': logDir });
    bench.until('the leader', () => bench.isServing(1));
    cluster.runFor(1000);
    return [...sim.broker.findings.values()].map(({ sentence }) => sentence);
  };
  bench.append(1, 'a', 'b', 'unmounted');
  bench.until('local retention', () => bench.log(1).localLogStartOffset === 2);
  expect(restartOn('/new')).toEqual([expect.stringMatching(/t-0.* continues at offset 2/)]);
  bench.append(1, 'x', 'y', 'z');
  bench.until('local retention', () => bench.log(1).localLogStartOffset === 4);
  expect(bench.values(1)).toEqual([...'abxyz']);
  expect(restartOn('/data')).toContainEqual(expect.stringContaining('may have reused offsets'));
  expect(bench.values(1)).toEqual([...'abxy']);
  const setAside = sim.disk.list('/data').find(({ name }) => name.includes('.t-0.'))!;
  expect(String(sim.disk.readFile(`/data/${setAside.name}`))).toContain('unmounted');
});

it('a new replica that starts inside a transaction records where that began when it is aborted', () => {
  const bench = new Bench([1], {}, { 'transaction.partition.verification.enable': 'false' });
  const producer = { producerId: 7, producerEpoch: 0, isTransactional: true };
  const records = batchOf(['aborted'], { ...producer, baseSequence: 0 });
  requestNode(bench.cluster, 1, 'Produce', 9, {
    ...produceRequest('t', 0, records),
    transactionalId: 'x',
  });
  bench.append(1, 'a');
  const marker = { producerId: 7, producerEpoch: 0, coordinatorEpoch: 0, transactionResult: false };
  const markers = [{ ...marker, topics: [{ name: 't', partitionIndexes: [0] }] }];
  requestNode(bench.cluster, 1, 'WriteTxnMarkers', 1, { markers });
  bench.until('local retention', () => bench.log(1).localLogStartOffset === 1);
  bench.reassign([1, 2]);
  bench.until('the ISR', () => bench.partition(1)!.isrCount === 2);
  expect(bench.log(2).findAbortedTransactions(1, 3)).toEqual([{ producerId: 7, firstOffset: 0 }]);
});

it.each([
  ['in', false],
  ['after', true],
])(
  'a follower restores a lost snapshot from within a remote segment, with the abort marker %s that segment',
  (_, rollsFirst) => {
    const bench = new Bench([1, 2], {}, { 'transaction.partition.verification.enable': 'false' });
    const { cluster } = bench;
    const producer = { producerId: 7, producerEpoch: 0 };
    const write = (baseSequence: number): void => {
      const records = batchOf(['aborted'], { ...producer, isTransactional: true, baseSequence });
      requestNode(cluster, 1, 'Produce', 9, {
        ...produceRequest('t', 0, records),
        transactionalId: 'x',
      });
    };
    write(0);
    bench.log(2).roll(cluster.clock.wallMs);
    write(1);
    if (rollsFirst) bench.append(1, 'a');
    const marker = { ...producer, coordinatorEpoch: 0, transactionResult: false };
    const markers = [{ ...marker, topics: [{ name: 't', partitionIndexes: [0] }] }];
    requestNode(cluster, 1, 'WriteTxnMarkers', 1, { markers });
    if (!rollsFirst) bench.append(1, 'a');
    bench.until('local retention', () => bench.log(2).localLogStartOffset === 1);
    const path = bench.log(2).snapshots.pathOf(1);
    cluster.kill(2);
    cluster.node(2).sim.disk.remove(path);
    cluster.restart(2);
    bench.until('the snapshot', () => cluster.node(2).sim.disk.exists(path));
    bench.until('the check', () => bench.log(2).findTransactionObstacle(1, 2) === null);
    expect(bench.log(2).findAbortedTransactions(1, 2)).toEqual([{ producerId: 7, firstOffset: 0 }]);
    expect(bench.log(2).producers.firstUndecidedOffset).toBe(-1);
  },
);

it('with follower.fetch.last.tiered.offset.enable, a new replica also skips uploaded local records', () => {
  const bench = new Bench(
    [1],
    { 'local.retention.bytes': '200' },
    { 'follower.fetch.last.tiered.offset.enable': 'true' },
  );
  bench.append(1, 'a', 'b', 'c', 'd', 'e');
  bench.until(
    'the uploads',
    () => bench.log(1).uploadedEndOffset === 4 && bench.log(1).localLogStartOffset === 2,
  );
  bench.reassign([1, 2]);
  bench.until('the ISR', () => bench.partition(1)!.isrCount === 2);
  expect(bench.log(2)).toMatchObject({ logStartOffset: 0, localLogStartOffset: 4 });
});

it('a follower without tiered storage says why it stays out of the ISR', () => {
  const bench = new Bench([1]);
  bench.append(1, 'a', 'b');
  bench.until('local retention', () => bench.log(1).localLogStartOffset === 1);
  bench.cluster.restart(2, { 'remote.log.storage.system.enable': 'false' });
  bench.cluster.start();
  bench.reassign([1, 2]);
  const warnings = () => bench.cluster.node(2).sim.linesWith('cannot replicate');
  bench.until('the warning', () => warnings().length > 0);
  expect(warnings()[0]!.fields).toMatchObject({
    error: expect.stringContaining('OFFSET_MOVED_TO_TIERED_STORAGE'),
  });
});

it('a leader that loses its partition during an upload deletes what it has uploaded', () => {
  const bench = new Bench([1]);
  const { store } = bench;
  store.holds = ({ key }) => key.endsWith('.indexes');
  bench.append(1, 'a', 'b');
  bench.until('half an upload', () => store.objects.size === 2);
  bench.reassign([2]);
  bench.until('the new leader', () => bench.partition(2)?.leaderId === 2);
  store.holds = () => false;
  bench.until('the cleanup', () => store.objects.size === 0);
  expect(bench.values(2)).toEqual(['a', 'b']);
});

it('a former leader finishes the deletion of an upload whose first event it has read late', () => {
  const bench = new Bench([1]);
  const { store, cluster } = bench;
  const hasReached = RemoteSegments.prototype.hasReached;
  // So it seems to a job that is abandoned before the reader has reached its COPY_STARTED event.
  const spy = vi.spyOn(RemoteSegments.prototype, 'hasReached').mockImplementation(function (
    this: RemoteSegments,
    event,
  ) {
    return event.state === SegmentState.DELETE_STARTED || hasReached.call(this, event);
  });
  onTestFinished(() => spy.mockRestore());
  store.holds = ({ key }) => key.endsWith('.indexes');
  bench.append(1, 'a', 'b');
  bench.until('half an upload', () => store.objects.size === 2);
  bench.reassign([2]);
  bench.until('the new leader', () => bench.partition(2)?.leaderId === 2);
  store.holds = () => false;
  cluster.runFor(PUBLISH_TIMEOUT_MS + 1000);
  expect(store.objects.size).toBe(0);
  expect(cluster.nodes.flatMap(({ sim }) => sim.linesWith('cannot delete'))).toEqual([]);
});

it('after an unclean election, no replica serves the remote records of the lost history', () => {
  const bench = new Bench([1, 2], { 'unclean.leader.election.enable': 'true' });
  const { cluster } = bench;
  bench.append(1, 'a', 'b');
  cluster.stopCleanly(2);
  bench.append(1, 'lost', 'lost', 'lost');
  bench.until('local retention', () => bench.log(1).localLogStartOffset === 4);
  cluster.stopCleanly(1);
  cluster.restart(2);
  bench.until('the unclean election', () => bench.partition(2)?.leaderId === 2);
  bench.append(2, 'c', 'd', 'e', 'f');
  cluster.restart(1);
  bench.until('local retention', () => bench.log(2).localLogStartOffset === 5);
  bench.until('the ISR', () => bench.partition(2)!.isrCount === 2);
  expect(bench.values(2)).toEqual([...'abcdef']);
  expect(bench.values(1)).toEqual([...'abcdef']);
});

it('replicas that have all lost their directories continue after the remote records', () => {
  const bench = new Bench([1, 2]);
  const { cluster } = bench;
  bench.append(1, 'a', 'b', 'lost');
  bench.until('local retention', () => bench.log(1).localLogStartOffset === 2);
  for (const id of [1, 2, 3]) cluster.kill(id);
  for (const id of [1, 2]) removePartition(cluster.node(id).sim.disk);
  for (const id of [1, 2, 3]) cluster.restart(id);
  bench.until('a leader', () => bench.isServing(1) || bench.isServing(2));
  const leaderId = bench.isServing(1) ? 1 : 2;
  expect(bench.produce(leaderId, batchOf(['c'])).baseOffset).toBe(2);
  bench.until('the follower', () => bench.partition(3 - leaderId)?.highWatermark === 3);
  cluster.runFor(2000);
  for (const id of [1, 2]) expect(bench.values(id)).toEqual([...'abc']);
});

it('a leader that is cut off from the controller does not apply a retention that was raised since', () => {
  const bench = new Bench([1]);
  const { cluster } = bench;
  const controllerId = cluster.findController()!.nodeId;
  const [leaderId, otherId] = [1, 2, 3].filter((id) => id !== controllerId) as [number, number];
  const setRetention = (ms: number): void => {
    const configs = [{ name: 'retention.ms', value: String(ms), configOperation: 0 }];
    const resources = [{ resourceType: ConfigResourceType.TOPIC, resourceName: 't', configs }];
    requestNode(cluster, controllerId, 'IncrementalAlterConfigs', 1, { resources });
  };
  const partitions = [0, 1].map((partitionIndex) => ({ partitionIndex, replicas: [otherId] }));
  const topics = [{ name: '__remote_log_metadata', partitions }];
  requestNode(cluster, 1, 'AlterPartitionReassignments', 0, { timeoutMs: 1000, topics });
  bench.reassign([leaderId]);
  bench.until('the leader', () => bench.isServing(leaderId));
  bench.append(leaderId, 'a', 'b');
  bench.until('local retention', () => bench.log(leaderId).localLogStartOffset === 1);
  setRetention(
    cluster.clock.wallMs - bench.log(leaderId).segments.active.retentionTimestamp + 6000,
  );
  cluster.runFor(500);
  cluster.cuts.add(`${leaderId}:${controllerId}`).add(`${controllerId}:${leaderId}`);
  setRetention(-1);
  cluster.runFor(10_000);
  expect(bench.store.keysWith(`/${'0'.repeat(20)}-`)).toHaveLength(3);
});

it('a cluster keeps its tier when a node loses its disk, and excludes a snapshot of all nodes', () => {
  const bench = new Bench([1, 2, 3]);
  const { cluster, store } = bench;
  const diskOf = ({ sim }: SimNode) => sim.disk as MemoryDisk;
  bench.append(1, 'a', 'b');
  bench.until('local retention', () => bench.log(1).localLogStartOffset === 1);
  cluster.stopCleanly(3);
  diskOf(cluster.node(3)).takeContentOf(new MemoryDisk());
  cluster.restart(3);
  bench.reassign([3]);
  bench.until('the new leader', () => bench.isServing(3));
  const copy = new SimCluster({ seed: 99, objectStore: store, properties: TIERED_BROKER });
  for (const node of copy.nodes) {
    copy.kill(node.nodeId);
    diskOf(node).takeContentOf(diskOf(cluster.node(node.nodeId)).fork());
    copy.restart(node.nodeId);
  }
  copy.start();
  for (let i = 0; i < 100; i++) for (const it of [copy, cluster]) it.runFor(50);
  const countOf = ({ nodes }: SimCluster, text: string) =>
    nodes.filter(({ sim }) => sim.linesWith(text).length > 0).length;
  expect([cluster, copy].map((it) => countOf(it, 'neither uploads'))).toEqual([0, 3]);
  expect(countOf(copy, 'owns the remote tier')).toBe(0);
  bench.append(3, 'c', 'd');
  bench.until('local retention', () => bench.log(3).localLogStartOffset === 3);
});

it.each([
  ['an empty log waits', true],
  ['a log with records is served', false],
])('while the metadata topic is offline, %s', (_, isLost) => {
  const bench = new Bench([1]);
  const { cluster } = bench;
  const partitions = [0, 1].map((partitionIndex) => ({ partitionIndex, replicas: [3] }));
  const topics = [{ name: '__remote_log_metadata', partitions }];
  requestNode(cluster, 1, 'AlterPartitionReassignments', 0, { timeoutMs: 1000, topics });
  bench.append(1, 'a', 'b');
  bench.until('local retention', () => bench.log(1).localLogStartOffset === 1);
  for (const id of [3, 1]) cluster.stopCleanly(id);
  if (isLost) removePartition(cluster.node(1).sim.disk);
  cluster.restart(1);
  bench.until('the leader', () => bench.partition(1)?.leaderId === 1);
  cluster.runFor(11_000);
  expect(bench.produce(1, batchOf(['c'])).baseOffset).toBe(isLost ? -1 : 2);
  cluster.restart(3);
  bench.until('the metadata', () => bench.log(1).hasRemoteRecords && bench.isServing(1));
  cluster.runFor(3000);
  expect(bench.values(1)).toEqual(isLost ? ['a'] : [...'abc']);
});

it('a read waits for segment events that a new leader of their partition does not yet know to be committed', () => {
  const minIsr = { 'rlmm.config.remote.log.metadata.topic.min.isr': '2' };
  const bench = new Bench([1, 2], { 'unclean.leader.election.enable': 'true' }, minIsr);
  const { cluster } = bench;
  const partitions = [0, 1].map((partitionIndex) => ({ partitionIndex, replicas: [3, 2] }));
  const topics = [{ name: '__remote_log_metadata', partitions }];
  requestNode(cluster, 1, 'AlterPartitionReassignments', 0, { timeoutMs: 1000, topics });
  requestNode(cluster, 1, 'ElectLeaders', 2, { topicPartitions: null, timeoutMs: 1000 });
  bench.append(1, 'a', 'b');
  bench.until('local retention', () => bench.log(1).localLogStartOffset === 1);
  for (const nodeId of [1, 2, 3]) cluster.kill(nodeId);
  // Node 3 cannot raise its high watermark without its follower.
  cluster.cuts.add('2:3');
  for (const nodeId of [1, 3, 2]) cluster.restart(nodeId);
  cluster.start().runFor(3000);
  expect(bench.isServing(1)).toBe(true);
  const request = fetchRequest('t', 0, 0, { maxWaitMs: 500 });
  const { responses } = requestNode(cluster, 1, 'Fetch', FETCH_BY_NAME, request);
  expect(responses[0]!.partitions[0]!.errorCode).toBe(ErrorCode.NONE);
  cluster.heal();
  cluster.runFor(15_000);
  expect(bench.values(1)).toEqual(['a', 'b']);
});

it('a leader that was only fenced serves at once when it is elected again', () => {
  const nodeId = 1;
  const bench = new Bench([nodeId]);
  const { cluster } = bench;
  bench.append(nodeId, 'a', 'b');
  bench.until('local retention', () => bench.log(nodeId).localLogStartOffset === 1);
  cluster.node(nodeId).sim.broker.lifecycle!.requestFencing();
  bench.until('the fencing', () => bench.partition(nodeId)!.leaderId === -1);
  bench.until('the election', () => bench.partition(nodeId)!.leaderId === nodeId);
  expect(bench.isServing(nodeId)).toBe(true);
});

it('an upload does not wait for an event that a new leader of the metadata partition has truncated', () => {
  const bench = new Bench(
    [1],
    {},
    {
      'rlmm.config.remote.log.metadata.topic.num.partitions': '1',
      'broker.heartbeat.interval.ms': '200',
      'broker.session.timeout.ms': '1000',
    },
  );
  const { cluster } = bench;
  const metadataOn = (nodeId: number) =>
    cluster.node(nodeId).sim.broker.partitions.find('__remote_log_metadata', 0)!;
  const { leaderId } = metadataOn(1);
  bench.reassign([leaderId]);
  bench.until('one leader of both partitions', () => bench.isServing(leaderId));
  bench.append(leaderId, 'a');
  cluster.runFor(2000);

  cluster.partition([leaderId]);
  bench.append(leaderId, 'b');
  const timeoutAtMs = cluster.clock.nowMs + PUBLISH_TIMEOUT_MS;
  bench.until('another leader', () => metadataOn((leaderId % 3) + 1).leaderId !== leaderId);
  cluster.heal();
  bench.until('the upload', () => bench.log(leaderId).localLogStartOffset === 1);

  const { sim } = cluster.node(leaderId);
  expect(sim.linesWith('Truncating the log')).toMatchObject([
    { fields: { partition: '__remote_log_metadata-0' } },
  ]);
  expect(sim.linesWith('cannot upload')).toEqual([]);
  expect(cluster.clock.nowMs).toBeLessThan(timeoutAtMs);
  expect(bench.values(leaderId)).toEqual(['a', 'b']);
});

it('a follower that lags behind a deletion does not report the segment as missing', () => {
  const bench = new Bench([1, 2], { 'local.retention.bytes': '-2' });
  const { cluster, store } = bench;
  const partitions = [0, 1].map((partitionIndex) => ({ partitionIndex, replicas: [3, 1] }));
  const topics = [{ name: '__remote_log_metadata', partitions }];
  requestNode(cluster, 1, 'AlterPartitionReassignments', 0, { timeoutMs: 1000, topics });
  requestNode(cluster, 1, 'ElectLeaders', 2, { topicPartitions: null, timeoutMs: 1000 });
  bench.append(1, 'a', 'b');
  bench.until('the upload', () => bench.log(2).uploadedEndOffset === 1);
  cluster.stopCleanly(2);
  let isChecking = false;
  store.holds = ({ kind, key }) => {
    const isCheck = kind === 'find' && key.endsWith('rsm-manifest');
    isChecking ||= isCheck;
    return isCheck;
  };
  cluster.restart(2);
  bench.until('the check of the upload', () => isChecking);

  cluster.cuts.add('3:2');
  const deleted = [{ name: 't', partitions: [{ partitionIndex: 0, offset: 1 }] }];
  requestNode(cluster, 1, 'DeleteRecords', 2, { topics: deleted, timeoutMs: 1000 });
  bench.until('the deletion', () => store.objects.size === 0);
  store.holds = () => false;
  cluster.runFor(100);
  cluster.heal();
  bench.append(1, 'c');
  bench.until('the end of the checks', () => bench.log(2).doubtedUploadOffset === Infinity);
  expect(cluster.node(2).sim.linesWith('missing from the remote tier')).toEqual([]);
});
