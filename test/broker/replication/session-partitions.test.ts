import { describe, expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { randomUuid } from '../../../src/base/uuid.ts';
import { SessionPartitions } from '../../../src/broker/replication/session-partitions.ts';
import { fetchPartition } from '../coordinators/shards/fetch-partition.ts';

function order(partitions: SessionPartitions): string[] {
  return [...partitions.values()].map((it) => `${it.topic}-${it.partitionIndex}`);
}

describe('SessionPartitions', () => {
  it('iterates in insertion order, with partitions that were served moved to the end', () => {
    const partitions = new SessionPartitions();
    const first = fetchPartition('a', 0);
    for (const it of [first, fetchPartition('b', 0), fetchPartition('a', 1)]) partitions.add(it);
    partitions.moveToEnd(first);
    expect(order(partitions)).toEqual(['b-0', 'a-1', 'a-0']);
  });

  it('finds a partition by topic ID or by name, whichever it was added with', () => {
    const topicId = randomUuid(new Prng(1));
    const partitions = new SessionPartitions();
    const byId = { ...fetchPartition('a', 3), topicId };
    const byName = fetchPartition('a', 3);
    partitions.add(byId);
    partitions.add(byName);
    expect(partitions.find('', topicId, 3)).toBe(byId);
    expect(partitions.find('a', byName.topicId, 3)).toBe(byName);
    expect(partitions.find('a', byName.topicId, 4)).toBeUndefined();
  });

  it('does not restore a removed partition', () => {
    const partitions = new SessionPartitions();
    const gone = fetchPartition('a', 0);
    partitions.add(gone);
    partitions.remove('a', gone.topicId, 0);
    partitions.remove('a', gone.topicId, 0);
    partitions.moveToEnd(gone);
    expect(partitions.size).toBe(0);
    expect(partitions.find('a', gone.topicId, 0)).toBeUndefined();
  });

  it('keeps only the last entry of a partition that was added twice', () => {
    const partitions = new SessionPartitions();
    const last = { ...fetchPartition('a', 0), fetchOffset: 7 };
    partitions.add(fetchPartition('a', 0));
    partitions.add(last);
    expect([...partitions.values()]).toEqual([last]);
  });
});
