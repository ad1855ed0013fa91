/** The offsets of a deleted topic take several decisions to delete, during which clients go on. */
import { expect, it } from 'vitest';
import { FakeCluster, topicIdOf } from './fake-cluster.ts';
import { defaultGroupConfig, GroupHarness } from './group-harness.ts';
import { TRANSCRIPT_REQUESTS, TranscriptLine } from './transcript-requests.ts';

/** Returns a coordinator with 250 offsets without a topic id, as older releases stored them. */
function withOffsets(cluster = new FakeCluster()) {
  const harness = new GroupHarness(defaultGroupConfig, 1, cluster);
  const send = (name: string, args: Record<string, string>): void =>
    harness.run(TRANSCRIPT_REQUESTS[name]!(new TranscriptLine(new Map(Object.entries(args)), 1)));
  send('commit-offsets', { offsets: Array.from({ length: 250 }, (_, i) => `t:${i}:5`).join() });
  const deleteTopic = (): void => {
    const topics = [{ name: 't', topicId: topicIdOf('t') }];
    harness.run({ kind: 'topicsDeleted', topics, endOffset: harness.nextOffset });
  };
  const stored = (): [number, number][] =>
    [...(harness.hard.offsetsByGroup.get('g')?.get('t') ?? [])].map(([i, it]) => [i, it.offset]);
  return { harness, send, deleteTopic, stored };
}

it('keeps an offset that is committed for a new topic of the same name meanwhile', () => {
  const { harness, send, deleteTopic, stored } = withOffsets();
  deleteTopic();
  expect(stored()).toHaveLength(150);
  send('commit-offsets', { offsets: 't:249:1' });
  harness.advanceTo(1);
  expect(stored()).toEqual([[249, 1]]);
});

it.each([
  ['commits', true, [[249, 1]]],
  ['aborts', false, []],
])('deletes only the old offset if a transaction for the new topic %s', (_, isCommit, expected) => {
  const { harness, send, deleteTopic, stored } = withOffsets();
  deleteTopic();
  send('commit-in-transaction', { offsets: 't:249:1' });
  harness.advanceTo(5000);
  send('fetch-offsets', {});
  expect(harness.replies.at(-1)!.response).toMatchObject({ topics: [] });
  harness.endTransaction(1, isCommit);
  harness.advanceTo(10_000);
  expect(stored()).toEqual(expected);
  expect(harness.soft.purge.deletionsByTopic.size).toBe(0);
});

it.each([0, 1, 2])('resumes after the write of step %i was refused', (step) => {
  const { harness, deleteTopic, stored } = withOffsets();
  for (let i = 0; i <= step; i++) {
    harness.refusesWrites = i === step;
    if (i === 0) deleteTopic();
    else harness.run({ kind: 'deadline' });
  }
  expect(stored()).toHaveLength(250 - 100 * step);
  harness.refusesWrites = false;
  harness.advanceTo(1000);
  expect(stored()).toEqual([]);
});

it('finishes after the coordinator has moved, and keeps the offsets of other topics', () => {
  const cluster = new FakeCluster();
  cluster.setTopic('u', 1);
  const { harness, send, deleteTopic, stored } = withOffsets(cluster);
  send('commit-offsets', { offsets: 'u:0:7' });
  deleteTopic();
  harness.reload();
  cluster.setTopic('t', 250);
  send('fetch-offsets', {});
  expect(harness.replies.at(-1)!.response).toMatchObject({ topics: [{ name: 'u' }] });
  send('commit-offsets', { offsets: 't:249:1' });
  harness.advanceTo(1);
  expect(stored()).toEqual([[249, 1]]);
});

it('deletes the offset of an open transaction whose topic was deleted while the coordinator was loading', () => {
  const { harness, send, stored } = withOffsets();
  send('commit-in-transaction', { offsets: 't:250:1' });
  harness.reload();
  harness.advanceTo(1);
  harness.endTransaction(1, true);
  expect(stored()).toEqual([]);
});
