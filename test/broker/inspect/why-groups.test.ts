/** Explanations of groups that are waiting, that have caught up, or whose position this broker does not know. */
import { expect, it } from 'vitest';
import { FETCH_BY_NAME, fetchRequest } from '../../simulator/topics.ts';
import { createSimTopic } from '../../support/create-topic.ts';
import { subscription } from '../core/group/subscription-bytes.ts';
import { findCoordinator, NamedClient, start, why } from './named-client.ts';

it('reports the position of a group, or that it is unknown', () => {
  const sim = start();
  createSimTopic(sim, sim.connect(), 'orders');
  findCoordinator(sim, 'billing');
  new NamedClient(sim, 'writer').produce('orders', 0, ['a', 'b']);
  const reader = new NamedClient(sim, 'reader');
  const memberEpoch = reader.heartbeat('billing', 0, ['orders']);
  reader.request('Fetch', FETCH_BY_NAME, fetchRequest('orders', 0, 0));
  expect(why(sim, 'billing')).toEqual({
    cause: null,
    sentence: 'billing is consuming orders-0 from offset 0, with 2 unread records',
  });
  reader.request('Fetch', FETCH_BY_NAME, fetchRequest('orders', 0, 2));
  const done = 'billing has 1 member and is caught up, waiting for new records';
  expect(why(sim, 'billing')).toEqual({ cause: null, sentence: done });
  // Another client with the same id reads the partition too, and either could be the member.
  new NamedClient(sim, 'reader').request('Fetch', FETCH_BY_NAME, fetchRequest('orders', 0, 1));
  expect(why(sim, 'billing')).toEqual({
    cause: null,
    sentence: 'billing has 1 member; its position in 1 partition is not known yet',
  });
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset: 2 }] }];
  const commit = { groupId: 'billing', memberId: 'reader-id', topics };
  reader.request('OffsetCommit', 9, { ...commit, generationIdOrMemberEpoch: memberEpoch });
  expect(why(sim, 'billing')).toEqual({ cause: null, sentence: done });
});

it('explains a group with more members than partitions', () => {
  const sim = start();
  createSimTopic(sim, sim.connect(), 'orders');
  findCoordinator(sim, 'billing');
  const [first, second] = ['a', 'b'].map((name) => new NamedClient(sim, name));
  let epoch = first!.heartbeat('billing', 0, ['orders']);
  let secondEpoch = second!.heartbeat('billing', 0, ['orders']);
  sim.runFor(6000);
  epoch = first!.heartbeat('billing', epoch, null);
  secondEpoch = second!.heartbeat('billing', secondEpoch, null);
  expect(secondEpoch).toBe(epoch);
  expect(why(sim, 'billing')).toEqual({
    cause: 'noPartitionLeft',
    sentence:
      'b-id of billing has no partitions: 1 partition is assigned to 1 other member, and a partition has only one consumer in a group',
  });
});

it('explains a member that does not revoke reassigned partitions', () => {
  const sim = start();
  const topicId = createSimTopic(sim, sim.connect(), 'orders', 2);
  findCoordinator(sim, 'billing');
  const [first, second] = ['a', 'b'].map((name) => new NamedClient(sim, name));
  const both = { topicPartitions: [{ topicId, partitions: [0, 1] }] };
  const epoch = first!.heartbeat('billing', 0, ['orders']);
  first!.heartbeat('billing', epoch, null, both);
  second!.heartbeat('billing', 0, ['orders']);
  sim.runFor(6000);
  first!.heartbeat('billing', epoch, null, both);
  sim.runFor(3000);
  expect(why(sim, 'billing')).toEqual({
    cause: 'rebalance',
    sentence:
      'billing is rebalancing: member a-id has not revoked the partitions that were reassigned to other members: ' +
      'it is alive; the rebalance continues without it in 57 s',
  });
});

it('explains a member that was assigned an id and has not rejoined with it', () => {
  const sim = start();
  createSimTopic(sim, sim.connect(), 'orders');
  findCoordinator(sim, 'billing');
  const join = {
    ...{ groupId: 'billing', sessionTimeoutMs: 45_000, rebalanceTimeoutMs: 300_000 },
    ...{ memberId: '', protocolType: 'consumer' },
    protocols: [{ name: 'range', metadata: subscription(['orders']) }],
  };
  const reader = new NamedClient(sim, 'reader');
  const joined = reader.request('JoinGroup', 3, join);
  const { generationId } = joined;
  reader.request('SyncGroup', 3, { groupId: 'billing', generationId, memberId: joined.memberId });
  const { memberId } = new NamedClient(sim, 'lost').request('JoinGroup', 5, join);
  new NamedClient(sim, 'another').send('JoinGroup', 3, join);
  reader.send('JoinGroup', 3, { ...join, memberId: joined.memberId });
  sim.runFor(15_000);
  expect(why(sim, 'billing')).toEqual({
    cause: 'rebalance',
    sentence: `billing is waiting for ${memberId}, which was assigned this member id but has not rejoined (timeout in 30 s)`,
  });
});

it('quotes names from users without interpreting them', () => {
  const sim = start();
  const name = '<img src=x onerror=alert(1)>';
  findCoordinator(sim, name);
  new NamedClient(sim, name).heartbeat(name, 0, ['orders']);
  expect(why(sim, name).sentence).toBe(
    `group "${name}" requests topic orders, which does not exist: create the topic`,
  );
});

it('explains a group without members, and the offset where the next member resumes', () => {
  const sim = start();
  const admin = sim.connect();
  createSimTopic(sim, admin, 'orders');
  findCoordinator(sim, 'billing');
  const writer = new NamedClient(sim, 'writer');
  writer.produce('orders', 0, ['a', 'b', 'c', 'd']);
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset: 1 }] }];
  const commit = { groupId: 'billing', memberId: '', generationIdOrMemberEpoch: -1, topics };
  writer.request('OffsetCommit', 8, commit);
  const { cause, sentence } = why(sim, 'billing');
  expect(cause).toBe('noMembers');
  expect(sentence).toMatch(
    /^billing has had no members for .+ s: the next member resumes at offset 1 of orders-0, which ends at 4$/,
  );
  const partitions = [{ partitionIndex: 0, offset: 3 }];
  sim.request(admin, 'DeleteRecords', 2, {
    topics: [{ name: 'orders', partitions }],
    timeoutMs: 1000,
  });
  expect(why(sim, 'billing').sentence).toContain(
    ': the next member resumes according to auto.offset.reset, ' +
      'because orders-0 now starts at offset 3 and the committed offset is 1',
  );
  sim.request(admin, 'DeleteRecords', 2, {
    topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, offset: 4 }] }],
    timeoutMs: 1000,
  });
  expect(why(sim, 'billing').sentence).toBe(
    'billing has no members and nothing to read: deletion has removed 3 unread records',
  );
});
