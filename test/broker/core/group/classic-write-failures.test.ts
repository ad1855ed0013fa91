/** When a classic group's records cannot be written, its live state is ahead of the log. */
import { expect, it } from 'vitest';
import { defaultGroupConfig, GroupHarness } from './group-harness.ts';
import { TRANSCRIPT_REQUESTS, TranscriptLine } from './transcript-requests.ts';

it('deletes a group after the writes of both its empty generation and its tombstone failed', () => {
  const harness = new GroupHarness({ ...defaultGroupConfig, initialRebalanceDelayMs: 0 }, 1);
  const line = new TranscriptLine(new Map([['instance', 'i']]), 1);
  harness.run(TRANSCRIPT_REQUESTS['join']!(line));
  harness.advanceTo(1);
  const { leaderId, generationId } = harness.soft.groupById.get('g')!;
  harness.run({
    kind: 'sync',
    ticket: 2,
    groupId: 'g',
    generationId,
    memberId: leaderId!,
    groupInstanceId: 'i',
    protocolType: null,
    protocolName: null,
    assignments: [],
  });
  expect(harness.hard.metadataByGroup.get('g')!.members).toHaveLength(1);
  const { offsetsRetentionCheckIntervalMs } = defaultGroupConfig;
  harness.refusesWrites = true;
  harness.advanceTo(offsetsRetentionCheckIntervalMs);
  harness.refusesWrites = false;
  harness.advanceTo(3 * offsetsRetentionCheckIntervalMs);
  expect([...harness.soft.groupById.keys()]).toEqual([]);
});
