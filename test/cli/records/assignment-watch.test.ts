import { expect, test } from 'vitest';
import { AssignmentWatch } from '../../../src/cli/records/assignment-watch.ts';

test('warns once about an empty assignment, then fails a command that should exit on its own', () => {
  const watch = new AssignmentWatch('jobs', true);
  expect(watch.update(false, 0)).toBeNull();
  expect(watch.update(false, 9_999)).toBeNull();
  expect(watch.update(false, 10_000)).toMatch(/^group jobs has assigned no partitions.*: waiting$/);
  expect(watch.update(false, 59_999)).toBeNull();
  expect(() => watch.update(false, 60_000)).toThrow('group jobs has assigned no partitions');
});

test('counts from the loss of the assignment, and lets a consumer without a timeout keep waiting', () => {
  const watch = new AssignmentWatch('jobs', false);
  expect(watch.update(false, 0)).toBeNull();
  expect(watch.update(true, 9_000)).toBeNull();
  expect(watch.update(false, 10_000)).toBeNull();
  expect(watch.update(false, 19_999)).toBeNull();
  expect(watch.update(false, 100_000)).toMatch(/waiting$/);
  expect(watch.update(false, 1_000_000)).toBeNull();
});
