/** Work whose size follows the data is spread over ticks. The tests count what each tick does, and measure no time. */
import { expect, it, vi } from 'vitest';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { checkTickWork, type TickWork } from '../simulator/checkers/tick-work.ts';
import { SimBroker } from '../simulator/sim-broker.ts';
import { batchOf, createTopicsRequest, PRODUCE_BY_NAME } from '../simulator/topics.ts';

const range = (count: number): number[] => Array.from({ length: count }, (_, i) => i);

/** A broker whose ticks are all checked. */
class WatchedBroker extends SimBroker {
  onTick: ((work: TickWork) => void) | undefined;

  override tick(): number {
    const { result, ...work } = checkTickWork(this, () => super.tick());
    this.onTick?.(work);
    return result;
  }

  /** Returns the most by which one tick changes `count` while `work` runs. */
  largestStep(count: () => number, work: () => void): number {
    let [last, largest] = [count(), 0];
    this.onTick = (): void => {
      largest = Math.max(largest, Math.abs(count() - last));
      last = count();
    };
    work();
    this.onTick = undefined;
    return largest;
  }

  createTopic(name: string, partitionCount: number, configs: Record<string, string> = {}): void {
    const request = createTopicsRequest([name], partitionCount);
    request.topics![0]!.configs = Object.entries(configs).map(([name, value]) => ({ name, value }));
    expect(this.requestOnce('CreateTopics', 7, request).topics[0]!.errorCode).toBe(ErrorCode.NONE);
  }

  deleteTopic(name: string): void {
    const response = this.requestOnce('DeleteTopics', 5, { topicNames: [name], timeoutMs: 5000 });
    expect(response.responses[0]!.errorCode).toBe(ErrorCode.NONE);
  }

  produceToAll(name: string, partitions: readonly number[], records: () => Buffer): void {
    const partitionData = partitions.map((index) => ({ index, records: records() }));
    const request = { acks: -1, timeoutMs: 5000, topicData: [{ name, partitionData }] };
    const { responses } = this.requestOnce('Produce', PRODUCE_BY_NAME, request);
    expect(responses[0]!.partitionResponses.filter((it) => it.errorCode !== 0)).toEqual([]);
  }

  logsOf(topic: string) {
    return (this.broker.partitions.findTopic(topic) ?? []).map(({ log }) => log!);
  }
}

const FREQUENT = { 'log.initial.task.delay.ms': '0', 'log.retention.check.interval.ms': '1000' };

it('DeleteRecords and retention over many partitions block on no fsync', () => {
  const sim = new WatchedBroker({ properties: FREQUENT });
  sim.createTopic('t', 500, { 'retention.ms': '10000' });
  for (const first of [0, 250]) {
    const partitions = range(250).map((i) => first + i);
    sim.produceToAll('t', partitions, () => batchOf(['a', 'b'], {}, sim.clock.wallMs));
  }
  let blockingFsyncs = 0;
  sim.onTick = (work): void => {
    blockingFsyncs += work.blockingFsyncs;
  };
  const partitions = range(500).map((partitionIndex) => ({ partitionIndex, offset: 1 }));
  sim.requestOnce('DeleteRecords', 2, { topics: [{ name: 't', partitions }], timeoutMs: 5000 });
  const logs = sim.logsOf('t');
  sim.runUntil(() => logs.every((log) => log.segments.first.baseOffset === 2), 'retention');
  expect(blockingFsyncs).toBe(0);
  expect(String(sim.disk.readFile('/data/log-start-offset-checkpoint'))).toContain('\nt 499 2\n');
  expect(String(sim.disk.readFile('/data/t-499/leader-epoch-checkpoint'))).toBe('0\n1\n0 2\n');
});

it('retention deletes many segments in slices, and all of them in one run', () => {
  const sim = new WatchedBroker();
  sim.createTopic('t', 1, { 'segment.ms': '1', 'retention.bytes': '0' });
  for (const i of range(400))
    sim.produceToAll('t', [0], () => batchOf(['a'], {}, sim.clock.wallMs + 2 * i));
  const [log] = sim.logsOf('t');
  log!.requestFlush();
  sim.runUntil(() => log!.recoveryPoint === 400);
  expect(log!.segments.count).toBe(400);
  sim.broker.logs.onClockSet(sim.clock.nowMs);
  const startMs = sim.clock.nowMs;
  const largest = sim.largestStep(
    () => log!.segments.count,
    () => sim.runUntil(() => log!.segments.first.baseOffset === 400, 'retention'),
  );
  expect(largest).toBeLessThanOrEqual(50);
  expect(sim.clock.nowMs - startMs).toBeLessThan(1000);
});

it('partitions are created and deleted in slices, before the response', () => {
  const sim = new WatchedBroker();
  const directories = (): string[] => sim.disk.list('/data').map(({ name }) => name);
  const largest = sim.largestStep(
    () => sim.logsOf('t').length,
    () => sim.createTopic('t', 1000),
  );
  expect(largest).toBeLessThan(400);
  expect(directories().filter((name) => /^t-\d+$/.test(name))).toHaveLength(1000);
  sim.deleteTopic('t');
  expect(directories().filter((name) => /^t-\d+$/.test(name))).toEqual([]);
});

it('a topic that is deleted and created again while it is being opened ends up whole and empty', () => {
  const sim = new WatchedBroker({ tickBudgetMicros: 100 });
  sim.createTopic('t', 30);
  sim.produceToAll('t', range(30), () => batchOf(['old']));
  const steps = [
    ['DeleteTopics', 5, { topicNames: ['t'], timeoutMs: 5000 }],
    ['CreateTopics', 7, createTopicsRequest(['t'], 40)],
  ] as const;
  for (const [api, version, request] of [...steps, ...steps]) {
    const offset = sim.broker.image.metadataOffset;
    sim.connect().sendAny(api, version, request);
    sim.runUntil(() => sim.broker.image.metadataOffset > offset);
  }
  expect(sim.broker.replicas.isOpening).toBe(true);
  sim.runFor(100);
  const { topicId } = sim.broker.image.topicsByName.get('t')!;
  const expected = range(40).map((partition) => ({ partition, topicId, logEndOffset: 0 }));
  expect(sim.logsOf('t')).toMatchObject(expected);
  sim.restart('clean');
  expect(sim.logsOf('t')).toMatchObject(expected);
  expect(sim.linesWith('stray')).toEqual([]);
});

it("the controller responds to a broker's heartbeats while it opens partitions", () => {
  const sim = new WatchedBroker({ tickBudgetMicros: 20 });
  sim.connect().sendAny('CreateTopics', 7, createTopicsRequest(['t'], 200));
  sim.runUntil(() => sim.broker.replicas.isOpening);
  const heartbeats = vi.spyOn(sim.broker.controller, 'submit');
  for (let second = 0; second < 20; second++) {
    sim.clock.nowMs += 1000;
    sim.settle();
  }
  expect(sim.broker.replicas.isOpening).toBe(true);
  expect(heartbeats.mock.calls.length).toBeGreaterThan(5);
  expect(sim.broker.controller.parkedCount).toBe(1);
});

it('a new topic rewrites the checkpoints only if it reuses a name', () => {
  const sim = new WatchedBroker();
  sim.createTopic('old', 1);
  sim.deleteTopic('old');
  const writes = vi.spyOn(sim.disk, 'writeFileAtomic');
  const countRewrites = (): number =>
    writes.mock.calls.filter(([path]) => path.endsWith('recovery-point-offset-checkpoint')).length;
  sim.createTopic('new', 1);
  expect(countRewrites()).toBe(0);
  sim.createTopic('OLD', 1);
  expect(countRewrites()).toBe(1);
});

it("a deleted topic's offsets vanish at once, and their tombstones are written in slices", () => {
  const sim = new WatchedBroker({ properties: { 'offsets.topic.num.partitions': '5' } });
  sim.createTopic('t', 200);
  const groupIds = range(50).map((i) => `g${i}`);
  const partitions = range(200).map((partitionIndex) => ({ partitionIndex, committedOffset: 7 }));
  sim.requestOnce('FindCoordinator', 3, { key: 'g', keyType: 0 });
  sim.runFor(100);
  for (const groupId of groupIds) {
    const request = { groupId, generationIdOrMemberEpoch: -1, topics: [{ name: 't', partitions }] };
    sim.requestOnce('OffsetCommit', 8, request);
  }
  const countRecords = (): number =>
    sim.logsOf('__consumer_offsets').reduce((sum, log) => sum + log.logEndOffset, 0);
  expect(countRecords()).toBe(10_000);
  const largest = sim.largestStep(countRecords, () => {
    sim.connect().sendAny('DeleteTopics', 5, { topicNames: ['t'], timeoutMs: 5000 });
    sim.runUntil(() => countRecords() > 10_000);
    const groups = groupIds.map((groupId) => ({ groupId, topics: null }));
    const fetched = sim.requestOnce('OffsetFetch', 8, { groups });
    expect(countRecords()).toBeLessThan(20_000);
    expect(fetched.groups.flatMap(({ topics }) => topics)).toEqual([]);
    sim.runFor(100);
  });
  expect(countRecords()).toBe(20_000);
  expect(largest).toBeLessThanOrEqual(2500);
});

it('partitions with many producers that are full together roll in different ticks', () => {
  const sim = new WatchedBroker();
  sim.createTopic('t', 12, { 'internal.segment.bytes': '69000' });
  const logs = sim.logsOf('t');
  for (const producerId of range(1000)) {
    const batch = batchOf(['a'], { producerId, producerEpoch: 0, baseSequence: 0 });
    for (const log of logs) log.appendAsLeader(Buffer.from(batch), 0, sim.clock.wallMs);
  }
  sim.settle();
  const countRolled = (): number => logs.filter((log) => log.segments.count > 1).length;
  expect(countRolled()).toBe(0);
  const largest = sim.largestStep(countRolled, () => {
    sim.produceToAll('t', range(12), () => batchOf(['b']));
    sim.runFor(100);
  });
  expect(countRolled()).toBe(12);
  expect(largest).toBeLessThanOrEqual(9);
});

it('a roll that did not fit into its tick follows without another append', () => {
  const sim = new WatchedBroker();
  sim.createTopic('t', 100, { 'segment.ms': '1' });
  sim.produceToAll('t', range(100), () => batchOf(['a'], {}, sim.clock.wallMs - 10));
  const logs = sim.logsOf('t');
  const countRolled = (): number => logs.filter((log) => log.segments.count === 2).length;
  const largest = sim.largestStep(countRolled, () => {
    sim.produceToAll('t', range(100), () => batchOf(['b'], {}, sim.clock.wallMs));
    sim.runFor(5000);
  });
  expect(countRolled()).toBe(100);
  expect(largest).toBeLessThanOrEqual(50);
  sim.restart('clean');
  expect(sim.logsOf('t').map((log) => log.logEndOffset)).toEqual(Array(100).fill(2));
});

it('DescribeConfigs shares its work only between topics with the same configs', () => {
  const sim = new WatchedBroker();
  for (const name of ['a', 'b']) sim.createTopic(name, 1, { 'retention.ms': '5000' });
  sim.createTopic('c', 1, { 'retention.ms': '6000' });
  const asked = [...'abcx'].map((name) => [name, 'retention.ms']).concat([['a', 'flush.ms']]);
  const resources = asked.map(([resourceName, key]) => {
    return { resourceType: 2, resourceName: resourceName!, configurationKeys: [key!] };
  });
  expect(sim.requestOnce('DescribeConfigs', 4, { resources }).results).toMatchObject([
    { resourceName: 'a', configs: [{ value: '5000' }] },
    { resourceName: 'b', configs: [{ value: '5000' }] },
    { resourceName: 'c', configs: [{ value: '6000' }] },
    { resourceName: 'x', errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION },
    { resourceName: 'a', configs: [{ name: 'flush.ms' }] },
  ]);
});

it('one search of the cleaner and one checkpoint serve many logs', () => {
  const sim = new WatchedBroker();
  sim.createTopic('t', 20, { 'cleanup.policy': 'compact', 'segment.ms': '1' });
  for (const ageMs of [20, 10]) {
    const records = [{ key: 'k' }, { key: 'k' }];
    sim.produceToAll('t', range(20), () => batchOf(records, {}, sim.clock.wallMs - ageMs));
    for (const log of sim.logsOf('t')) log.roll(sim.clock.wallMs);
  }
  sim.runFor(1000);
  const searches = vi.spyOn(sim.broker.logs.housekeeping, 'searchForCleaner');
  const writes = vi.spyOn(sim.disk, 'writeFileAtomic');
  const path = '/data/cleaner-offset-checkpoint';
  sim.runUntil(() => String(sim.disk.readFile(path)).match(/^t \d+ 4$/gm)?.length === 20);
  expect(searches.mock.calls.length).toBeLessThanOrEqual(3);
  expect(writes.mock.calls.filter(([written]) => written === path).length).toBeLessThanOrEqual(4);
});
