/** Tests groups whose partitions are led by other brokers, so that this broker does not know their offsets. */
import { expect, it } from 'vitest';
import type { GroupStatus } from '../../../../src/broker/core/group/group-status.ts';
import { fetchActivityOf } from '../../../../src/broker/core/why/fetch-activity.ts';
import { whyGroup } from '../../../../src/broker/core/why/why-group.ts';
import type { WhyView } from '../../../../src/broker/core/why/why-view.ts';

const ELSEWHERE: WhyView = {
  findLikelyTopic: () => null,
  partitionCountOf: () => 1,
  findPartition: (topic, partition) => ({
    topic,
    partition,
    leaderId: 2,
    replicas: [2],
    isr: [2],
    minInsyncReplicas: 1,
    maxMessageBytes: 1_048_588,
    directoryError: null,
    led: null,
  }),
  findOpenTransaction: () => null,
  fetchActivityOf: () => fetchActivityOf([]),
  deliveriesOf: () => [],
  redeliveredTo: () => [],
};

const EMPTY: GroupStatus = {
  groupId: 'billing',
  protocol: 'offsets',
  state: 'Empty',
  stateMs: null,
  gatheringEndsInMs: null,
  expected: [],
  problem: null,
  members: [],
  hasQuickRestart: false,
  offsets: [{ topic: 'orders', partition: 0, offset: 7 }],
};

it('does not say that an empty share group lacks committed offsets', () => {
  const { sentence } = whyGroup(ELSEWHERE, { ...EMPTY, protocol: 'share', offsets: [] });
  expect(sentence).toBe('billing has no members');
});

it('does not report zero lag for a partition that another broker leads', () => {
  expect(whyGroup(ELSEWHERE, EMPTY)).toEqual({
    kind: 'group',
    name: 'billing',
    sentence: 'billing has no members; its lag on 1 partition is known only to another broker',
    reasons: [],
    about: ['orders'],
  });
});
