import { readFileSync } from 'node:fs';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { GroupCore } from '../../../../src/broker/coordinators/groups/group-shard.ts';
import type { TopicConfig } from '../../../../src/broker/core/config/topic-config.ts';
import type { GroupRequest } from '../../../../src/broker/core/group/group-command.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { commitCommand, fetchCommand, joinCommand, syncCommand } from './shard-commands.ts';
import { groupShardHarness } from './shard-harness.ts';

const heartbeatCommand: GroupRequest = {
  kind: 'heartbeat',
  ticket: 99,
  groupId: 'g',
  generationId: 1,
  memberId: 'm',
  groupInstanceId: null,
};

describe('a shard', () => {
  it('holds responses until their records are committed', () => {
    const bench = groupShardHarness();
    bench.load();
    expect(bench.shard.isActive).toBe(true);
    bench.submit(commitCommand(1, 5));
    bench.submit(fetchCommand(2));
    expect(bench.answers).toEqual([]);
    expect(bench.shard.openTickets).toBe(2);
    bench.commit();
    expect(bench.answers.map(({ ticket }) => ticket)).toEqual([1, 2]);
    expect(bench.responseTo(2)).toMatchObject({
      topics: [{ partitions: [{ committedOffset: 5 }] }],
    });
    bench.submit(fetchCommand(3));
    expect(bench.responseTo(3)).toBeDefined();
  });

  it('returns an assignment when it is committed', () => {
    const bench = groupShardHarness();
    bench.load();
    bench.submit(joinCommand(1));
    bench.commit();
    bench.deadline();
    bench.commit();
    const memberId = bench.responseTo(1)!['memberId'] as string;
    bench.submit(syncCommand(2, 1, memberId, Buffer.from('p0')));
    expect(bench.responseTo(2)).toBeUndefined();
    bench.commit();
    expect(bench.responseTo(2)).toMatchObject({ errorCode: 0, assignment: Buffer.from('p0') });
  });

  it('loads in slices, and meanwhile returns COORDINATOR_LOAD_IN_PROGRESS but accepts heartbeats', () => {
    const first = groupShardHarness();
    first.load();
    for (let i = 0; i < 5; i++) first.submit(commitCommand(i, i));
    const bench = groupShardHarness((log) => {
      log.batches.push(...first.log.batches);
      log.logEndOffset = first.log.logEndOffset;
      log.commit();
      log.readBatchesMax = 2;
      log.pendingReads = 1;
    });
    bench.load();
    expect(bench.shard.nextDeadlineMs(0)).toBe(Infinity);
    bench.submit(joinCommand(1));
    bench.submit(heartbeatCommand);
    expect(bench.responseTo(1)).toMatchObject({
      errorCode: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
    });
    expect(bench.responseTo(99)).toMatchObject({ errorCode: ErrorCode.NONE });
    let calls = 0;
    while (bench.shard.isLoading) {
      bench.load();
      calls++;
    }
    expect(calls).toBe(4);
    bench.submit(fetchCommand(2));
    expect(bench.responseTo(2)).toMatchObject({
      topics: [{ partitions: [{ committedOffset: 4 }] }],
    });
  });

  it('responds once to every pending request when it is dropped', () => {
    const bench = groupShardHarness();
    bench.load();
    bench.submit(joinCommand(1));
    bench.submit(commitCommand(2, 3));
    bench.shard.drop();
    expect(bench.responseTo(1)).toMatchObject({ errorCode: ErrorCode.NOT_COORDINATOR });
    expect(bench.responseTo(2)).toMatchObject({
      topics: [{ partitions: [{ errorCode: ErrorCode.NOT_COORDINATOR }] }],
    });
    bench.commit();
    bench.submit(heartbeatCommand);
    expect(bench.responseTo(99)).toMatchObject({ errorCode: ErrorCode.NOT_COORDINATOR });
    expect(bench.shard.openTickets).toBe(0);
  });

  it('discards the change of a failed append, and reloads the log', () => {
    const bench = groupShardHarness();
    bench.load();
    bench.submit(commitCommand(1, 5));
    bench.commit();
    bench.log.nextError = ErrorCode.RECORD_LIST_TOO_LARGE;
    bench.submit(commitCommand(2, 6));
    expect(bench.responseTo(2)).toMatchObject({
      topics: [{ partitions: [{ errorCode: ErrorCode.NOT_COORDINATOR }] }],
    });
    expect(bench.errors).toHaveLength(1);
    while (bench.shard.isLoading) bench.load();
    bench.submit(fetchCommand(3));
    expect(bench.responseTo(3)).toMatchObject({
      topics: [{ partitions: [{ committedOffset: 5 }] }],
    });
  });

  it('logs no error if it reloads only because too few replicas are in sync', () => {
    const bench = groupShardHarness();
    bench.load();
    const revert = vi.spyOn(GroupCore.prototype, 'revertSoftState').mockReturnValue(true);
    onTestFinished(() => revert.mockRestore());
    bench.log.isUnderMinIsr = true;
    bench.submit(commitCommand(1, 5));
    expect(bench.shard.isLoading).toBe(true);
    expect(bench.errors).toEqual([]);
  });

  it('rejects a record that is too large for the log, and stays active', () => {
    const bench = groupShardHarness();
    bench.load();
    bench.submit(commitCommand(1, 5));
    const join = { ...joinCommand(2), groupId: 'other' } as GroupRequest;
    bench.submit(join);
    bench.commit();
    bench.deadline();
    bench.commit();
    const memberId = bench.responseTo(2)!['memberId'] as string;
    const sync = (ticket: number, generationId: number, assignment: Buffer): GroupRequest =>
      syncCommand(ticket, generationId, memberId, assignment, 'other');
    bench.submit(sync(3, 1, Buffer.alloc(2_000_000)));
    expect(bench.responseTo(3)).toMatchObject({ errorCode: ErrorCode.UNKNOWN_SERVER_ERROR });
    bench.submit({ ...joinCommand(4, memberId), groupId: 'other' } as GroupRequest);
    expect(bench.responseTo(4)).toMatchObject({ errorCode: 0, generationId: 2 });
    bench.submit(sync(5, 2, Buffer.from('p0')));
    bench.commit();
    expect(bench.responseTo(5)).toMatchObject({ errorCode: 0, assignment: Buffer.from('p0') });
    bench.submit(fetchCommand(6));
    expect(bench.responseTo(6)).toMatchObject({
      topics: [{ partitions: [{ committedOffset: 5 }] }],
    });
    expect(bench.errors).toEqual([]);
  });

  it('rejects an oversized offset commit without changing its state', () => {
    const bench = groupShardHarness();
    bench.load();
    bench.log.partition.config = { maxMessageBytes: 100, segmentBytes: 1000 } as TopicConfig;
    bench.submit(commitCommand(1, 5));
    expect(bench.responseTo(1)).toMatchObject({
      topics: [{ partitions: [{ errorCode: ErrorCode.UNKNOWN_SERVER_ERROR }] }],
    });
    bench.submit(fetchCommand(2));
    expect(bench.responseTo(2)).toMatchObject({ topics: [] });
    expect(bench.log.batches).toEqual([]);
  });

  it('stops when its log goes offline', () => {
    const bench = groupShardHarness();
    bench.load();
    bench.submit(commitCommand(1, 5));
    bench.log.isOffline = true;
    bench.shard.advance(0, 0);
    expect(bench.responseTo(1)).toBeDefined();
    expect(bench.shard.isActive).toBe(false);
  });

  it('loads a log written by Apache Kafka 4.3.1, including transactions and other group types', () => {
    const bytes = readFileSync(
      new URL('../../../fixtures/groups/consumer-offsets-0.log', import.meta.url),
    );
    const bench = groupShardHarness((log) => {
      // The file's offsets start at 0 and have no gaps, so appending assigns the same offsets.
      log.append(bytes);
      log.commit();
    });
    while (bench.shard.isLoading) bench.load();
    expect(bench.errors).toEqual([]);
    bench.submit(fetchCommand(1, 'classic-g'));
    expect(bench.responseTo(1)).toMatchObject({
      topics: [{ name: 'in', partitions: [{ committedOffset: 7, metadata: 'meta' }] }],
    });
    bench.submit(fetchCommand(2, 'classic-group'));
    expect(bench.responseTo(2)).toMatchObject({
      topics: [
        {
          name: 'in',
          partitions: [
            { partitionIndex: 1, committedOffset: 0, committedLeaderEpoch: -1 },
            { partitionIndex: 0, committedOffset: 50, committedLeaderEpoch: 0 },
          ],
        },
        { name: 'txn', partitions: [{ committedOffset: 36 }] },
      ],
    });
    bench.submit({ kind: 'listGroups', ticket: 3, statesFilter: [], typesFilter: [] });
    const groups = bench.responseTo(3)!['groups'] as { groupId: string; groupState: string }[];
    expect(groups.map(({ groupId, groupState }) => `${groupId} ${groupState}`).sort()).toEqual([
      'classic-g Empty',
      'classic-group Empty',
      'consumer-group Empty',
    ]);
  });
});
