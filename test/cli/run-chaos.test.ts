/** Tests the parts of `odradek run --chaos` that need no broker. */
import { expect, it } from 'vitest';
import { repeatingCommand } from '../../src/cli/run/chaos/chaos-options.ts';
import { outcomeOf } from '../../src/cli/run/chaos/trial.ts';
import type { AuditFinding, AuditKind } from '../../src/testing/audit/core/report-types.ts';
import type { ChaosFault } from '../../src/testing/chaos/core/fault-text.ts';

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

it("the command that repeats a run replaces the options of chaos, but not the command's own", () => {
  const options = ['run', '--seed=1', '--topic', 'a', '--chaos', '--runs', '10'];
  const command = ['--', 'pytest', '--seed', '3', '-k', "it's slow"];
  expect(repeatingCommand([...options, ...command], 4, ['write-1-1', 'read-1-2'])).toBe(
    "odradek run --topic a --chaos --seed 4 --faults write-1-1,read-1-2 -- pytest --seed 3 -k 'it'\\''s slow'",
  );
});
