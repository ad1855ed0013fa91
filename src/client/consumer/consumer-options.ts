import type { CommittedOffset } from '../committed-offsets.ts';
import type { MemberOptions } from '../group/member.ts';
import type { PartitionWithLeader, Position, TopicPartition } from '../partition-offsets.ts';
import type { OutOfRangeError } from './consumer-errors.ts';
import type { FetchOptions } from './fetcher.ts';

export type LogEnd = 'earliest' | 'latest';

export type ConsumerOptions = FetchOptions &
  MemberOptions & {
    /**
     * `group.id`, which is required to subscribe and to commit. If it is set, manually assigned partitions also start
     * at the group's committed offsets.
     */
    readonly groupId?: string | undefined;
    /** `group.protocol`: `consumer` is the protocol of KIP-848, which needs Kafka 4.0. Default: `classic`. */
    readonly groupProtocol?: 'classic' | 'consumer';
    /**
     * `auto.offset.reset`: where to start if a partition has no committed offset or its position is out of range. With
     * `earliest` or `latest`, the consumer also recovers from a log truncation, by resuming where the log diverged,
     * and reads a recreated topic from its start. With `none`, the default, `poll` throws in all these cases.
     */
    readonly offsetReset?: LogEnd | 'none';
    /** Called when `offsetReset` moves a position that is not in the log. Records may then be skipped or repeated. */
    readonly onOffsetReset?: (cause: OutOfRangeError) => void;
    /**
     * Called when a partition that has resumed at a committed or a given offset first passes offsets that compaction has
     * removed. They may have had tombstones. A consumer with this option cannot use `takeGap`.
     */
    readonly onGap?: (partition: TopicPartition) => void;
    /**
     * Chooses the positions of newly assigned partitions, in place of the committed offsets and
     * `offsetReset`. `committed` is keyed by `topicPartitionKey`. An omitted partition is passed again later.
     */
    readonly findStart?: (
      partitions: readonly PartitionWithLeader[],
      committed: ReadonlyMap<string, CommittedOffset>,
    ) => Promise<readonly Position[]>;
    /** How often a subscription is checked for new topics and partitions. Default: 30 s. */
    readonly metadataMaxAgeMs?: number;
    /** Whether subscribing to a missing topic asks the broker to create it. Default: false. */
    readonly allowAutoTopicCreation?: boolean;
  };
