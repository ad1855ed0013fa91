/** The members M0 and M1 of a classic group. */
import { LONG_TIMEOUT_MS, OLDER_KAFKA } from '../setups.ts';
import { groupOf, instanceId, isStatic, memberEpoch, memberId } from './members.ts';
import type { Operation, Script } from './script.ts';

/** From this version on, a new member gets its id with MEMBER_ID_REQUIRED. */
const FIRST_VERSION_WITH_ID = 4;
const FIRST_STATIC_VERSION = 5;

function member(s: Script): string {
  return s.pick('M0', 'M0', 'M1');
}

function joinVersion(s: Script, m: string): number {
  return s.version('JoinGroup', isStatic(s, m) ? FIRST_STATIC_VERSION : 0);
}

/** The assignors of Kafka's clients, the protocols of Connect and other frameworks, and some that applications have written. */
const PROTOCOLS =
  `range roundrobin sticky cooperative-sticky RoundRobinAssigner rack-affinity stream default compatible sessioned
  lag-aware custom failover v1 v2`.split(/\s+/);

/** During a rolling change of the assignor, the members list the same ones in different orders. */
function assignors(s: Script, m: string): readonly string[] {
  const known = s.habit('assignors', () =>
    s.chance(0.3)
      ? ['range', s.pick('roundrobin', 'cooperative-sticky')]
      : [...new Set(s.some(() => s.pick(...PROTOCOLS), [1, 2, 2, 3]))],
  );
  const [first = 'range'] = known;
  // With Kafka 3.9, a tie can end the sequence.
  const tieRate = s.setup.release === OLDER_KAFKA ? 0.05 : 0.5;
  const usual = s.habit(`${m} assignors`, () => (s.chance(tieRate) ? known.toReversed() : known));
  return s.mostly(
    usual.length > 0 ? usual : [first],
    ['roundrobin'],
    [first],
    usual.toReversed(),
    [],
  );
}

function protocolType(s: Script): string {
  return s.habit('protocol type', () => (s.chance(0.08) ? 'connect' : 'consumer'));
}

function join(s: Script, m: string, id = memberId(s, m), v = joinVersion(s, m)): void {
  if (s.chance(0.15)) s.dropHabit(`${m} subscription`);
  const subscription = s.habit(`${m} subscription`, () => ({
    v: s.pick(0, 1, 2, 3),
    topics: s.some(() => s.existingTopic(), [1, 1, 2]),
    // A cooperative member keeps its partitions while it joins.
    owned: s.sometimes([], [{ topic: '~a', partitions: s.pick([0], [1], [0, 1]) }]),
    rackId: s.sometimes(null, 'r1'),
  }));
  const request = {
    groupId: groupOf(s, m),
    sessionTimeoutMs: s.mostly(LONG_TIMEOUT_MS, 1000, 3_600_000, 500_000),
    rebalanceTimeoutMs: LONG_TIMEOUT_MS,
    memberId: id,
    groupInstanceId: instanceId(s, m),
    protocolType: s.mostly(protocolType(s), 'consumer', 'connect', ''),
    reason: s.sometimes(null, 'because'),
    protocols: assignors(s, m).map((name) => ({
      name,
      metadata: s.mostly({ subscription }, '', 'text'),
    })),
  };
  s.add('JoinGroup', request, { actor: m, v });
}

/** Kafka's count of the protocol stays wrong for as long as the member does, so it has a group of its own. */
function joinWithRepeatedProtocol(s: Script): void {
  const request = {
    groupId: `~repeated${s.steps.length}`,
    sessionTimeoutMs: LONG_TIMEOUT_MS,
    protocolType: 'consumer',
    protocols: ['range', 'sticky', 'range'].map((name) => ({ name, metadata: '' })),
  };
  s.add('JoinGroup', request, { v: s.version('JoinGroup', 0, FIRST_VERSION_WITH_ID - 1) });
}

export function joinAsNewMember(s: Script, m: string): void {
  const v = joinVersion(s, m);
  join(s, m, '', v);
  if (v >= FIRST_VERSION_WITH_ID && !isStatic(s, m)) join(s, m, `$${m}.id`, v);
}

function identity(s: Script, m: string) {
  return {
    groupId: groupOf(s, m),
    generationId: memberEpoch(s, m),
    memberId: memberId(s, m),
    groupInstanceId: instanceId(s, m),
  };
}

export function sync(s: Script, m: string): void {
  const userData = s.habit('user data', () => (s.chance(0.08) ? 'custom' : undefined));
  const assignments = s.mostly(['M0', 'M1'], [], ['M0']).map((other) => ({
    memberId: `$${other}.id`,
    assignment: s.mostly(
      { assignment: [{ topic: '~a', partitions: [Number(other[1])] }], userData },
      '',
      'text',
    ),
  }));
  const request = {
    ...identity(s, m),
    protocolType: s.mostly(protocolType(s), null, 'connect'),
    protocolName: s.mostly(`$${m}.protocol`, null, 'roundrobin'),
    assignments,
  };
  s.add('SyncGroup', request, { actor: m });
}

function leave(s: Script): void {
  const m = member(s);
  const leaver = () => {
    const other = s.profile === 'classic' ? member(s) : s.pick('M0', 'M1', 'C0', 'C1');
    return { memberId: s.sometimes(memberId(s, other), ''), groupInstanceId: instanceId(s, other) };
  };
  s.add('LeaveGroup', {
    groupId: groupOf(s, m),
    memberId: memberId(s, m),
    members: s.some(leaver, [1, 1, 2]),
  });
}

export const CLASSIC_OPERATIONS: Record<string, Operation> = {
  NewClassicMember: (s) => joinAsNewMember(s, member(s)),
  JoinGroup: (s) => (s.chance(0.01) ? joinWithRepeatedProtocol(s) : join(s, member(s))),
  SyncGroup: (s) => sync(s, member(s)),
  Rebalance: (s) => {
    const order = s.pick(['M0', 'M1'], ['M1', 'M0']);
    for (const m of order) join(s, m);
    for (const m of order) sync(s, m);
  },
  ScaleOut: (s) => {
    joinAsNewMember(s, 'M1');
    join(s, 'M0');
    for (const m of s.pick(['M0', 'M1'], ['M1', 'M0'])) sync(s, m);
  },
  Heartbeat: (s) => {
    const actor = member(s);
    s.add('Heartbeat', identity(s, actor), { actor });
  },
  LeaveGroup: leave,
};
