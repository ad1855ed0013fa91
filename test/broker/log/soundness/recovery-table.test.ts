/** Enumerates every combination of the facts of a hole. The promises are stated apart from the table's rows. */
import { expect, it } from 'vitest';
import { matches } from '../../../../src/base/collections/decision-table.ts';
import {
  FACTS,
  type HoleFacts,
  judge,
  RECOVERY_TABLE,
  type Verdict,
} from '../../../../src/broker/log/scan/recovery-table.ts';

const ALL = Object.entries(FACTS).reduce<object[]>(
  (holes, [fact, values]) =>
    holes.flatMap((hole) => values.map((value) => ({ ...hole, [fact]: value }))),
  [{}],
) as HoleFacts[];

it('exactly one row of the recovery table matches each hole', () => {
  const wrong = ALL.map((hole) => ({
    hole,
    rows: RECOVERY_TABLE.filter((row) => matches(row, Object.values(hole))).map(String),
  })).filter(({ rows }) => rows.length !== 1);
  expect(wrong.slice(0, 3), `${wrong.length} of ${ALL.length} holes`).toEqual([]);
});

const isInvalid = (it: HoleFacts): boolean => it.bytes === 'torn' || it.bytes === 'other';
const isInner = (it: HoleFacts): boolean => it.log === 'partition' && it.end === 'known';
const isUnproven = (it: HoleFacts): boolean => it.excuse === 'policy' || it.excuse === 'none';

it.each<[string, (hole: HoleFacts) => boolean, Verdict[]]>([
  ['invalid bytes are never skipped silently', isInvalid, ['harmless', 'assumed']],
  [
    'an old format is never changed or skipped',
    (it) => it.bytes === 'oldFormat',
    ['harmless', 'assumed', 'lost', 'damaged', 'end'],
  ],
  ['the sound batches after a hole stay', isInner, ['end']],
  [
    'our own bytes that no power loss explains stay for a repair',
    (it) => isInner(it) && it.bytes === 'other' && it.writer === 'own',
    ['lost'],
  ],
  ['flushed records are not given up', (it) => isInner(it) && it.flushed === 'yes', ['lost']],
  [
    'a power loss alone is no damage',
    (it) =>
      it.flushed === 'no' && (it.bytes === 'torn' || (it.bytes === 'none' && it.end === 'known')),
    ['damaged'],
  ],
  [
    'an unflushed gap needs proof',
    (it) => it.end === 'known' && it.flushed !== 'yes' && isUnproven(it),
    ['harmless', 'assumed'],
  ],
  [
    'the last batch does not move silently',
    (it) =>
      it.log === 'partition' && (it.end === 'claimed' || it.end === 'refuted') && isUnproven(it),
    ['harmless'],
  ],
  ['the metadata log keeps no hole', (it) => it.log === 'metadata', ['assumed', 'lost', 'damaged']],
])('%s', (_promise, appliesTo, forbidden) => {
  const holes = ALL.filter(appliesTo);
  expect(holes).not.toEqual([]);
  expect(holes.filter((hole) => forbidden.includes(judge(hole))).slice(0, 3)).toEqual([]);
});
