/** The transcript commands for share groups. */
import type { GroupCommand } from '../../../../src/broker/core/group/group-command.ts';
import type { SharePartitionRef } from '../../../../src/broker/core/group/share/share-command.ts';
import { topicIdOf } from './fake-cluster.ts';
import type { TranscriptLine } from './transcript-requests.ts';

export const SHARE_TRANSCRIPT_REQUESTS: Readonly<
  Record<string, (line: TranscriptLine) => GroupCommand>
> = {
  /**
   * A joining heartbeat subscribes to `topics` (default `t`). A later one sends a subscription only if the line has
   * one.
   */
  'share-beat': (line) => {
    const memberEpoch = line.number('epoch', 0);
    const names = line.list('topics', 't');
    return {
      kind: 'shareHeartbeat',
      ticket: line.ticket,
      clientId: line.text('client', 'c'),
      clientHost: '/127.0.0.1',
      groupId: line.groupId,
      memberId: line.memberId(),
      memberEpoch,
      rackId: line.find('rack'),
      subscribedTopicNames: memberEpoch === 0 || line.has('topics') ? names : null,
    };
  },

  'describe-share': (line) => ({
    kind: 'shareDescribe',
    ticket: line.ticket,
    groupId: line.groupId,
    authorizedOperations: 0,
  }),

  'share-initialized': (line) => ({
    kind: 'shareInitialized',
    ticket: line.ticket,
    groupId: line.groupId,
    initialized: line.list('done').flatMap(partitionsOf),
    failed: line.list('failed').flatMap(partitionsOf),
  }),

  'share-states': (line) => ({
    kind: 'shareListStates',
    ticket: line.ticket,
    groupId: line.groupId,
  }),

  /** Each entry of `offsets` is topic:partition:offset, as in `t:0:17`. */
  'share-alter': (line) => ({
    kind: 'shareAlterOffsets',
    ticket: line.ticket,
    groupId: line.groupId,
    topics: line.list('offsets').map((part) => {
      const [topicName = '', partitionIndex, startOffset] = part.split(':');
      const partitions = [
        { partitionIndex: Number(partitionIndex), startOffset: Number(startOffset) },
      ];
      return { topicName, partitions };
    }),
  }),

  'share-delete': (line) => ({
    kind: 'shareDeleteOffsets',
    ticket: line.ticket,
    groupId: line.groupId,
    topicNames: line.list('topics', 't'),
  }),

  'share-states-deleted': (line) => ({
    kind: 'shareStatesDeleted',
    ticket: line.ticket,
    groupId: line.groupId,
    topicIds: line.list('topics', 't').map(topicIdOf),
  }),
};

/** Parses a topic with its partitions, as in `t:0+1`. */
function partitionsOf(part: string): SharePartitionRef[] {
  const [topic = '', partitions = ''] = part.split(':');
  return partitions
    .split('+')
    .map((partition) => ({ topicId: topicIdOf(topic), partition: Number(partition) }));
}
