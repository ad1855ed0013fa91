/**
 * Decides every verdict of `odradek run --chaos` and `--check`. `survey.ts` collects the facts, and the search applies the
 * verdict. The outcome of a point and the verdict of a check, as the report names them, are the reasons of their rows.
 *
 * Exactly one row matches each combination of facts, so their order does not matter. To add a rule, narrow the row that
 * covers the case today, and add a row. `table.test.ts` names any two rows that overlap, and a combination with no row.
 */

import { assert } from '../../../base/assert.ts';
import { FACTS, type FactName, type Facts, type FactValue } from './facts.ts';
import type { Reason } from './reasons.ts';

/**
 * - `pass`: a finding is dropped, a run needs no explanation, and a point is covered.
 * - `fail`: the job fails.
 * - `note`: the report has a finding, which does not fail the job.
 * - `inconclusive`: the point is not covered. The search tries its next form.
 * - `unprovable`: the same, but no other form would fare better.
 * - `open`: the reason names the runs that must come first.
 */
export type Verdict = 'pass' | 'fail' | 'note' | 'inconclusive' | 'unprovable' | 'open';

export type Row = {
  /** The values that match, for each fact that matters. */
  readonly when: { readonly [Name in FactName]?: readonly FactValue<Name>[] };
  readonly verdict: Verdict;
  readonly reason: Reason;
};

type Cells<Columns extends readonly FactName[]> = {
  readonly [At in keyof Columns]: '*' | FactValue<Columns[At]> | readonly FactValue<Columns[At]>[];
};

const LOSSES = ['sequenceReused', 'offsetReset', 'refusedWithoutAck', 'outputMissing'] as const;
/** The risks that any process leaves behind when it is killed. */
const LEFTOVERS = ['notResent', 'storedTwice', 'transactionAbandoned'] as const;
const BUGS = [
  'restartSkipped',
  'commitSkipped',
  'commitAhead',
  'notIdempotent',
  'resultMissing',
  'consumerStuck',
] as const;
const REPEATS = ['outputRepeated', 'abortedRead'] as const;
const COMMITS = ['commitBehind', 'commitBackwards', 'commitNotOwned'] as const;

const CHECK = except('mode', 'seeds');
const FAULTY = except('fault', 'none');
const REJOINS = ['redeliver', 'secondMember'] as const;
const NO_REJOIN = except('fault', ...REJOINS);
const STRUCK = except('reach', 'none');
const MISSED = ['none', 'begun'] as const;
const REACHED = ['fetched', 'partial', 'arrived'] as const;
const BROKEN = ['failed', 'stalled'] as const;
const NO_FINDING = except('sign', 'finding');
const UNCLEARED = ['failed', 'lateAck'] as const;
const CLEARED = except('control', 'untried', ...UNCLEARED);
const AGAIN = ['repeated', 'batches', 'confirmed'] as const;
const NO_OBSERVER = except('role', 'observer');
const EXPLAINED = [...REJOINS, 'badRecord'] as const;
const NO_INSERT = except('fault', 'badRecord');
const NOT_JUDGED = ['observer', 'unknown'] as const;
const WRITERS = ['handler', 'source'] as const;
const NOT_KNOWN = except('fate', 'known');
const NO_REFUSAL = except('fault', 'failWrite');
const NO_ACCEPT = except('option', 'accept');
const ANY_OPTION = except('option', 'none');

// biome-ignore format: the columns are aligned.
export const VERDICT_TABLE: readonly Row[] = [
  ...rows({},
    ['subject',              'mode',        'fault',   'killed', 'cutOff', 'keepsRevoked'], [
    [LOSSES,                 '*',           '*',       '*',      '*',      '*',            'fail', 'proved'],
    [LEFTOVERS,              '*',           '*',       'yes',    '*',      '*',            'pass', 'imposed'],
    ['notFlushed',           '*',           '*',       '*',      'yes',    '*',            'pass', 'imposed'],
    // Seeds test no promise. A risk there only suggests why the command has failed.
    [LEFTOVERS,              'seeds',       '*',       'no',     '*',      '*',            'note', 'notPromised'],
    ['notFlushed',           'seeds',       '*',       '*',      'no',     '*',            'note', 'notPromised'],
    [BUGS,                   'seeds',       '*',       '*',      '*',      '*',            'note', 'notPromised'],
    [REPEATS,                'seeds',       '*',       '*',      '*',      '*',            'note', 'notPromised'],
    [COMMITS,                'seeds',       '*',       '*',      '*',      '*',            'note', 'notPromised'],
    ['keySplit',             '*',           '*',       '*',      '*',      '*',            'note', 'notPromised'],
    [BUGS,                   CHECK,         '*',       '*',      '*',      '*',            'fail', 'proved'],
    ['writeNotRetried',      '*',           '*',       '*',      '*',      '*',            'note', 'question'],
    // A client may give up in an outage. `sendErrorIgnored` judges what the application then does.
    ['notResent',            CHECK,         'failWrite', 'no',   '*',      '*',            'pass', 'imposed'],
    ['notResent',            CHECK,         NO_REFUSAL, 'no',    '*',      '*',            'fail', 'proved'],
    ['notFlushed',           CHECK,         '*',       '*',      'no',     '*',            'fail', 'proved'],
    [REPEATS,                'atLeastOnce', '*',       '*',      '*',      '*',            'note', 'notPromised'],
    [REPEATS,                'exactlyOnce', '*',       '*',      '*',      '*',            'fail', 'proved'],
    ['storedTwice',          'atLeastOnce', '*',       'no',     '*',      '*',            'note', 'notPromised'],
    ['storedTwice',          'exactlyOnce', '*',       'no',     '*',      '*',            'fail', 'proved'],
    // A correct processor may exit after a fault, and leave its transaction to its successor.
    ['transactionAbandoned', 'atLeastOnce', '*',       'no',     '*',      '*',            'note', 'notPromised'],
    ['transactionAbandoned', 'exactlyOnce', 'none',    'no',     '*',      '*',            'fail', 'proved'],
    ['transactionAbandoned', 'exactlyOnce', FAULTY,    'no',     '*',      '*',            'note', 'imposed'],
    // A fault that stops a correct consumer early leaves the same signs.
    ['commitBehind',         CHECK,         'none',    '*',      '*',      '*',            'fail', 'proved'],
    ['commitBehind',         CHECK,         FAULTY,    '*',      '*',      '*',            'note', 'imposed'],
    // A test can also end before its consumer's last commit.
    ['oneBehind',            '*',           '*',       '*',      '*',      '*',            'note', 'notPromised'],
    // A correct consumer may finish a record of its earlier assignment, and then get earlier ones again.
    ['commitBackwards',      CHECK,         NO_REJOIN, '*',      '*',      '*',            'fail', 'proved'],
    ['commitBackwards',      CHECK,         REJOINS,   '*',      '*',      '*',            'note', 'imposed'],
    ['commitNotOwned',       CHECK,         '*',       '*',      '*',      'no',           'fail', 'proved'],
    ['commitNotOwned',       CHECK,         '*',       '*',      '*',      'yes',          'note', 'imposed'],
  ]),

  ...rows({ subject: 'sendErrorIgnored' },
    ['mode',  'role'], [
    ['seeds', '*',                              'note', 'notPromised'],
    [CHECK,   'handler',                        'fail', 'proved'],
    // The input of one test can follow a read of the previous test so closely that it looks like an output.
    [CHECK,   'unknown',                        'open', 'starveInput'],
    [CHECK,   ['feeder', 'source', 'observer'], 'pass', 'ownInput'],
  ]),

  ...rows({ subject: 'run' },
    ['mode',  'fault',          'reach', 'result',  'compared', 'doubled'], [
    ['*',     '*',              '*',     'passed',  '*',        '*',       'pass', 'harmless'],
    ['*',     'none',           '*',     BROKEN,    '*',        '*',       'fail', 'proved'],
    ['seeds', FAULTY,           'none',  BROKEN,    '*',        '*',       'fail', 'proved'],
    ['seeds', EXPLAINED,        STRUCK,  BROKEN,    '*',        '*',       'open', 'explain'],
    [CHECK,   EXPLAINED,        '*',     BROKEN,    '*',        '*',       'open', 'explain'],
    // A correct program may stop after a failed write.
    ['seeds', 'failWrite',      STRUCK,  BROKEN,    '*',        '*',       'pass', 'allowed'],
    [CHECK,   'failWrite',      '*',     BROKEN,    '*',        '*',       'pass', 'allowed'],
    // A test need not wait for slow acknowledgements. A check then tries faster ones.
    ['seeds', 'slowAck',        STRUCK,  'failed',  '*',        '*',       'pass', 'allowed'],
    ['seeds', 'slowAck',        STRUCK,  'stalled', '*',        '*',       'fail', 'proved'],
    [CHECK,   'slowAck',        '*',     BROKEN,    '*',        '*',       'open', 'explain'],
    // Nor need it wait for a restart, if the comparison of input and output judges the worker.
    ['seeds', 'killWorker',     STRUCK,  'failed',  'yes',      '*',       'pass', 'allowed'],
    ['seeds', 'killWorker',     STRUCK,  'failed',  'no',       '*',       'fail', 'proved'],
    ['seeds', 'killWorker',     STRUCK,  'stalled', '*',        '*',       'fail', 'proved'],
    [CHECK,   'killWorker',     '*',     'failed',  'yes',      '*',       'pass', 'allowed'],
    [CHECK,   'killWorker',     '*',     'failed',  'no',       '*',       'open', 'explain'],
    [CHECK,   'killWorker',     '*',     'stalled', '*',        '*',       'open', 'explain'],
    // A test may reject a second copy, which the finding storedTwice judges.
    ['seeds', 'rollingRestart', STRUCK,  BROKEN,    '*',        '*',       'fail', 'proved'],
    [CHECK,   'rollingRestart', '*',     BROKEN,    '*',        'yes',     'pass', 'allowed'],
    [CHECK,   'rollingRestart', '*',     BROKEN,    '*',        'no',      'open', 'explain'],
  ]),

  ...rows({ subject: 'failure' },
    ['mode',  'reach', 'sign',        'control',    'role'], [
    ['*',     '*',     'finding',     '*',          '*',         'fail',         'proved'],
    ['*',     'capped', NO_FINDING,   '*',          '*',         'inconclusive', 'capped'],
    ['*',     REACHED, 'copies',      '*',          '*',         'unprovable',   'copies'],
    ['*',     REACHED, 'outputCopies', '*',         '*',         'open',         'copyOutput'],
    ['*',     REACHED, 'fixedCount',  '*',          '*',         'inconclusive', 'fixedCount'],
    ['*',     REACHED, 'none',        'untried',    '*',         'open',         'runControls'],
    ['*',     REACHED, 'none',        'lateAck',    '*',         'inconclusive', 'lateAck'],
    // Seeds repeat only their worst failure, after its reduction.
    ['seeds', REACHED, 'none',        CLEARED,      '*',         'fail',         'proved'],
    [CHECK,   REACHED, 'none',        'passed',     '*',         'open',         'runAgain'],
    [CHECK,   REACHED, 'none',        'unrepeated', '*',         'inconclusive', 'unrepeated'],
    [CHECK,   REACHED, 'none',        AGAIN,        'observer',  'note',         'observer'],
    [CHECK,   REACHED, 'none',        'repeated',   NO_OBSERVER, 'open',         'splitBatch'],
    // A test that depends on the size of a batch may still have a faulty handler.
    [CHECK,   REACHED, 'none',        'batches',    NO_OBSERVER, 'note',         'batches'],
    [CHECK,   REACHED, 'none',        'confirmed',  NO_OBSERVER, 'fail',         'proved'],
    // A test may reject a bad record, or count it. Only a consumer that gets no further is to blame.
    ['*',     REACHED, 'movedOn',     '*',          '*',         'unprovable',   'movedOn'],
    ['*',     REACHED, 'failedAtOnce', '*',         '*',         'unprovable',   'failedAtOnce'],
    ['*',     REACHED, 'stuck',       'untried',    '*',         'open',         'runControls'],
    ['*',     REACHED, 'stuck',       UNCLEARED,    '*',         'unprovable',   'noCommits'],
    ['*',     REACHED, 'stuck',       'passed',     '*',         'open',         'runAgain'],
    ['*',     REACHED, 'stuck',       'unrepeated', '*',         'inconclusive', 'unrepeated'],
    ['*',     REACHED, 'stuck',       AGAIN,        'observer',  'note',         'observer'],
    ['*',     REACHED, 'stuck',       AGAIN,        NO_OBSERVER, 'fail',         'stuck'],
  ]),

  // Nothing above explains these failures. The consumer may never have recovered from the fault.
  ...rows({ subject: 'failure' },
    ['reach', 'sign',        'control', 'option',  'stalled'], [
    [MISSED,  NO_FINDING,    '*',       '*',       'no',  'inconclusive', 'incomplete'],
    [MISSED,  NO_FINDING,    '*',       '*',       'yes', 'open',         'withholdLong'],
    [REACHED, 'none',        'failed',  '*',       'no',  'inconclusive', 'impatient'],
    [REACHED, 'none',        'failed',  '*',       'yes', 'open',         'withholdLong'],
    [REACHED, 'uncommitted', '*',       NO_ACCEPT, 'no',  'inconclusive', 'uncommitted'],
    [REACHED, 'uncommitted', '*',       NO_ACCEPT, 'yes', 'open',         'withholdLong'],
    // An accepted finding explains the records that the tests have missed.
    [REACHED, 'uncommitted', '*',       'accept',  '*',   'pass',         'accepted'],
  ]),

  ...rows({ subject: 'stall' },
    ['control',             'role'], [
    [['untried', 'failed'], '*',         'inconclusive', 'shortWait'],
    ['lateAck',             '*',         'inconclusive', 'lateAck'],
    ['passed',              '*',         'open',         'runAgain'],
    ['unrepeated',          '*',         'inconclusive', 'unrepeated'],
    [AGAIN,                 'observer',  'note',         'observer'],
    [AGAIN,                 NO_OBSERVER, 'fail',         'noRecovery'],
  ]),

  ...rows({ subject: 'point' },
    ['reach',   'retried', 'fault',     'role',     'fate',     'option'], [
    ['capped',  '*',       '*',         '*',        '*',        '*',        'inconclusive', 'capped'],
    ['none',    '*',       '*',         '*',        '*',        '*',        'inconclusive', 'notReached'],
    ['begun',   '*',       NO_REFUSAL,  '*',        '*',        '*',        'inconclusive', 'notReached'],
    ['begun',   '*',       'failWrite', '*',        '*',        '*',        'unprovable',   'outlasted'],
    [REACHED,   'yes',     '*',         '*',        '*',        '*',        'unprovable',   'retried'],
    ['fetched', 'no',      NO_INSERT,   '*',        '*',        '*',        'inconclusive', 'unhandled'],
    ['fetched', 'no',      'badRecord', '*',        '*',        '*',        'unprovable',   'notPassed'],
    ['partial', 'no',      '*',         '*',        '*',        '*',        'unprovable',   'partial'],
    ['arrived', 'no',      NO_REFUSAL,  '*',        '*',        NO_ACCEPT,  'pass',         'harmless'],
    ['arrived', 'no',      NO_REFUSAL,  '*',        '*',        'accept',   'pass',         'accepted'],
    // The audit does not judge a failed write that may be a test's own.
    ['arrived', 'no',      'failWrite', NOT_JUDGED, '*',        '*',        'inconclusive', 'inputCommitted'],
    ['arrived', 'no',      'failWrite', 'feeder',   '*',        '*',        'unprovable',   'ownInput'],
    ['arrived', 'no',      'failWrite', 'handler',  NOT_KNOWN,  '*',        'inconclusive', 'unknownFate'],
    ['arrived', 'no',      'failWrite', WRITERS,    'known',    NO_ACCEPT,  'pass',         'harmless'],
    ['arrived', 'no',      'failWrite', WRITERS,    'known',    'accept',   'pass',         'accepted'],
    // Without an input, the broker cannot tell an ignored error from one that the caller has been told about.
    ['arrived', 'no',      'failWrite', 'source',   'unknown',  'none',     'note',         'question'],
    ['arrived', 'no',      'failWrite', 'source',   'unknown',  ANY_OPTION, 'pass',         'answered'],
    ['arrived', 'no',      'failWrite', 'source',   'reported', '*',        'unprovable',   'reported'],
  ]),

  ...rows({ subject: 'options' },
    ['option', 'breaksPromise'], [
    ['accept', '*',   'pass', 'accepted'],
    ['failOn', '*',   'fail', 'requested'],
    ['none',   'yes', 'fail', 'proved'],
    ['none',   'no',  'note', 'notPromised'],
  ]),

  ...rows({ subject: 'outcome' },
    ['red', 'covered', 'tried', 'option',  'doubt'], [
    ['yes', '*',       '*',     '*',       '*',   'fail',         'failed'],
    ['no',  'no',      'no',    '*',       '*',   'inconclusive', 'untried'],
    ['no',  'no',      'yes',   '*',       '*',   'inconclusive', 'notCovered'],
    ['no',  'yes',     '*',     'accept',  '*',   'pass',         'accepted'],
    ['no',  'yes',     '*',     NO_ACCEPT, 'yes', 'note',         'doubtful'],
    ['no',  'yes',     '*',     NO_ACCEPT, 'no',  'pass',         'passed'],
  ]),

  ...rows({ subject: 'check' },
    ['red', 'ending',      'covered', 'tried'], [
    ['yes', '*',           '*',       '*',   'fail',         'failed'],
    ['no',  'interrupted', '*',       '*',   'fail',         'interrupted'],
    ['no',  'broken',      '*',       '*',   'fail',         'notTested'],
    ['no',  'finished',    'no',      '*',   'inconclusive', 'notTested'],
    ['no',  'finished',    'yes',     'no',  'inconclusive', 'incomplete'],
    ['no',  'finished',    'yes',     'yes', 'pass',         'noBugFound'],
  ]),
];

/** Returns the row for the facts. */
export function judge(facts: Facts): Row {
  const row = VERDICT_TABLE.find(({ when }) =>
    Object.entries(when).every(([name, values]) =>
      values.some((it) => it === facts[name as FactName]),
    ),
  );
  assert(row !== undefined, 'the survey has collected every fact that the subject needs');
  return row;
}

/** Builds rows from aligned lines. `shared` has the facts that all of them ask for, and `*` matches every value. */
function rows<const Columns extends readonly FactName[]>(
  shared: Facts,
  columns: Columns,
  lines: readonly (readonly [...Cells<Columns>, Verdict, Reason])[],
): Row[] {
  return lines.map((line) => {
    const cells: unknown[][] = [
      ...Object.entries(shared),
      ...columns.map((name, at) => [name, line[at]]),
    ];
    const when = Object.fromEntries(
      cells.filter(([, cell]) => cell !== '*').map(([name, cell]) => [name, [cell].flat()]),
    );
    return { when, verdict: line.at(-2) as Verdict, reason: line.at(-1) as Reason };
  });
}

function except<Name extends FactName>(
  name: Name,
  ...excluded: FactValue<Name>[]
): FactValue<Name>[] {
  return (FACTS[name] as readonly FactValue<Name>[]).filter((it) => !excluded.includes(it));
}
