/** Tests fault injection as clients of different API versions see it. */
import { beforeEach, describe, expect, it } from 'vitest';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { reportText } from '../../src/testing/faults/failure-report.ts';
import { TestFaults } from '../../src/testing/faults/faults.ts';
import type { FaultOptions } from '../../src/testing/faults/types.ts';
import { SimBroker } from '../simulator/sim-broker.ts';
import type { SimConnection } from '../simulator/sim-net.ts';
import {
  batchOf,
  FETCH_BY_NAME,
  fetchRequest,
  PRODUCE_BY_NAME,
  produceRequest,
  valuesOf,
} from '../simulator/topics.ts';
import { createSimTopic } from '../support/create-topic.ts';

const DELAY_MS = 700;
const LIST_GROUPS = { statesFilter: [], typesFilter: [] };

let faults: TestFaults;
let sim: SimBroker;
let connection: SimConnection;
let topicId: string;

beforeEach(() => {
  faults = new TestFaults();
  sim = new SimBroker({ faultPort: faults.newPort(1) });
  connection = sim.connect();
  topicId = createSimTopic(sim, connection, 'orders', 2);
});

function produce(version = PRODUCE_BY_NAME): { index: number; errorCode: number }[] {
  const partitionData = [0, 1].map((index) => ({ index, records: batchOf(['x']) }));
  const request = {
    acks: -1,
    timeoutMs: 1000,
    topicData: [{ name: 'orders', topicId, partitionData }],
  };
  const { responses } = sim.request(connection, 'Produce', version, request);
  return responses
    .flatMap(({ partitionResponses }) => partitionResponses)
    .map(({ index, errorCode }) => ({ index, errorCode }))
    .sort((a, b) => a.index - b.index);
}

/** Returns the end offset of each partition. */
function endOffsets(): number[] {
  const partitions = [0, 1].map((partitionIndex) => ({ partitionIndex, timestamp: -1 }));
  const topics = [{ name: 'orders', partitions }];
  const answer = sim.requestOnce('ListOffsets', 5, { replicaId: -1, topics });
  return answer.topics[0]!.partitions.map(({ offset }) => offset);
}

describe('an injected error', () => {
  it.each([PRODUCE_BY_NAME, 13])(
    'an injected error rejects one partition, and the other is written (version %i)',
    (version) => {
      const fault = faults.add({
        api: 'Produce',
        topic: 'orders',
        partition: 1,
        error: 'NOT_LEADER_OR_FOLLOWER',
        times: 2,
      });
      const refused = [
        { index: 0, errorCode: 0 },
        { index: 1, errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER },
      ];
      expect([produce(version), produce(version)]).toEqual([refused, refused]);
      expect(fault.hits).toBe(2);
      expect(produce(version).map(({ errorCode }) => errorCode)).toEqual([0, 0]);
      expect(endOffsets()).toEqual([3, 1]);
      const sent = faults.requests({ api: 'Produce' });
      const told = ['NOT_LEADER_OR_FOLLOWER'];
      expect(sent.map(({ errors }) => errors)).toEqual([told, told, []]);
      expect(reportText(sent, [])).toContain(', returned NOT_LEADER_OR_FOLLOWER: orders(0,1), 2 ');
    },
  );

  it('an injected REQUEST_TIMED_OUT is returned after the append', () => {
    faults.add({ api: 'Produce', topic: 'orders', error: 'REQUEST_TIMED_OUT', times: 1 });
    expect(produce().map(({ errorCode }) => errorCode)).toEqual([7, 7]);
    expect(endOffsets()).toEqual([1, 1]);
  });

  it('an injected error closes the connection of a producer with acks=0', () => {
    faults.add({ api: 'Produce', error: 'INVALID_REQUIRED_ACKS' });
    const partitionData = [{ index: 0, records: batchOf(['x']) }];
    const topicData = [{ name: 'orders', partitionData }];
    connection.send('Produce', PRODUCE_BY_NAME, { acks: 0, topicData });
    sim.settle();
    expect(connection.isClosed).toBe(true);
    expect(endOffsets()).toEqual([0, 0]);
  });

  it('an injected error reaches an incremental fetch that does not list its partitions', () => {
    produce();
    const fetch = (sessionId: number, sessionEpoch: number, partitions: number[]) =>
      sim.request(connection, 'Fetch', FETCH_BY_NAME, {
        maxWaitMs: 500,
        maxBytes: 1e6,
        sessionId,
        sessionEpoch,
        topics: partitions.map((partition) => ({
          topic: 'orders',
          partitions: [{ partition, fetchOffset: 0, partitionMaxBytes: 1e6 }],
        })),
      });
    const { sessionId } = fetch(0, 0, [0, 1]);
    expect(sessionId).toBeGreaterThan(0);
    faults.add({
      api: 'Fetch',
      topic: 'orders',
      partition: 1,
      error: 'OFFSET_OUT_OF_RANGE',
      times: 1,
    });
    expect(fetch(sessionId, 1, []).errorCode).toBe(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
    const answer = fetch(0, 0, [0, 1]);
    expect(answer.sessionId).toBe(0);
    const errors = answer.responses
      .flatMap(({ partitions }) => partitions)
      .map(({ partitionIndex, errorCode, records }) => [
        partitionIndex,
        errorCode,
        records === null,
      ]);
    expect(errors).toEqual([
      [0, 0, false],
      [1, ErrorCode.OFFSET_OUT_OF_RANGE, true],
    ]);
    expect(fetch(0, 0, [0, 1]).sessionId).toBeGreaterThan(0);
  });

  it('an injected error for one topic does not hide the fault for another topic', () => {
    createSimTopic(sim, connection, 'bills');
    const error = 'OFFSET_OUT_OF_RANGE';
    const added = ['orders', 'bills'].map((topic) => faults.add({ api: 'Fetch', topic, error }));
    const { responses } = sim.requestOnce('Fetch', FETCH_BY_NAME, fetchRequest('bills', 0, 0));
    expect(responses[0]!.partitions[0]!.errorCode).toBe(ErrorCode[error]);
    expect(added.map(({ hits }) => hits)).toEqual([0, 1]);
  });

  it('injects an error into a Metadata response for all topics', () => {
    faults.add({ api: 'Metadata', topic: 'orders', error: 'LEADER_NOT_AVAILABLE', times: 1 });
    createSimTopic(sim, connection, 'others');
    const ask = () => sim.request(connection, 'Metadata', 12, { topics: null });
    const codes = ({ topics }: ReturnType<typeof ask>) =>
      Object.fromEntries(topics.map(({ name, errorCode }) => [name, errorCode]));
    const first = ask();
    expect(codes(first)).toEqual({ orders: 5, others: 0 });
    expect(first.brokers).toHaveLength(1);
    expect(codes(ask())).toEqual({ orders: 0, others: 0 });
  });

  it('an injected coordinator error is placed in the field that each API version uses', () => {
    const error = 'NOT_COORDINATOR';
    const errorCode = ErrorCode[error];
    faults.add({ api: 'OffsetFetch', group: 'billing', error });
    faults.add({ api: 'JoinGroup', group: 'billing', error });
    faults.add({ api: 'OffsetCommit', group: 'billing', error });
    faults.add({ api: 'FindCoordinator', group: 'billing', error: 'COORDINATOR_NOT_AVAILABLE' });
    const coordinatorKeys = ['others', 'billing'];
    const find = () =>
      sim.request(connection, 'FindCoordinator', 4, { keyType: 0, coordinatorKeys });
    const [others, billing] = find().coordinators;
    expect(others).toMatchObject({ key: 'others' });
    expect(billing).toMatchObject({ key: 'billing', errorCode: 15, nodeId: -1 });
    sim.runUntil(() => find().coordinators[0]!.errorCode === 0);
    const old = sim.request(connection, 'OffsetFetch', 7, { groupId: 'billing', topics: null });
    expect(old).toMatchObject({ errorCode, topics: [] });
    const groups = ['billing', 'others'].map((groupId) => ({ groupId, topics: null }));
    expect(sim.request(connection, 'OffsetFetch', 8, { groups }).groups).toMatchObject([
      { groupId: 'billing', errorCode },
      { groupId: 'others', errorCode: 0 },
    ]);
    const joined = sim.request(connection, 'JoinGroup', 5, { groupId: 'billing' });
    expect(joined).toMatchObject({ errorCode, generationId: -1 });
    const topics = [{ name: 'orders', partitions: [{ partitionIndex: 1, committedOffset: 5 }] }];
    const commit = { groupId: 'billing', generationIdOrMemberEpoch: -1, topics };
    expect(sim.request(connection, 'OffsetCommit', 8, commit).topics).toEqual([
      {
        name: 'orders',
        topicId: expect.any(String),
        partitions: [{ partitionIndex: 1, errorCode }],
      },
    ]);
  });

  it('a fault with a probability is reproducible from its seed', () => {
    const draw = (seed: number): number[] => {
      const fault = faults.add({
        api: 'Produce',
        error: 'CORRUPT_MESSAGE',
        probability: 0.5,
        seed,
      });
      const codes = Array.from({ length: 12 }, () => produce()[0]!.errorCode);
      fault.remove();
      return codes;
    };
    const codes = draw(7);
    expect(new Set(codes)).toEqual(new Set([0, ErrorCode.CORRUPT_MESSAGE]));
    expect(draw(7)).toEqual(codes);
    expect(draw(8)).not.toEqual(codes);
  });
});

describe('a response', () => {
  it('delays a response by delayMs', () => {
    const startMs = sim.clock.nowMs;
    faults.add({ api: 'ListGroups', delayMs: DELAY_MS, times: 1 });
    sim.request(connection, 'ListGroups', 4, LIST_GROUPS);
    expect(sim.clock.nowMs - startMs).toBe(DELAY_MS);
  });

  it('sends a delayed response immediately at shutdown', () => {
    const delayMs = 3_600_000;
    faults.add({ api: 'Fetch', delayMs });
    const maxWaitMs = delayMs;
    connection.send('Fetch', FETCH_BY_NAME, fetchRequest('orders', 0, 0, { maxWaitMs }));
    sim.settle();
    const startMs = sim.clock.nowMs;
    sim.stop();
    expect(connection.takeReply('Fetch').errorCode).toBe(0);
    expect(sim.clock.nowMs - startMs).toBeLessThan(delayMs);
  });

  it('a delayed response keeps its records after they are evicted from the tail cache', () => {
    const properties = { 'odradek.tail.bytes': `${4 * 1024 * 1024}` };
    sim = new SimBroker({ faultPort: faults.newPort(), properties });
    connection = sim.connect();
    createSimTopic(sim, connection, 'orders', 2);
    const write = (partition: number, letter: string): void => {
      const records = batchOf([letter.repeat(900_000)]);
      const request = produceRequest('orders', partition, records);
      const { responses } = sim.requestOnce('Produce', PRODUCE_BY_NAME, request);
      expect(responses[0]!.partitionResponses[0]!.errorCode).toBe(0);
    };
    write(0, 'a');
    faults.add({ api: 'Fetch', delayMs: DELAY_MS, times: 1 });
    connection.sendAny('Fetch', FETCH_BY_NAME, fetchRequest('orders', 0, 0));
    sim.tick();
    // These writes exceed `odradek.tail.bytes`, the cache for the newest records.
    for (let i = 0; i < 10; i++) write(1, 'b');
    expect(connection.replies).toEqual([]);
    sim.runUntil(() => connection.replies.length > 0);
    const { responses } = connection.takeReply('Fetch');
    expect(valuesOf(responses[0]!.partitions[0]!)).toEqual(['a'.repeat(900_000)]);
  });

  it.each<[FaultOptions, number[]]>([
    [{ connection: 'close' }, [0, 0]],
    [{ connection: 'close', when: 'after' }, [1, 1]],
    [{ connection: 'cut' }, [1, 1]],
  ])('closes the connection instead of responding: %j', (options, written) => {
    faults.add({ api: 'Produce', clientId: 'sim', times: 1, ...options });
    const receivedBytes = connection.receivedBytes;
    expect(() => produce()).toThrow('the connection was closed');
    expect(connection.receivedBytes > receivedBytes).toBe(options.connection === 'cut');
    expect(endOffsets()).toEqual(written);
  });

  it('a response that is never sent, because its client disconnected, leaves the fault for the next client', () => {
    const fault = faults.add({ api: 'Fetch', connection: 'close', when: 'after', times: 1 });
    const request = fetchRequest('orders', 0, 0, { maxWaitMs: DELAY_MS });
    connection.send('Fetch', FETCH_BY_NAME, request);
    sim.tick();
    connection.cut();
    sim.runFor(DELAY_MS);
    expect(fault.hits).toBe(0);
    expect(() => sim.requestOnce('Fetch', FETCH_BY_NAME, request)).toThrow(
      'the connection was closed',
    );
    expect(fault.hits).toBe(1);
    expect(sim.requestOnce('Fetch', FETCH_BY_NAME, request).errorCode).toBe(0);
  });

  it('a response is unchanged if the fault is removed before it is sent', () => {
    const fault = faults.add({ api: 'Fetch', connection: 'close', when: 'after' });
    const request = fetchRequest('orders', 0, 0, { maxWaitMs: DELAY_MS });
    connection.send('Fetch', FETCH_BY_NAME, request);
    sim.tick();
    fault.remove();
    sim.runFor(2 * DELAY_MS);
    expect(connection.takeReply('Fetch').errorCode).toBe(0);
    expect(fault.hits).toBe(0);
  });

  it('a response is never sent on a silenced connection, and shutdown does not wait for it', () => {
    faults.add({ api: 'ListGroups', connection: 'silent', times: 1 });
    const receivedBytes = connection.receivedBytes;
    connection.send('ListGroups', 4, LIST_GROUPS);
    connection.send('ListGroups', 4, LIST_GROUPS);
    sim.runFor(10_000);
    expect(connection.receivedBytes).toBe(receivedBytes);
    expect(connection.isClosed).toBe(false);
    expect(sim.requestOnce('ListGroups', 4, LIST_GROUPS).errorCode).toBe(0);
    expect(sim.broker.isDrained).toBe(true);
    connection.cut();
    sim.settle();
    expect(sim.broker.connections.size).toBe(0);
  });
});

describe('an invalid fault', () => {
  it.each<[object, string]>([
    [{ api: 'Produec', delayMs: 1 }, 'invalid api "Produec": did you mean Produce?'],
    [
      { api: 'Produce', error: 'NOT_LEADER_FOR_PARTITION' },
      'invalid error "NOT_LEADER_FOR_PARTITION": did you mean NOT_LEADER_OR_FOLLOWER?',
    ],
    [{ api: 'Produce', error: 'UNKNOWN' }, 'did you mean UNKNOWN_SERVER_ERROR?'],
    [{ api: 'Produce', error: 'RECORD_TOO_LARGE' }, 'did you mean MESSAGE_TOO_LARGE?'],
    [
      { api: 'JoinGroup', error: 'GROUP_LOAD_IN_PROGRESS' },
      'did you mean COORDINATOR_LOAD_IN_PROGRESS?',
    ],
    [{ api: 'JoinGroup', error: 'NOT_COORDINATOR_FOR_GROUP' }, 'did you mean NOT_COORDINATOR?'],
    [{ api: 'Produce', error: 'NOT_LEADER_OR_FOLOWER' }, 'did you mean NOT_LEADER_OR_FOLLOWER?'],
    [
      { api: 'Produce', topics: 'x', delayMs: 1 },
      'a fault has no field topics: did you mean topic?',
    ],
    [
      { api: 'Heartbeat', topic: 'x', delayMs: 1 },
      'Heartbeat requests cannot be selected by topic (valid selectors: group)',
    ],
    [
      { api: 'Produce', level: 'group', error: 'NOT_COORDINATOR' },
      'responses of Produce have no error field at group level: valid levels are partition',
    ],
    [{ api: 'Produce', version: 99, delayMs: 1 }, 'Produce supports versions 3 to 13'],
    [{ error: 'NOT_COORDINATOR' }, 'NOT_COORDINATOR requires api'],
    [{ api: 'Produce' }, 'a fault requires one of'],
    [{ disk: 'full' }, 'disk faults require a single in-memory broker'],
    [{ disk: 'slow' }, 'delayMs is required for a slow disk'],
    [{ disk: 'full', topic: 'orders' }, 'a disk fault does not support topic'],
    [{ api: 'Produce', delayMs: '1' }, 'delayMs must be a number, not "1"'],
    [{ delayMs: 1, times: 0 }, 'times must be at least 1'],
    [{ delayMs: 1, probability: 0 }, 'probability must be above 0 and at most 1'],
    [{ disk: 'full', probability: 1.5 }, 'probability must be above 0 and at most 1'],
    [{ broker: 7, delayMs: 1 }, 'there is no broker 7: valid ids are 1'],
  ])('rejects an invalid fault: %j', (options, message) => {
    expect(() => faults.add(options as FaultOptions)).toThrow(message);
    expect(faults.list()).toEqual([]);
  });

  it('rejects more than 1,000 active faults, until one is exhausted', () => {
    faults.add({ api: 'Produce', error: 'NOT_ENOUGH_REPLICAS', times: 1 });
    for (let i = 1; i < 1000; i++) faults.add({ clientId: 'nobody', delayMs: 1 });
    const add = (): unknown => faults.add({ clientId: 'nobody', delayMs: 1 });
    expect(add).toThrow('the limit of 1000 active faults has been reached: remove some first');
    produce();
    add();
    expect(add).toThrow('the limit of 1000 active faults');
  });
});

describe('waiting for a hit', () => {
  it('hit() resolves when the fault is hit, or reports what clients have sent instead', async () => {
    const fault = faults.add({ api: 'Produce', error: 'NOT_ENOUGH_REPLICAS' });
    sim.request(connection, 'ListGroups', 4, LIST_GROUPS);
    await expect(fault.hit({ timeoutMs: 1 })).rejects.toThrow(
      'it had 0, and clients have sent 1 CreateTopics, 1 ListGroups',
    );
    produce();
    await fault.hit();
    fault.remove();
    await expect(fault.hit({ count: 2, timeoutMs: 1 })).rejects.toThrow(
      'it had 1 when it was removed',
    );
  });

  it('hit() rejects a count above what `times` allows', async () => {
    const fault = faults.add({ api: 'Produce', error: 'NOT_ENOUGH_REPLICAS', times: 2 });
    await expect(fault.hit({ count: 3 })).rejects.toThrow(
      'cannot wait for 3 hits: the fault has times: 2',
    );
  });
});

it('reports an existing topic as missing in one Metadata response', () => {
  const errorOf = (name: string): number =>
    sim.request(connection, 'Metadata', 12, { topics: [{ name }], allowAutoTopicCreation: true })
      .topics[0]!.errorCode;
  createSimTopic(sim, connection, 'later');
  faults.add({ api: 'Metadata', topic: 'later', error: 'UNKNOWN_TOPIC_OR_PARTITION', times: 1 });
  expect([errorOf('later'), errorOf('later')]).toEqual([
    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
    ErrorCode.NONE,
  ]);
});
