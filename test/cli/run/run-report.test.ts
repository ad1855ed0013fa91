/** The verdict of `odradek run --audit` and `--chaos`, and its formats. */
import { expect, it } from 'vitest';
import {
  gitHubAnnotations,
  gitHubSummary,
  junitXml,
} from '../../../src/testing/run/report/ci-formats.ts';
import { DistinctFindings } from '../../../src/testing/run/report/distinct-findings.ts';
import { trialLine } from '../../../src/testing/run/report/seeds-text.ts';
import { checksOf } from '../../../src/testing/run/report/verdict.ts';
import { Runs } from '../../../src/testing/run/search/runs.ts';
import type { ChaosKind } from '../../../src/testing/verdict/faults/chaos-kinds.ts';
import { faultOf } from '../../../src/testing/verdict/faults/fault-form.ts';
import { withOutcome } from '../../../src/testing/verdict/judge/outcome.ts';

/** Returns how the run of a seed is judged that ends as `ended` says. */
async function judged(seed: number, kind: ChaosKind, ended: object) {
  const runOnce = async () => ({ traffic: [], problem: null, ...ended });
  const runs = new Runs({ audit: { worker: null, relations: [] }, runOnce } as never, 'seeds');
  const chaos = { seed, fault: faultOf(kind, {}), only: null };
  return withOutcome(runs, await runs.run({ chaos, isShown: false, limitMs: 100 }));
}

function trial(seed: number, kind: ChaosKind, exitStatus: number, kinds: string[] = []) {
  const risks = kinds.map((it) => ({ kind: it, severity: 'risk' }));
  const observed = { faults: [{}], audit: { losses: [], risks, accepted: [], gaps: [] } };
  return judged(seed, kind, { ...observed, exitStatus, durationMs: 1 });
}

it('a failure that has not been reduced names no cause', async () => {
  expect(trialLine(await trial(1, 'rollingRestart', 1, ['storedTwice']))).toBe(
    'odradek chaos: seed 1, 1 fault: the command failed (exit code 1), and a retry was also stored twice',
  );
});

it.each<[ChaosKind, string]>([
  ['failWrite', 'passed'],
  ['slowAck', 'passed'],
  ['redeliver', 'failed'],
  ['killWorker', 'failed'],
])('a command that fails under %s has %s', async (kind, outcome) =>
  expect((await trial(1, kind, 1)).outcome).toBe(outcome),
);

it('the report keeps each finding of all runs once, with its first seed', async () => {
  const findings = new DistinctFindings();
  findings.add(await trial(1, 'rollingRestart', 0, ['keySplit']));
  expect(findings.add(await trial(2, 'slowAck', 0, ['keySplit', 'notFlushed']))).toHaveLength(1);
  findings.add(await trial(3, 'killWorker', 1, ['transactionAbandoned']));
  expect(findings.report().risks).toMatchObject([
    { kind: 'keySplit', seed: 1 },
    { kind: 'notFlushed', seed: 2, inject: 'slowAck' },
  ]);
});

it.each([
  [[], [false, false, false]],
  [['risk'], [true, true, false]],
  [
    ['commitAhead', 'untested'],
    [false, true, true],
  ],
])('--fail-on %j selects what fails the job', async (failOn, expected) => {
  const { audit } = await trial(1, 'rollingRestart', 0, ['keySplit', 'commitAhead']);
  expect(checksOf({ ...audit, untested: 'no fault' }, null, failOn).map((it) => it.fails)).toEqual(
    expected,
  );
});

it('a client id stays text in XML, in annotations and in the job summary', () => {
  const checks = [{ title: 'a,b::c', text: '<b>"&\0%\n\n::error::x', fails: true }];
  const escaped = '&#60;b&#62;&#34;&#38;\\x00%';
  expect(junitXml(checks, '')).toContain(`<failure message="${escaped}">`);
  expect(gitHubSummary(checks, '')).toContain(`<td>${escaped}<br><br>::error::x</td>`);
  expect(gitHubAnnotations(checks)).toEqual([
    '::error title=Odradek%3A a%2Cb%3A%3Ac::<b>"&\\x00%25%0A%0A::error::x',
  ]);
});

it.each([
  ['passes', 0, false, 1, 1],
  ['fails without having waited for any slow write', 1, true, 1, 1],
  ['fails after it has waited for slow writes', 1, false, 1, 0],
  ['reaches its time limit', 1, true, 100, 0],
])(
  'notFlushed under slowAck, if the command %s',
  async (_, exitStatus, isLastWrite, durationMs, count) => {
    const audit = { losses: [], risks: [{ kind: 'notFlushed', clientId: 'shop' }] };
    const observed = { faults: [{ clientId: 'shop', isLastWrite }], audit };
    const run = await judged(1, 'slowAck', { ...observed, exitStatus, durationMs });
    expect(run.audit.risks).toHaveLength(count);
  },
);
