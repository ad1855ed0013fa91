/** Tests the parts of `odradek run --chaos` that need no broker. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { repeatingCommand } from '../../../src/cli/run/chaos-options.ts';
import { summaryLine, trialLine } from '../../../src/testing/run/report/seeds-text.ts';
import type { ChaosFault } from '../../../src/testing/verdict/faults/fault-text.ts';
import type {
  AuditFinding,
  AuditKind,
} from '../../../src/testing/verdict/findings/report-types.ts';
import { outcomeOf, type SeedTrial } from '../../../src/testing/verdict/judge/outcome.ts';

it.each<[boolean, AuditKind[], AuditKind[], string]>([
  [false, [], ['storedTwice', 'notResent'], 'passed'],
  [false, ['sequenceReused'], [], 'lost'],
  [true, [], ['storedTwice', 'notResent'], 'lost'],
  [true, [], ['storedTwice'], 'doubled'],
  [true, [], ['keySplit'], 'failed'],
])(
  'failed: %s, losses %j and risks %j give the outcome %s',
  (hasFailed, losses, risks, outcome) => {
    const findings = (kinds: AuditKind[]) => kinds.map((kind) => ({ kind }) as AuditFinding);
    expect(outcomeOf(hasFailed, { losses: findings(losses), risks: findings(risks) }, [])).toBe(
      outcome,
    );
  },
);

it('a missing retry is no probable loss if another fault may have ended the command before it', () => {
  const audit = { losses: [], risks: [{ kind: 'notResent', clientId: 'shop' } as AuditFinding] };
  const write = { moment: 'write', clientId: 'shop', isLastWrite: true } as ChaosFault;
  const commit = { ...write, moment: 'commit', isLastWrite: false } as const;
  expect(outcomeOf(true, audit, [write, commit])).toBe('failed');
  expect(outcomeOf(true, audit, [write])).toBe('lost');
  expect(outcomeOf(true, audit, [{ ...write, isLastWrite: false }, commit])).toBe('lost');
});

it('the report says which seeds passed without a fault', () => {
  const trial = (seed: number | null, faults: object[]) =>
    ({ seed, outcome: 'passed', faults, audit: { risks: [] } }) as unknown as SeedTrial;
  const seeded = [trial(1, []), trial(2, [{}])];
  expect([trial(null, []), ...seeded].map(trialLine)).toEqual([
    'odradek chaos: without faults: passed',
    'odradek chaos: seed 1, 0 faults: passed, but no fault was injected, so this seed tested nothing',
    'odradek chaos: seed 2, 1 fault: passed',
  ]);
  expect(summaryLine(seeded)).toContain('2 seeds: 2 passed (1 without any fault), 0 lost');
  expect(summaryLine(seeded.slice(1))).toContain('1 seed: 1 passed, 0 lost');
});

it("the command that repeats a run replaces the options of chaos, but not the command's own", () => {
  const options = ['run', '--seed=1', '--topic', 'a', '--chaos', '--runs', '10'];
  const command = ['--', 'pytest', '--seed', '3', '-k', "it's slow"];
  expect(repeatingCommand([...options, ...command], 4, ['write-1-1', 'read-1-2'])).toBe(
    'odradek run --topic a --chaos --seed 4 --faults write-1-1,read-1-2 -- pytest --seed 3 -k ' +
      (process.platform === 'win32' ? `"it's slow"` : "'it'\\''s slow'"),
  );
});

it.each([
  ["'odradek'", 'npx odradek run'],
  ['vitest', 'odradek run'],
  // The command of `npx odradek run` has started this run.
  [undefined, 'npx odradek run'],
])('the command that repeats a run of npx %s begins with %s', (script, start) => {
  vi.stubEnv('npm_lifecycle_event', 'npx').stubEnv('npm_lifecycle_script', script);
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(repeatingCommand(['run', '--chaos'], 4, null)).toBe(`${start} --chaos --seed 4`);
});
