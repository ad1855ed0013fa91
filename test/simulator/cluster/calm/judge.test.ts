/** The calm mode's judges must convict a defence that fires without a reason, and acquit one that has a reason. */
import { describe, expect, it } from 'vitest';
import { RecordBatchBuilder } from '../../../../src/protocol/records/record-batch-builder.ts';
import { checkFinding, checkLogLine } from '../judge/alarms.ts';
import { Disks, type Stored } from '../judge/disks.ts';
import { Judge } from '../judge/judge.ts';
import { Deletions } from '../judge/needless-copies.ts';
import { PROPAGATION_MS, RECENT_CHANGE_MS, Refusals } from '../judge/refusals.ts';
import { SetAside } from '../judge/set-aside.ts';

/**
 * Returns a segment. `v` is a value, `V` one of the next leader epoch, `+` a marker, and `_` a gap. The tombstone `t`
 * has reached its delete horizon, `y` has not, and `u` has none.
 */
function segment(text: string): Buffer {
  const batches = [...text].flatMap((kind, baseOffset) => {
    if (kind === '_') return [];
    const marker = { isControlBatch: true, isTransactional: true, producerId: 1, producerEpoch: 0 };
    const partitionLeaderEpoch = kind === 'V' ? 1 : 0;
    const builder = new RecordBatchBuilder({
      baseOffset,
      partitionLeaderEpoch,
      ...('ty'.includes(kind) ? { deleteHorizonMs: kind === 't' ? 100 : 101 } : {}),
      ...(kind === '+' ? marker : {}),
    });
    builder.append(0, Buffer.of(0, 0, 0, 1), 'tuy'.includes(kind) ? null : Buffer.from(kind), []);
    return builder.build();
  });
  return Buffer.concat(batches);
}

/** Takes the log of each node. */
function stored(...logs: string[]): Stored {
  const filesOf = (log: string) =>
    new Map([
      ['/data/t-0/0.log', segment(log)],
      ['/data/t-0/partition.metadata', Buffer.of()],
    ]);
  return new Disks(new Map(logs.map((log, i) => [i + 1, filesOf(log)])), new Map()).of('t-0');
}

describe('the judge of copies', () => {
  const copy = (earlier: string, leader: string, follower: string) => () => {
    const deletions = new Deletions('t-0', () => 100);
    deletions.onInspected(stored(earlier));
    deletions.onCopy(stored(leader, follower), 2, 1);
  };

  it.each([
    ['has removed only values', 'vvvv', '___v', 'v'],
    ['still has the tombstone and the marker', 'vvt+v', '__t+v', 'v'],
    ['has removed a tombstone that the follower has', 'vtvv', '___v', 'vt'],
    ['has removed only superseded or aborted tombstones', 'vuyv', '___v', 'v'],
    ['has truncated the marker', 'v+', '_V_V', 'v'],
  ])('convicts a copy from a leader that %s', (_, earlier, leader, follower) => {
    expect(copy(earlier, leader, follower)).toThrow('node 2 copies the log needlessly');
  });

  it.each([
    ['tombstone', 'vtv'],
    ['marker', 'v+v'],
  ])('acquits the copy of a follower that has missed a %s', (_, earlier) => {
    expect(copy(earlier, '__v', 'v')).not.toThrow();
  });
});

describe('the judge of refusals', () => {
  const NEEDLESS = 'refuses a request needlessly';
  const IN_ORDER = 'Any earlier batch of this producer must be retried first';
  const NOT_LEADER = 'NOT_LEADER_OR_FOLLOWER';

  /** Returns a partition that has had these leaders. Node 1 sends the responses. */
  function ledBy(...leaderIds: number[]) {
    const clock = { nowMs: 0 };
    const refusals = new Refusals('t-0', () => clock.nowMs);
    for (const [leaderEpoch, leaderId] of leaderIds.entries())
      refusals.onCommitted({ leaderId, leaderEpoch, isUnderMinIsr: false });
    const respond = (error: string, sequence = 0, message: string | null = null, producer = 'p') =>
      refusals.onResponse({ nodeId: 1, error, message, batch: { producer, sequence } });
    const hold = (sequence: number, producer?: string) =>
      respond(NOT_LEADER, sequence, IN_ORDER, producer);
    return { clock, refusals, respond, hold };
  }

  it('convicts a hold after a restart of the same leader, or a new epoch of it', () => {
    expect(() => ledBy(1, -1, 1).hold(5)).toThrow(NEEDLESS);
    expect(() => ledBy(1, 1).hold(5)).toThrow(NEEDLESS);
  });

  it('acquits a hold only while the change of the leading broker is recent', () => {
    const { clock, hold } = ledBy(2, -1, 1);
    expect(hold(5)).toBe('a change of leader');
    clock.nowMs = RECENT_CHANGE_MS + PROPAGATION_MS + 1;
    expect(() => hold(5, 'another')).toThrow(NEEDLESS);
  });

  it('convicts a repeated hold, and any other refusal, even after a change of leader', () => {
    const { clock, refusals, respond, hold } = ledBy(2, 1);
    clock.nowMs = PROPAGATION_MS + 1;
    hold(5);
    expect(() => hold(5)).toThrow(NEEDLESS);
    expect(() => respond('KAFKA_STORAGE_ERROR', 6)).toThrow(NEEDLESS);
    expect(() => respond(NOT_LEADER, 7, 'The leader cannot detect duplicates')).toThrow(NEEDLESS);
    expect(() => refusals.onResponse({ nodeId: 1, error: NOT_LEADER, message: null })).toThrow(
      NEEDLESS,
    );
  });

  it('acquits one hold of a batch after the startup of a leader, if the partition has other replicas', () => {
    const { refusals, respond } = ledBy(1);
    const doubt = () => respond(NOT_LEADER, 5, IN_ORDER);
    refusals.onRestarted(1);
    expect(doubt).toThrow(NEEDLESS);
    refusals.onCommitted({ leaderId: -1, leaderEpoch: 1, isUnderMinIsr: true, isReplicated: true });
    refusals.onCommitted({ leaderId: 1, leaderEpoch: 2, isUnderMinIsr: false, isReplicated: true });
    refusals.onRestarted(2);
    expect(doubt).toThrow(NEEDLESS);
    refusals.onRestarted(1);
    expect(doubt()).toBe("its leader's startup");
    expect(doubt).toThrow(NEEDLESS);
  });

  it('acquits a hold behind a refused batch of the same producer, until that batch is accepted', () => {
    const { respond, hold } = ledBy(1);
    respond('MESSAGE_TOO_LARGE', 3);
    expect(hold(5)).toBe('a refused batch');
    expect(() => hold(5, 'another')).toThrow(NEEDLESS);
    respond('NONE', 3);
    expect(() => hold(5)).toThrow(NEEDLESS);
  });

  it('acquits the check of an open transaction only on a deposed leader', () => {
    const message = "The producer's open transaction is being checked with its coordinator";
    expect(ledBy(1, 2).respond('NOT_ENOUGH_REPLICAS', 0, message)).toBeNull();
    expect(() => ledBy(2, 1).respond('NOT_ENOUGH_REPLICAS', 0, message)).toThrow(NEEDLESS);
  });

  it("convicts a refusal without a message, unless it has one of Apache Kafka's reasons", () => {
    const { clock, refusals, respond } = ledBy(1);
    expect(respond(NOT_LEADER)).toBeNull();
    expect(() => respond('KAFKA_STORAGE_ERROR')).toThrow(NEEDLESS);
    clock.nowMs += PROPAGATION_MS + 1;
    expect(() => respond(NOT_LEADER)).toThrow(NEEDLESS);
    expect(refusals.onResponse({ nodeId: 2, error: NOT_LEADER, message: null })).toBeNull();
    const stale = { nodeId: 1, error: NOT_LEADER, message: null, hasOldMetadata: true };
    expect(refusals.onResponse(stale)).toBeNull();
    refusals.onCommitted({ leaderId: 1, leaderEpoch: 0, isUnderMinIsr: true });
    clock.nowMs += PROPAGATION_MS + 1;
    expect(respond('NOT_ENOUGH_REPLICAS')).toBeNull();
  });
});

describe('the judge of data that is set aside', () => {
  const [TAIL, STRAY] = ['1.t-0.id.7.unconfirmed.log', 't-0.abc-stray'];

  function ledBy(...leaderIds: number[]) {
    const judge = new SetAside();
    for (const [leaderEpoch, leaderId] of leaderIds.entries())
      judge.onCommitted(
        new Map([['id 0', { leaderId, leaderEpoch, replicas: [1, 2, 3] }]]),
        leaderEpoch,
      );
    const read = (path: string) =>
      path.endsWith('.log') ? segment('_vv') : Buffer.from('topic_id: id');
    return {
      judge,
      check: (nodeId: number, entry: string) => () => judge.check(nodeId, entry, read),
    };
  }

  it('convicts committed records, and a truncation without a change of leader', () => {
    expect(ledBy(1, 2).check(3, '1.t-0.id.7.committed.log')).toThrow('needlessly');
    expect(ledBy(1).check(3, TAIL)).toThrow('needlessly');
  });

  it('convicts a former leader that knows that no client was told of the records', () => {
    const { judge, check } = ledBy(1, 2);
    judge.onAppendedWithAcksOne(1, 'id 0', 0);
    expect(check(1, TAIL)).toThrow('needlessly');
  });

  it('acquits a node that has acknowledged the records, or cannot know who has', () => {
    const [early, restarted] = [ledBy(1, 2), ledBy(1, 2)];
    early.judge.onAppendedWithAcksOne(1, 'id 0', 2);
    restarted.judge.onStopped(1, 1);
    for (const { check } of [early, restarted, ledBy(1, 2, 3)])
      expect(check(1, TAIL)).not.toThrow();
    expect(ledBy(1, 2).check(3, TAIL)).not.toThrow();
  });

  it('acquits a stray directory only if its replica was removed while the node was away', () => {
    const { judge, check } = ledBy(1);
    for (const nodeId of [1, 2]) judge.onStopped(nodeId, 4);
    expect(check(1, STRAY)).toThrow('needlessly');
    judge.onCommitted(new Map(), 5);
    judge.onStopped(3, 5);
    expect(check(2, STRAY)).not.toThrow();
    expect(check(3, STRAY)).toThrow('needlessly');
  });
});

describe('the judge of alarms', () => {
  it.each([
    ['error', 'Broker 1 has damaged records of t-0'],
    [
      'warn',
      'Loading /data/t-0: the indexes of segment 0 are missing or corrupt; rebuilding them.',
    ],
    ['warn', 'a warning that is new'],
  ])('convicts the %s line "%s"', (level, text) => {
    expect(() => checkLogLine(1, level, text)).toThrow('false alarm');
  });

  it('acquits only the finding that another voter is away, whatever its sentence', () => {
    const check = (cause: string, other: object) => () =>
      checkFinding(1, 'warn', { cause, sentence: 'heartbeat to the controller failed', ...other });
    expect(check('voterMissing', { nodeId: 2 })).not.toThrow();
    expect(check('voterMissing', {})).toThrow('false alarm');
    expect(check('notVoter', { nodeId: 2 })).toThrow('false alarm');
    expect(check('recordsMissing', {})).toThrow('false alarm');
  });

  it('acquits a warning that another node is away', () => {
    expect(() => checkLogLine(1, 'warn', 'heartbeat to the controller failed')).not.toThrow();
  });
});

it('the judge lets an offset and the epochs of its group expire only after offsets.retention.minutes', () => {
  let nowMs = 0;
  const { groups } = new Judge({ nowMs: () => nowMs, note: () => {} }, [], 1);
  groups.expiry = { retentionMs: 100, sessionTimeoutMs: 10 };
  groups.onAssigned('g', 1, 0, 'a');
  groups.onCommitResponse('g t 0', groups.beginCommit('g t 0', 1), true);
  const read = () =>
    groups.onOffsetRead('g t 0', { offset: -1, nodeId: 1, startedAtMs: nowMs, freshUpToMs: nowMs });
  const assign = () => groups.onAssigned('g', 1, 0, 'b');
  nowMs = 99;
  expect(read).toThrow('returned -1');
  expect(assign).toThrow('a and b got 0');
  nowMs = 100;
  expect(read).not.toThrow();
  expect(assign).toThrow('a and b got 0');
  nowMs = 110;
  expect(assign).not.toThrow();
});

it("the judge counts a member's session from its request, because a slow disk delays the response", () => {
  let nowMs = 5;
  const { groups } = new Judge({ nowMs: () => nowMs, note: () => {} }, [], 1);
  groups.expiry = { retentionMs: 100, sessionTimeoutMs: 10 };
  groups.onAssigned('g', 1, 0, 'a', 0);
  nowMs = 9;
  expect(() => groups.onAssigned('g', 1, 0, 'b', 0)).toThrow('a and b got 0');
  nowMs = 10;
  expect(() => groups.onAssigned('g', 1, 0, 'b', 10)).not.toThrow();
});
