/** When a streams group's records cannot be written, the group is rolled back and the change is retried later. */
import { expect, it } from 'vitest';
import type { GroupCommand } from '../../../../src/broker/core/group/group-command.ts';
import { decide, revertSoftState } from '../../../../src/broker/core/group/group-coordinator.ts';
import type { GroupRecord } from '../../../../src/broker/core/group/group-hard.ts';
import type { GroupOutbox } from '../../../../src/broker/core/group/group-state.ts';
import { FakeCluster } from './fake-cluster.ts';
import { defaultGroupConfig, GroupHarness } from './group-harness.ts';
import { TRANSCRIPT_REQUESTS, TranscriptLine } from './transcript-requests.ts';

const SESSION_TIMEOUT_MS = defaultGroupConfig.streams.sessionTimeoutMs;

class Refusing extends GroupHarness {
  constructor() {
    const cluster = new FakeCluster();
    cluster.setTopic('t', 2);
    const streams = { ...defaultGroupConfig.streams, initialRebalanceDelayMs: 0 };
    super({ ...defaultGroupConfig, streams }, 1, cluster);
  }

  /** Runs a command and rolls it back, as if its records could not be written. */
  refuse(command: GroupCommand): { records: readonly GroupRecord[]; mustLoadAgain: boolean } {
    const out: GroupOutbox = { records: [], replies: [], continuations: [] };
    decide(this.hard, this.soft, command, this.nowMs, this.wallMs, out);
    const mustLoadAgain = revertSoftState(this.hard, this.soft, out.records, this.nowMs);
    return { records: out.records, mustLoadAgain };
  }

  get memberIds(): readonly string[] {
    return [...(this.hard.streamsGroupById.get('g')?.memberById.keys() ?? [])];
  }
}

function request(name: string, args: Record<string, string>): GroupCommand {
  return TRANSCRIPT_REQUESTS[name]!(new TranscriptLine(new Map(Object.entries(args)), 1));
}

it('accepts a member after its first write failed', () => {
  const group = new Refusing();
  const first = group.refuse(request('streams-beat', { member: 'a' }));
  expect(group.memberIds).toEqual([]);
  group.run(request('streams-beat', { member: 'a' }));
  expect(group.records).toEqual(first.records);
  expect(group.memberIds).toEqual(['a']);
});

it('detects a topic change again after the resulting write failed', () => {
  const group = new Refusing();
  group.run(request('streams-beat', { member: 'a' }));
  (group.cluster as FakeCluster).setTopic('t', 3);
  group.run({ kind: 'metadataChanged', hasNewTopics: false });
  group.advanceTo(5000);
  const beat = request('streams-beat', { member: 'a', epoch: '2' });
  const kinds = group.refuse(beat).records.map(({ kind }) => kind);
  expect(kinds).toContain('streamsGroup');
  group.run(beat);
  expect(group.records.slice(-kinds.length).map(({ kind }) => kind)).toEqual(kinds);
});

it('retries the removal of an expired member after the write failed', () => {
  const group = new Refusing();
  group.run(request('streams-beat', { member: 'a' }));
  group.nowMs = SESSION_TIMEOUT_MS;
  expect(group.refuse({ kind: 'deadline' }).records).not.toEqual([]);
  group.advanceTo(2 * SESSION_TIMEOUT_MS);
  expect(group.memberIds).toEqual([]);
});

it('reloads from the log after a failed conversion to a classic group', () => {
  const group = new Refusing();
  group.run(request('streams-beat', { member: 'a' }));
  group.run(request('streams-beat', { member: 'a', epoch: '-1' }));
  const refused = group.refuse(request('join', { client: 'x' }));
  expect(refused.records.map(({ kind }) => kind)).toContain('groupMetadata');
  expect(refused.mustLoadAgain).toBe(true);
});

it('expires a member whose ids were used before, in a consumer group whose write failed', () => {
  const group = new Refusing();
  group.refuse(request('beat', { member: 'a', topics: 't' }));
  group.advanceTo(1000);
  group.run(request('streams-beat', { member: 'a' }));
  expect(group.memberIds).toEqual(['a']);
  group.advanceTo(2 * SESSION_TIMEOUT_MS);
  expect(group.memberIds).toEqual([]);
});
