/** The crashes of Kafka's group and share coordinators that have no entry of their own. They are never imitated. */
import type { Accepted } from './entry.ts';
import { CRASH } from './share-history.ts';

export const CRASH_DIFFERENCES: readonly Accepted[] = [
  {
    name: 'coordinator-crash',
    reason:
      'Kafka crashes on some rare states of a group, such as an upgrade with a partition that a recreated topic lacks, or a start offset within an aborted batch. Odradek serves the request.',
    manual: 'A group has a rare state on which',
    apis: [
      'ConsumerGroupHeartbeat',
      'StreamsGroupHeartbeat',
      'ShareGroupHeartbeat',
      'ShareFetch',
      'ShareAcknowledge',
    ],
    paths: ['errorCode', 'responses.partitions.errorCode'],
    values: [[CRASH, 'NONE']],
    when: () => true,
    endsSequence: true,
  },
];
