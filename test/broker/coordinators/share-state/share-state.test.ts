/** The APIs that partition leaders use to persist share group state in the share coordinator (KIP-932). */
import { describe, expect, it } from 'vitest';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { SimBroker } from '../../../simulator/sim-broker.ts';
import { createSimTopic } from '../../../support/create-topic.ts';

const GROUP = 'a:b';
const KEYS = ['initialize', 'write', 'read', 'summarize', 'delete'] as const;
const APIS = {
  initialize: ['InitializeShareGroupState', 0],
  write: ['WriteShareGroupState', 1],
  read: ['ReadShareGroupState', 0],
  summarize: ['ReadShareGroupStateSummary', 1],
  delete: ['DeleteShareGroupState', 0],
} as const;

type Fields = Readonly<Record<string, unknown>>;

class Coordinator {
  readonly sim: SimBroker;
  topicId: string;

  constructor(properties: Readonly<Record<string, string>> = {}) {
    this.sim = new SimBroker({
      properties: { 'share.coordinator.state.topic.num.partitions': '2', ...properties },
    });
    this.topicId = createSimTopic(this.sim, this.sim.connect(), 't', 2);
    expect(this.find(0)).toMatchObject({ errorCode: ErrorCode.NONE, nodeId: 1 });
  }

  /** Sends FindCoordinator. The first call creates `__share_group_state`. */
  find(partition: number): object {
    const key = `${GROUP}:${this.topicId}:${partition}`;
    const request = { keyType: 2, coordinatorKeys: [key] };
    return this.sim.request(this.sim.connect(), 'FindCoordinator', 6, request).coordinators[0]!;
  }

  ask(what: (typeof KEYS)[number], fields: Fields = {}, partition = 0): Fields {
    const [name, version] = APIS[what];
    const topics = [{ topicId: this.topicId, partitions: [{ partition, ...fields }] }];
    const connection = this.sim.connect();
    const { results } = this.sim.request(connection, name, version, { groupId: GROUP, topics });
    expect(results).toMatchObject([{ topicId: this.topicId }]);
    expect(results[0]!.partitions).toHaveLength(1);
    const answer = results[0]!.partitions[0]!;
    // Retry while the coordinator is loading, as brokers do after a restart.
    const isLoading = answer.errorCode === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
    return isLoading ? this.ask(what, fields, partition) : (answer as unknown as Fields);
  }

  get log() {
    const { partitions, image } = this.sim.broker;
    const { length } = image.topicsByName.get('__share_group_state')!.partitions;
    const all = Array.from(
      { length },
      (_, index) => partitions.find('__share_group_state', index)!,
    );
    return all.map(({ log }) => log!).find(({ logEndOffset }) => logEndOffset > 0)!;
  }
}

const DONE = { errorCode: ErrorCode.NONE, errorMessage: null };
const BATCH = { firstOffset: 12, lastOffset: 14, deliveryState: 2, deliveryCount: 1 };

describe('the state of a share group', () => {
  it('share group state is persisted and survives a restart', () => {
    const it = new Coordinator();
    const asked = { leaderEpoch: 0 };
    const unknown = { startOffset: -1, deliveryCompleteCount: -1, stateEpoch: 0, leaderEpoch: 0 };
    expect(it.ask('summarize', asked)).toMatchObject({ ...DONE, ...unknown });
    expect(it.ask('initialize', { stateEpoch: 1, startOffset: 10 })).toMatchObject(DONE);
    expect(it.ask('read', { leaderEpoch: 4 })).toMatchObject({ ...DONE, startOffset: 10 });
    const written = { stateEpoch: 1, leaderEpoch: 4, deliveryCompleteCount: 3 };
    expect(it.ask('write', { ...written, startOffset: 11, stateBatches: [BATCH] })).toMatchObject(
      DONE,
    );
    for (const restart of [false, true]) {
      if (restart) it.sim.restart('process');
      const read = it.ask('read', { leaderEpoch: 4 });
      expect(read).toMatchObject({
        ...DONE,
        stateEpoch: 1,
        startOffset: 11,
        stateBatches: [BATCH],
      });
      const summary = { startOffset: 11, deliveryCompleteCount: 3, stateEpoch: 1, leaderEpoch: 4 };
      expect(it.ask('summarize', asked)).toMatchObject({ ...DONE, ...summary });
    }
    expect(it.ask('delete')).toMatchObject(DONE);
    expect(it.ask('summarize', asked)).toMatchObject({ ...DONE, ...unknown });
    expect(it.ask('delete')).toMatchObject(DONE);
  });

  it('a reset to the current start offset discards acknowledgements, even without a new epoch', () => {
    const it = new Coordinator();
    const start = { stateEpoch: 1, startOffset: 10 };
    it.ask('initialize', start);
    it.ask('write', { ...start, stateBatches: [BATCH] });
    expect(it.ask('read')['stateBatches']).toEqual([BATCH]);
    it.ask('initialize', start);
    expect(it.ask('read')['stateBatches']).toEqual([]);
  });

  it('rejects writes with a stale leader epoch or state epoch', () => {
    const it = new Coordinator();
    it.ask('initialize', { stateEpoch: 2, startOffset: 0 });
    it.ask('read', { leaderEpoch: 5 });
    const write = (stateEpoch: number, leaderEpoch: number): unknown =>
      it.ask('write', { stateEpoch, leaderEpoch, startOffset: 1, stateBatches: [] })['errorCode'];
    expect(write(2, 4)).toBe(ErrorCode.FENCED_LEADER_EPOCH);
    expect(write(1, 5)).toBe(ErrorCode.FENCED_STATE_EPOCH);
    expect(it.ask('read', { leaderEpoch: 4 })['errorCode']).toBe(ErrorCode.FENCED_LEADER_EPOCH);
    const older = it.ask('initialize', { stateEpoch: 1, startOffset: 7 });
    expect(older['errorCode']).toBe(ErrorCode.FENCED_STATE_EPOCH);
    expect(write(2, 5)).toBe(ErrorCode.NONE);
  });

  it.each([
    { firstOffset: 5, lastOffset: 4 },
    { firstOffset: -1, lastOffset: 4 },
    { firstOffset: 0, lastOffset: 2 ** 62 },
  ])('rejects a state batch from $firstOffset to $lastOffset', (range) => {
    const it = new Coordinator();
    it.ask('initialize', { stateEpoch: 1, startOffset: 0 });
    const stateBatches = [BATCH, { ...BATCH, ...range }];
    const written = it.ask('write', {
      stateEpoch: 1,
      leaderEpoch: 0,
      startOffset: 0,
      stateBatches,
    });
    expect(written['errorCode']).toBe(ErrorCode.INVALID_REQUEST);
    expect(it.ask('read', { leaderEpoch: 0 })).toMatchObject({ ...DONE, stateBatches: [] });
  });

  it('share group state does not move backwards on a late write', () => {
    const it = new Coordinator();
    it.ask('initialize', { stateEpoch: 1, startOffset: 0 });
    const write = (startOffset: number, deliveryCompleteCount: number, stateBatches: object[]) =>
      it.ask('write', { stateEpoch: 1, startOffset, deliveryCompleteCount, stateBatches });
    write(10, 2, []);
    expect(write(5, 4, [{ ...BATCH, firstOffset: 8 }])).toMatchObject(DONE);
    const stored = { startOffset: 10, stateBatches: [{ ...BATCH, firstOffset: 10 }] };
    expect(it.ask('read', { leaderEpoch: 0 })).toMatchObject(stored);
    const summary = { startOffset: 10, deliveryCompleteCount: 2 };
    expect(it.ask('summarize', { leaderEpoch: -1 })).toMatchObject(summary);
    write(10, 1, []);
    expect(it.ask('summarize', { leaderEpoch: -1 })).toMatchObject(summary);
  });

  it('rejects negative epochs, which would bypass fencing', () => {
    const it = new Coordinator();
    it.ask('initialize', { stateEpoch: 1, startOffset: 0 });
    const refused = { errorCode: ErrorCode.INVALID_REQUEST };
    expect(it.ask('initialize', { stateEpoch: -1 })).toMatchObject(refused);
    expect(it.ask('read', { leaderEpoch: -1 })).toMatchObject(refused);
    expect(it.ask('write', { stateEpoch: 1, leaderEpoch: -1 })).toMatchObject(refused);
    expect(it.ask('write', { stateEpoch: -1, leaderEpoch: 0 })).toMatchObject(refused);
  });

  it('rejects requests for uninitialized or unknown partitions', () => {
    const it = new Coordinator();
    const { INVALID_REQUEST, UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode;
    expect(it.ask('read', { leaderEpoch: 0 })['errorCode']).toBe(INVALID_REQUEST);
    expect(it.ask('initialize', {}, -1)['errorCode']).toBe(INVALID_REQUEST);
    expect(it.ask('initialize', {}, 2)['errorCode']).toBe(UNKNOWN_TOPIC_OR_PARTITION);
    const empty = it.sim.request(it.sim.connect(), 'ReadShareGroupState', 0, {
      groupId: '',
      topics: [],
    });
    expect(empty.results).toEqual([]);
  });

  it('share group state is deleted with its topic', () => {
    const it = new Coordinator();
    it.ask('initialize', { startOffset: 3 });
    const request = { topics: [{ name: 't' }], timeoutMs: 1000 };
    it.sim.request(it.sim.connect(), 'DeleteTopics', 6, request);
    it.sim.runUntil(() => it.log.highWatermark === 2, 'a tombstone behind the snapshot');
  });

  it('share group state is pruned to the latest snapshot of each partition and the updates after it', () => {
    const it = new Coordinator({
      'share.coordinator.snapshot.update.records.per.snapshot': '10',
      'share.coordinator.state.topic.prune.interval.ms': '60000',
      'share.coordinator.cold.partition.snapshot.interval.ms': '100000',
    });
    it.ask('initialize', { startOffset: 0 });
    for (let startOffset = 1; startOffset <= 100; startOffset++) {
      it.ask('write', { startOffset, stateBatches: [] });
    }
    it.sim.runFor(61_000);
    // The snapshot that justifies the pruning must survive a power loss.
    expect(it.log.flushedEndOffset).toBeGreaterThan(it.log.logStartOffset);
    // A snapshot and at most ten updates.
    expect(it.log.logEndOffset - it.log.logStartOffset).toBeLessThanOrEqual(11);
    expect(it.ask('read', { leaderEpoch: 0 })).toMatchObject({ ...DONE, startOffset: 100 });
    // Without further writes, a cold-partition snapshot lets the updates be pruned.
    it.sim.runFor(100_000);
    it.sim.runFor(100_000);
    expect(it.log.logEndOffset - it.log.logStartOffset).toBe(1);
    it.sim.restart('process');
    expect(it.ask('read', { leaderEpoch: 0 })).toMatchObject({ ...DONE, startOffset: 100 });
  });
});
