/** Replays the recorded checks of the pairs in `test/suites/clients/testing/verdicts.js`. A change of any verdict fails here. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { RunPlan } from '../../../src/testing/run/run-settings.ts';
import { runCheck } from '../../../src/testing/run/search/point-plan.ts';
import { readRecording, replay } from './recording.ts';

const FOLDER = join(import.meta.dirname, '../../fixtures/verdicts');

describe.each(readdirSync(FOLDER))('%s', (file) => {
  const { settings, runs, status, report } = readRecording(join(FOLDER, file));

  it('the audit finds in the recorded traffic what it found then', () => {
    const recorded = runs.filter(({ events }) => events !== undefined);
    expect(recorded).not.toEqual([]);
    for (const run of recorded) {
      const { audit, traffic } = run.ended;
      const { writers, unknownFates } = traffic[0]!;
      // The comparison of input and output reads the topics, and is no part of the audit.
      const losses = audit.losses.filter(({ kind }) => kind !== 'outputMissing');
      expect(replay(run)).toMatchObject({
        report: { ...audit, losses },
        traffic: { writers, unknownFates },
      });
    }
  });

  it('the check asks for the same runs, and gives the same report', async () => {
    const plans: RunPlan[] = [];
    const reports: unknown[] = [];
    const runOnce = async (plan: RunPlan) => {
      const run = runs[plans.push(plan) - 1];
      expect(plan).toEqual(run?.plan);
      return run!.ended;
    };
    const audit = {
      ...settings,
      accept: [],
      failOn: [],
      isJson: true,
      junitFile: null,
      isGitHub: false,
    };
    const printer = {
      note: () => {},
      annotate: () => {},
      json: (value: unknown) => void reports.push(value),
    };
    const check = { ...settings, isExactlyOnce: false, budgetMs: Infinity, commandOf: String };
    expect(await runCheck({ audit, printer, runOnce, commandOf: String }, check)).toBe(status);
    const verdict = status === 0 ? expect.stringMatching(/noBugFound|notTested/) : 'failed';
    expect(reports).toEqual([{ ...report, check: expect.objectContaining({ verdict }) }]);
    expect(status).toBe(file.includes('-buggy.') ? 1 : 0);
  });
});
