/** The report of `odradek run --chaos` over several runs, whose results the tests supply. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it, vi } from 'vitest';
import { UserError } from '../../../src/base/user-error.ts';
import type { RunPlan } from '../../../src/testing/run/run-settings.ts';
import { runWithChaos } from '../../../src/testing/run/search/seed-plan.ts';
import { kindOf } from '../../../src/testing/verdict/faults/fault.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const printNote = vi.fn();
const printJson = vi.fn();

const RISK = {
  kind: 'sendErrorIgnored',
  severity: 'risk',
  topic: 'bills',
  partition: 0,
  sentence: 'dropped',
};
const EMPTY = {
  losses: [],
  risks: [],
  accepted: [],
  gaps: [],
  producedRecords: 3,
  fetchedRecords: 2,
};
type Result = Error | { faults?: object[]; risks?: object[]; accepted?: object[] };

/** Runs each kind of chaos once, and returns the text of the report. */
async function report(
  results: Record<string, Result>,
  options = {},
  ending = 'exit 0',
): Promise<string> {
  const runOnce = async (plan: RunPlan) => {
    const result = results[kindOf(plan.chaos!.fault)]!;
    if (result instanceof Error) throw result;
    const { faults = [{ text: 'A fault.' }], ...findings } = result;
    const observed = { faults, traffic: [], audit: { ...EMPTY, ...findings } };
    return { ...observed, exitStatus: 0, durationMs: 1, problem: null, untested: null };
  };
  const audit = { accept: [], failOn: [], relations: [], junitFile: null, ...options };
  const chaos = { seed: 1, runCount: null, only: null, kinds: Object.keys(results) };
  const settings = {
    audit,
    runOnce,
    printer: { note: printNote, annotate: printNote, json: printJson },
  };
  const ended = runWithChaos(settings as never, chaos as never);
  expect(await ended.then((status) => `exit ${status}`, String)).toContain(ending);
  return vi.mocked(printNote).mock.calls.join('\n');
}

beforeEach(() => void vi.clearAllMocks());

it('reports a gap for each kind that injected no fault', async () => {
  const text = await report({ rollingRestart: {}, failWrite: { faults: [] } });
  expect(text.match(/incomplete: .*/g)).toEqual([
    'incomplete: no fault of the kind failWrite reached the application',
  ]);
});

it('publishes the findings of earlier runs when a later one breaks off', async () => {
  const junitFile = join(temporaryDirectory('junit'), 'report.xml');
  const results = { failWrite: { risks: [RISK] }, slowAck: new UserError('the broker failed') };
  await report(results, { junitFile, isJson: true }, 'the broker failed');
  expect(vi.mocked(printJson).mock.calls).toMatchObject([[{ risks: [RISK] }]]);
  expect(readFileSync(junitFile, 'utf8')).toMatch(
    /sendErrorIgnored.*failed run"><failure message="the broker failed/s,
  );
});

it('says that the record counts are those of one run', async () => {
  expect(await report({ slowAck: {} })).toContain('(3 records sent, 2 fetched)');
  expect(await report({ failWrite: {}, slowAck: {} })).toContain(
    '(3 records sent, 2 fetched in one of 2 runs)',
  );
});

it.each([
  ['notFlushed', 'cannot occur without --chaos --inject slowAck'],
  ['outputMissing', 'cannot occur without --expect-keys or --expect-values'],
  ['sendErrorIgnored', 'is unlikely without --chaos --inject failWrite'],
  ['commitNotOwned', 'is unlikely without --chaos --inject secondMember'],
])('warns that --fail-on %s %s', async (kind, reason) => {
  const failOn = [kind];
  const equipped = { failOn, relations: [{ outputs: [] }] };
  expect(await report({ slowAck: {}, failWrite: {}, secondMember: {} }, equipped)).not.toContain(
    '--fail-on',
  );
  expect(await report({ rollingRestart: {} }, { failOn })).toContain(
    `--fail-on ${kind}: this finding ${reason}`,
  );
});

it('warns of an --accept that has matched nothing in any run', async () => {
  const accept = ['sendErrorIgnored:orders', 'commitAhead', 'notFlushed:b*', 'keySplit'];
  const results = {
    failWrite: { risks: [RISK] },
    slowAck: { accepted: [{ ...RISK, kind: 'notFlushed' }] },
  };
  expect((await report(results, { accept })).match(/--accept .*/g)).toEqual([
    '--accept sendErrorIgnored:orders matched no finding; that kind was found in bills',
    '--accept commitAhead matched no finding',
  ]);
});
