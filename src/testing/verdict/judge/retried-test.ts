/** Recognizes a test runner that retries failed tests. A fault hits only the first attempt, so the command passes. */

import type { Fault } from '../faults/fault.ts';
import type { ChaosFault } from '../faults/fault-text.ts';
import type { Baseline } from '../model/baseline.ts';
import { followsRead } from '../model/roles.ts';
import { type Traffic, topicOf, type Writer } from '../model/traffic.ts';
import type { Point } from '../search/points.ts';
import type { Trial } from './trial.ts';

export function mayHaveRetriedTest(
  baseline: Baseline,
  { kind, broker, streams, index }: Point,
  fault: Fault,
  { reader }: ChaosFault,
  { traffic, audit }: Trial,
): boolean {
  // Dead letters and a restarted worker add consumers too.
  if (kind === 'failWrite' || kind === 'badRecord' || kind === 'killWorker') return false;
  const before = baseline.scenes[broker]!;
  const after = traffic[broker]!;
  const stream = streams[index]!;
  // Random names are matched by their order, so a second attempt takes the fault of the next test.
  if (after.readers.length > before.readers.length && !hasStream(after, stream)) return true;
  if (reader === undefined || fault.type === 'duplicate') return false;
  const topic = topicOf(reader);
  const hasProducerRetried = [...audit.risks, ...audit.accepted].some(
    (it) => it.kind === 'storedTwice',
  );
  const feeders = writersTo(before, topicOf(stream));
  return (
    !hasProducerRetried &&
    !feeders.some(followsRead) &&
    recordCountOf(writersTo(after, topic)) > recordCountOf(feeders)
  );
}

function hasStream({ readers, writers, transactionalIds }: Traffic, name: string): boolean {
  return (
    readers.some((it) => [it.name, it.topic, it.group].includes(name)) ||
    writers.some((it) => it.name === name) ||
    transactionalIds.includes(name)
  );
}

function writersTo({ writers }: Traffic, topic: string): Writer[] {
  return writers.filter(({ name }) => topicOf(name) === topic);
}

function recordCountOf(writers: readonly Writer[]): number {
  return writers.reduce((sum, it) => sum + it.recordCount, 0);
}
