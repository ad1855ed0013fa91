/** The effects of a share group's configs, and the requests that a share session refuses. */
import { describe, expect, it } from 'vitest';
import { errorOf } from '../../../../src/broker/coordinators/share-partitions/share-partition-entry.ts';
import { verifySegmentSync } from '../../../../src/broker/log/soundness/verify-segment.ts';
import { AcknowledgeType } from '../../../../src/protocol/acknowledge-type.ts';
import { ConfigResourceType } from '../../../../src/protocol/config/resource-type.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { flipBits } from '../../../simulator/file-damage.ts';
import { batchOf, produce } from '../../../simulator/topics.ts';
import {
  endTransaction,
  initProducer,
  produceInTransaction,
  TRANSACTION_PROPERTIES,
} from '../../../simulator/transactions.ts';
import { Bench, GROUP, Member } from './share-bench.ts';

const { ACCEPT, RENEW } = AcknowledgeType;

function configure({ sim }: Bench, name: string, value: string): void {
  const configs = [{ name, value, configOperation: 0 }];
  const resources = [{ resourceType: ConfigResourceType.GROUP, resourceName: GROUP, configs }];
  const { responses } = sim.requestOnce('IncrementalAlterConfigs', 1, { resources });
  expect(responses[0]!.errorCode).toBe(ErrorCode.NONE);
}

/** Returns the offsets that the member acquires, as a client counts them. */
function offsetsOf(member: Member): number[] {
  const { responses } = member.fetch([], { maxRecords: 100 });
  return (responses[0]?.partitions[0]?.acquiredRecords ?? []).flatMap(
    ({ firstOffset, lastOffset }) =>
      Array.from({ length: lastOffset - firstOffset + 1 }, (_, i) => firstOffset + i),
  );
}

it.each([
  ['read_committed', [1, 2, 6], [8, 9]],
  [' read_committed ', [1, 2, 6], [8, 9]],
  ['read_uncommitted', [0, 1, 2, 3, 6, 8, 9], []],
])('share.isolation.level=%s delivers %j, and %j after the last commit', (level, first, second) => {
  const bench = new Bench(TRANSACTION_PROPERTIES);
  const { sim } = bench;
  configure(bench, 'share.isolation.level', level);
  const connection = sim.connect();
  const [a, b] = [initProducer(sim, connection, 'a'), initProducer(sim, connection, 'b')];
  const write = (producer: typeof a, baseSequence = 0): void => {
    const more = { baseSequence };
    expect(produceInTransaction(sim, connection, producer, 't', 0, ['v'], more)).toBe(0);
  };
  const end = (producer: typeof a, committed: boolean): void => {
    expect(endTransaction(sim, connection, producer, committed)).toBe(0);
    sim.runFor(50);
  };
  write(a);
  write(b);
  bench.produce('plain');
  write(a, 1);
  end(a, false);
  end(b, true);
  write(a);
  end(a, true);
  write(b);
  bench.produce('behind an open transaction');
  const member = new Member(bench, 'm');
  const markers = [4, 5, 7, 10];
  const records = (): number[] => offsetsOf(member).filter((it) => !markers.includes(it));
  expect(records()).toEqual(first);
  end(b, true);
  expect(records()).toEqual(second);
});

it('a read_committed group gets the cached records before a damaged batch', () => {
  const bench = new Bench(TRANSACTION_PROPERTIES);
  const { sim } = bench;
  configure(bench, 'share.isolation.level', 'read_committed');
  bench.produce('sound');
  const log = sim.broker.partitions.find('t', 0)!.log!;
  const { active } = log.segments;
  const soundBytes = active.sizeBytes;
  const connection = sim.connect();
  const producer = initProducer(sim, connection, 'a');
  expect(produceInTransaction(sim, connection, producer, 't', 0, ['v'])).toBe(0);
  expect(endTransaction(sim, connection, producer, false)).toBe(0);
  sim.runUntil(() => log.lastStableOffset === 3, 'the marker');
  flipBits(sim.disk, active.file.path, soundBytes + 65, 1);
  verifySegmentSync(log, active);
  expect(offsetsOf(new Member(bench, 'm'))).toEqual([0]);
});

describe('a group without a start offset', () => {
  /** Offsets 0, 1 and 2 are three, two and one hours old. */
  function withOldRecords(reset: string): Bench {
    const bench = new Bench({}, -1);
    const { sim } = bench;
    configure(bench, 'share.auto.offset.reset', reset);
    for (const hours of [3, 2, 1])
      produce(sim, sim.connect(), 't', 0, batchOf(['v'], {}, sim.clock.wallMs - hours * 3_600_000));
    return bench;
  }

  it.each([
    ['earliest', [0, 1, 2]],
    [' earliest ', [0, 1, 2]],
    ['latest', []],
    ['by_duration:PT150M', [1, 2]],
    ['by_duration:PT1M', []],
  ])('starts according to share.auto.offset.reset=%s', (reset, offsets) => {
    const bench = withOldRecords(reset);
    const member = new Member(bench, 'm');
    expect(offsetsOf(member)).toEqual(offsets);
    bench.produce('new');
    expect(offsetsOf(member)).toEqual([3]);
  });

  it('starts at the beginning of the log if its stored start offset is below -1', () => {
    const bench = new Bench({}, -2);
    bench.produce('a', 'b');
    expect(offsetsOf(new Member(bench, 'm'))).toEqual([0, 1]);
  });

  it('gets an error, and skips nothing, while the search by time meets a corrupt batch', () => {
    const bench = withOldRecords('by_duration:PT150M');
    const { disk, broker } = bench.sim;
    broker.partitions.find('t', 0)!.log!.tail.clear();
    const file = disk.open('/data/t-0/00000000000000000000.log', false);
    const lengthAt = batchOf(['v']).length + 8;
    const intact = Buffer.alloc(4);
    disk.readSync(file, lengthAt, intact);
    disk.writeSync(file, lengthAt, Buffer.alloc(4));
    const member = new Member(bench, 'm');
    expect(member.fetch().responses[0]!.partitions).toMatchObject([
      { errorCode: ErrorCode.CORRUPT_MESSAGE, acquiredRecords: [] },
    ]);
    disk.writeSync(file, lengthAt, intact);
    expect(offsetsOf(member)).toEqual([1, 2]);
  });
});

describe('a member that holds records', () => {
  const NO_RECORDS = { isRenewAck: true, maxBytes: 0, minBytes: 0, maxRecords: 0, maxWaitMs: 0 };

  function holding(): { bench: Bench; member: Member } {
    const bench = new Bench();
    bench.produce('1', '2');
    const member = new Member(bench, 'm');
    expect(member.take()).toBe('0-1 x1');
    return { bench, member };
  }

  it('renews their locks only in a ShareFetch that asks for no records', () => {
    const { bench, member } = holding();
    for (const field of ['maxBytes', 'minBytes', 'maxRecords', 'maxWaitMs']) {
      const { errorCode } = member.fetch([[0, 1, RENEW]], { ...NO_RECORDS, [field]: 1 });
      expect(errorCode).toBe(ErrorCode.INVALID_REQUEST);
      member.epoch--;
    }
    expect(member.take([[0, 1, RENEW]], NO_RECORDS)).toBe('');
    configure(bench, 'share.renew.acknowledge.enable', 'false');
    expect(member.take([[0, 1, RENEW]], NO_RECORDS)).toBe(
      `error ${ErrorCode.INVALID_RECORD_STATE}`,
    );
  });

  it('releases the rest when its last ShareAcknowledge closes the session', () => {
    const { bench, member } = holding();
    member.epoch = -1;
    expect(member.acknowledge([0, 0, ACCEPT])).toBe(ErrorCode.NONE);
    expect(new Member(bench, 'other').take()).toBe('1-1 x2');
    member.epoch = 2;
    expect(member.acknowledge([1, 1, ACCEPT])).toBe(ErrorCode.SHARE_SESSION_NOT_FOUND);
  });

  it('keeps them when the session of the same member id in another group ends', () => {
    const { bench, member } = holding();
    const namesake = new Member(bench, 'm');
    namesake.fetch([], { groupId: 'other', maxWaitMs: 0 });
    namesake.connection.cut();
    bench.sim.settle();
    expect(member.acknowledge([0, 1, ACCEPT])).toBe(ErrorCode.NONE);
  });

  it('gets no more records of a partition that it has removed from its session', () => {
    const { bench, member } = holding();
    bench.produce('3');
    const forgottenTopicsData = [{ topicId: bench.topicId, partitions: [0] }];
    expect(member.take([], { forgottenTopicsData })).toBe('nothing');
    expect(new Member(bench, 'other').take()).toBe('2-2 x1');
  });

  it('cannot acknowledge them in the request that opens a session', () => {
    const { member } = holding();
    member.epoch = 0;
    expect(member.fetch([[0, 1, ACCEPT]]).errorCode).toBe(ErrorCode.INVALID_REQUEST);
  });
});

it.each([
  ['NOT_COORDINATOR', 'COORDINATOR_NOT_AVAILABLE'],
  ['COORDINATOR_LOAD_IN_PROGRESS', 'COORDINATOR_NOT_AVAILABLE'],
  ['COORDINATOR_NOT_AVAILABLE', 'COORDINATOR_NOT_AVAILABLE'],
  ['GROUP_ID_NOT_FOUND', 'GROUP_ID_NOT_FOUND'],
  ['UNKNOWN_TOPIC_OR_PARTITION', 'UNKNOWN_TOPIC_OR_PARTITION'],
  ['FENCED_LEADER_EPOCH', 'NOT_LEADER_OR_FOLLOWER'],
  ['FENCED_STATE_EPOCH', 'NOT_LEADER_OR_FOLLOWER'],
  ['INVALID_REQUEST', 'UNKNOWN_SERVER_ERROR'],
] as const)("the share coordinator's %s reaches a member as %s", (error, expected) => {
  expect(errorOf(ErrorCode[error])).toBe(ErrorCode[expected]);
});
