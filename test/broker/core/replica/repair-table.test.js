/** Enumerates every combination of the repair table's facts. The promises are stated apart from the table's rows. */
import { describe, expect, it } from 'vitest';
import { matches } from '../../../../src/base/collections/decision-table.ts';
import { FAULTS, hasFault } from '../../../../src/broker/core/replica/faults.ts';
import { PEER_FACTS, peerFactOf } from '../../../../src/broker/core/replica/peer-answer.ts';
import { actionFor, REPAIR_TABLE } from '../../../../src/broker/core/replica/repair-table.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';

const FACTS = {
  fault: FAULTS,
  role: ['leader', 'follower'],
  storage: ['local', 'tiered'],
  compaction: ['policy', 'former', 'gaps', 'never'],
  peer: PEER_FACTS,
};
const ALL = Object.entries(FACTS).reduce(
  (cases, [fact, values]) =>
    cases.flatMap((it) => values.map((value) => ({ ...it, [fact]: value }))),
  [{}],
);
const rowsOf = (facts) => REPAIR_TABLE.filter((row) => matches(row, Object.values(facts)));

/** A sound log with offsets 10 to 99, of which those below 90 are committed. */
const SOUND = {
  logStartOffset: 10,
  logEndOffset: 100,
  highWatermark: 90,
  gapStartOffset: -1,
  damage: [],
  lacksProducerState: false,
  compaction: 'policy',
  cleanedEndOffset: 50,
  supersedingEndOffset: 50,
  missing: {
    formerEndOffset: 100,
    needsCopy: false,
    catchUp: { target: { endOffset: 100 } },
    tombstones: { endOffset: 0 },
  },
  producers: { firstUndecidedOffset: -1 },
  config: { remoteStorageEnable: false },
};
const missing = (changes) => ({ missing: { ...SOUND.missing, ...changes } });
const batches = (changes) => ({
  kind: 'batches',
  skipsOffsets: true,
  isHeld: false,
  compaction: null,
  ...changes,
});
const cut = (endOffset, changes) => ({
  kind: 'divergence',
  endOffset,
  lacksOwnEpoch: false,
  isSuccessor: false,
  ...changes,
});
const PENDING = { kind: 'pending' };

it('exactly one row of the repair table matches each combination', () => {
  const wrong = ALL.filter((facts) => rowsOf(facts).length !== 1);
  expect(wrong.slice(0, 3), `${wrong.length} of ${ALL.length} combinations`).toEqual([]);
});

const SKIPS = ['skippedKeys', 'skippedMarker'];
const SHORT = ['shortEnd', 'lostLog'];
const [UNPROVEN, FAILED] = [
  ['none', 'pending', 'unsure'],
  ['unsure', 'lacks'],
];

// biome-ignore format: one promise in each line.
const PROMISES = [
  ['a leader reports each loss that it keeps', { fault: ['gap', ...SHORT, 'needsCopy'], role: 'leader' }, 'report'],
  ['a follower keeps the records after a gap until its leader serves', { fault: 'gap', role: 'follower', peer: [...UNPROVEN, 'lacks'] }, 'wait'],
  ['it then sets them aside', { fault: 'gap', role: 'follower', peer: 'has' }, 'setAside'],
  ['an only replica reports a loss before its election', { fault: [...SHORT, 'lostStart'], storage: 'local', peer: 'none' }, 'report'],
  ['it waits if the tier may continue its log', { fault: SHORT, role: 'follower', storage: 'tiered', peer: 'none' }, 'wait'],
  ['a follower copies a lost end without a finding', { fault: SHORT, role: 'follower', peer: ['pending', 'has', ...FAILED] }, 'proceed'],
  ['records that have not returned are reported', { fault: 'unreturned', peer: [...UNPROVEN, 'lacks'] }, 'report'],
  ['a tiered log never gives up its start', { fault: 'lostStart', storage: 'tiered' }, 'useTier'],
  ['a follower never gives up its start', { fault: 'lostStart', role: 'follower', storage: 'local', peer: ['pending', 'has', ...FAILED] }, 'fetch'],
  ['a leader asks until every replica has answered', { fault: 'lostStart', role: 'leader', storage: 'local', peer: ['pending', 'unsure'] }, 'ask'],
  ['it gives up what no replica has', { fault: 'lostStart', role: 'leader', storage: 'local', peer: 'lacks' }, 'report'],
  ['what a replica has is fetched', { fault: 'lostStart', storage: 'local', peer: 'has' }, 'fetch'],
  ['damage is fetched before readers get a lasting error', { fault: 'damage', peer: ['pending', 'has'] }, 'fetch'],
  ['damage without a copy is reported', { fault: 'damage', peer: ['none', ...FAILED] }, 'report'],
  ['a leader yields once the repair has failed', { fault: 'stuckFollower', peer: FAILED }, 'yield'],
  ['it does not yield earlier', { fault: 'stuckFollower', peer: ['none', 'pending', 'has'] }, 'wait'],
  ['producers wait while a replica may supply their batches', { fault: 'producerState', peer: ['pending', 'unsure', 'has'] }, 'hold'],
  ['they do not wait in vain', { fault: 'producerState', peer: ['none', 'lacks'] }, 'proceed'],
  ['a catch-up continues if the leader has its records', { fault: 'catchUp', role: 'follower', peer: 'has' }, 'proceed'],
  ['a proof or a returned record needs no report', { fault: [...SKIPS, 'unreturned'], peer: 'has' }, 'proceed'],
  ['the tier covers skipped offsets', { fault: SKIPS, storage: 'tiered' }, 'proceed'],
  ['a tiered log is never copied afresh', { fault: 'needsCopy', role: 'follower', storage: 'tiered' }, 'proceed'],
  ['no marker is skipped without a proof', { fault: 'skippedMarker', storage: 'local', peer: [...UNPROVEN, 'lacks'] }, 'copy'],
  ['a compacted log skips no tombstone without a proof', { fault: 'skippedKeys', storage: 'local', compaction: ['policy', 'former'], peer: UNPROVEN }, 'copy'],
  ['a stated compaction counts whatever the policy is', { fault: 'skippedKeys', storage: 'local', peer: 'lacks' }, 'copy'],
  ['a gap alone causes no copy', { fault: 'skippedKeys', compaction: ['gaps', 'never'], peer: UNPROVEN }, 'proceed'],
  ['a new leader is asked for the superseding records', { fault: 'catchUp', role: 'follower', peer: UNPROVEN }, 'ask'],
  ['a catch-up fails if the leader lacks them', { fault: 'catchUp', peer: 'lacks' }, 'mark'],
  ['a leader cannot catch up', { fault: 'catchUp', role: 'leader' }, 'mark'],
  ['truncated committed records are reported', { fault: 'divergence', peer: 'lacks' }, 'report'],
  ['records that may have been acknowledged are kept', { fault: 'divergence', peer: UNPROVEN }, 'setAside'],
  ['a handover keeps no others', { fault: 'divergence', peer: 'has' }, 'truncate'],
  ['a cut of the cleaned part is remembered', { fault: 'cleanedCut' }, 'mark'],
  ['so is a cut of what a leader may have compacted', { fault: 'committedCut', compaction: 'policy' }, 'mark'],
  ['other cuts need no copy', { fault: 'committedCut', compaction: ['former', 'gaps', 'never'] }, 'proceed'],
  ['a marked follower copies the log', { fault: 'needsCopy', role: 'follower', storage: 'local' }, 'copy'],
];
const isIn = (where) => (facts) =>
  Object.entries(where).every(([fact, values]) => [values].flat().includes(facts[fact]));

it.each(PROMISES)('%s', (_promise, where, action) => {
  const actions = ALL.filter(isIn(where)).map((facts) => rowsOf(facts)[0].at(-1));
  expect([...new Set(actions)]).toEqual([action]);
});

it('a promise covers each combination, so that no cell can change unnoticed', () => {
  const open = ALL.filter((facts) => !PROMISES.some(([, where]) => isIn(where)(facts)));
  expect(open.slice(0, 3)).toEqual([]);
});

describe('the evidence', () => {
  const FOUND = ['unreturned', 'lostStart', 'stuckFollower', 'divergence'];
  const faultsOf = (changes, answer = PENDING) =>
    FAULTS.filter((it) => !FOUND.includes(it) && hasFault(it, { ...SOUND, ...changes }, answer));
  const open = { producers: { firstUndecidedOffset: 0 } };

  it.each([
    [{}, PENDING, []],
    [{ gapStartOffset: 0 }, PENDING, ['gap']],
    [missing({ formerEndOffset: 101 }), PENDING, ['shortEnd']],
    [{ logEndOffset: 0 }, PENDING, ['shortEnd', 'lostLog', 'catchUp']],
    [{ damage: [{}] }, PENDING, ['damage']],
    [{ lacksProducerState: true }, PENDING, ['producerState']],
    [missing({ catchUp: { target: { endOffset: 101 } } }), PENDING, ['catchUp']],
    [missing({ needsCopy: true }), PENDING, ['needsCopy']],
    [open, batches({ skipsOffsets: false }), []],
    [{}, batches(), ['skippedKeys']],
    [open, batches(), SKIPS],
    [{}, { kind: 'epochEnd', endOffset: 20 }, []],
    [{}, cut(90), []],
    [{}, cut(50), ['committedCut']],
    [{}, cut(49), ['cleanedCut', 'committedCut']],
    [{}, cut(0), []],
  ])('of %j and %j shows %j', (changes, answer, faults) => {
    expect(faultsOf(changes, answer)).toEqual(faults);
  });

  it('selects the row', () => {
    const marked = { ...SOUND, ...missing({ needsCopy: true }) };
    const tiered = { ...marked, config: { remoteStorageEnable: true } };
    const actions = [SOUND, marked, tiered].map((log) =>
      actionFor('needsCopy', log, 'follower', PENDING),
    );
    expect(actions).toEqual(['proceed', 'copy', 'proceed']);
    expect(actionFor('lostStart', SOUND, 'leader', PENDING)).toBe('ask');
  });
});

describe("a peer's answer", () => {
  const refused = (...refusals) => ({ kind: 'refusals', roundCount: 3, refusals });
  const error = (name) => ({ kind: 'error', errorCode: ErrorCode[name] });
  const stated = (removedEndOffset, supersedingEndOffset) =>
    batches({ compaction: { removedEndOffset, supersedingEndOffset } });
  const TEMPORARY = [
    ...['down', 'silent', 'behind'].map((kind) => ({ kind })),
    ...[
      'KAFKA_STORAGE_ERROR',
      'OFFSET_NOT_AVAILABLE',
      'NOT_LEADER_OR_FOLLOWER',
      'UNKNOWN_TOPIC_ID',
    ].map(error),
  ];

  it.each([
    [{ ...refused({ kind: 'noGoodCopy' }), roundCount: 2 }, 'pending'],
    [refused({ kind: 'noGoodCopy' }, { kind: 'redirects' }, error('OFFSET_OUT_OF_RANGE')), 'lacks'],
    ...TEMPORARY.map((refusal) => [refused({ kind: 'noGoodCopy' }, refusal), 'unsure']),
    [batches(), 'lacks'],
    [batches({ isHeld: true }), 'has'],
    [stated(100, 200), 'has'],
    [stated(101, 100), 'unsure'],
    [stated(101, 101), 'lacks'],
    [{ kind: 'epochEnd', endOffset: 100 }, 'has'],
    [{ kind: 'epochEnd', endOffset: 99 }, 'lacks'],
    [cut(90), 'unsure'],
    [cut(90, { isSuccessor: true }), 'has'],
    [cut(89, { isSuccessor: true }), 'lacks'],
    [cut(90, { isSuccessor: true, lacksOwnEpoch: true }), 'lacks'],
  ])('%j means: %s', (answer, fact) => {
    expect(peerFactOf(answer, SOUND)).toBe(fact);
  });

  it('loses no committed record below the log start offset', () => {
    expect(peerFactOf(cut(5), { ...SOUND, logStartOffset: 90 })).toBe('unsure');
  });
});
