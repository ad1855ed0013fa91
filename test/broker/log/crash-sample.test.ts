/** The part of crash-explorer.test.ts that the short tier runs: workloads that acknowledge, delete or replace records. */
import { expect, it } from 'vitest';
import { Explorer, type Mode, type SetupName } from './crash/explorer.ts';
import type { OperationName } from './crash/operations.ts';

const explorer = new Explorer();

// With two operations, the explorer crashes only in the second, and does not interrupt the recoveries.
it.each<[SetupName, Mode, OperationName, OperationName]>([
  ['empty', 'writesLater', 'append', 'flush'],
  ['filled', 'held', 'append', 'roll'],
  ['filled', 'prompt', 'append', 'checkpoint'],
  ['filled', 'prompt', 'flush', 'truncateSegment'],
  ['filled', 'prompt', 'truncate', 'append'],
  ['filled', 'prompt', 'flush', 'deleteRecords'],
  ['filled', 'prompt', 'flush', 'recreateTopic'],
  ['compacted', 'prompt', 'flush', 'compact'],
])(
  'no crash loses or revives a record of the %s log with a %s disk in %s, %s',
  (setup, mode, ...names) => {
    const before = explorer.distinct.size;
    explorer.explore(setup, mode, names);
    expect(explorer.violations.splice(0)).toEqual([]);
    expect(explorer.distinct.size).toBeGreaterThan(before);
  },
);
