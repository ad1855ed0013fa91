/** Finds the work that a jump of the clock has made due in a broker, and that it has yet to finish. */
import type { Broker } from '../../broker/broker.ts';
import { TransactionStatus } from '../../broker/core/transaction/transaction-hard.ts';

/** `progress` changes as long as the work advances. */
export type DueWork = { readonly text: string; readonly progress: number };

/** Returns a function that finds one kind of unfinished work. Work that clients cause after this call does not count. */
export type WatchWork = (broker: Broker) => () => DueWork | null;

/** In this order, because an open transaction holds back compaction, and only a closed segment is uploaded. */
export const WATCHES: readonly WatchWork[] = [watchCoordinators, watchAborts, watchLogs, watchTier];

/** A broker that is down does no work, so its partitions and its groups first need their new leaders. */
export function watchFailover(findDownIds: () => readonly number[]): WatchWork {
  return (broker) => () => {
    const downIds = findDownIds();
    for (const { name, partitions } of downIds.length === 0
      ? []
      : broker.image.topicsByName.values()) {
      const index = partitions.findIndex(({ leader }) => downIds.includes(leader));
      if (index < 0) continue;
      const text = `broker ${partitions[index]!.leader} is down, and no controller has moved ${name}-${index}`;
      // An active controller fences the broker when its session expires.
      return { text, progress: broker.quorum.hasLiveLeader ? broker.nowMs : 0 };
    }
    return null;
  };
}

/**
 * Retention stops at the high watermark, which a new leader learns from its followers' fetches. A leader that is cut off
 * never does, and only the other brokers know that it has been replaced.
 */
export function watchNewLeaders(findBrokers: () => readonly Broker[]): WatchWork {
  return (broker) => () => {
    for (const it of broker.partitions.values()) {
      if (it.leader === null || !it.isHighWatermarkBelowEpochStart || it.isUnderMinIsr) continue;
      const brokers = findBrokers();
      const isReplaced = brokers.some(({ image, config }) => {
        const known = image.topicsByName.get(it.topic)?.partitions[it.partitionIndex];
        if (known === undefined || known.leaderEpoch <= it.leaderEpoch) return false;
        // The successor itself must know, so that its own wait has begun.
        return known.leader < 0 || (known.leader === config.nodeId && known.leader !== it.leaderId);
      });
      if (isReplaced) continue;
      const text = `the new leader of ${it.topic}-${it.partitionIndex} waits for its followers`;
      // An active controller removes a follower that does not fetch from the ISR, and fences a leader that is cut off.
      const hasController = brokers.some(({ quorum }) => quorum.hasLiveLeader);
      return { text, progress: hasController ? broker.nowMs : 0 };
    }
    return null;
  };
}

function watchCoordinators(broker: Broker): () => DueWork | null {
  const { groups, transactions } = broker;
  return () => {
    if (groups.isLoading || transactions.isLoading)
      return { text: 'a coordinator is still loading', progress: 0 };
    if (!groups.hasDueTimer(broker.nowMs) && !transactions.hasDueTimer(broker.nowMs)) return null;
    return { text: 'offsets or transactions are still expiring', progress: broker.nowMs };
  };
}

function watchAborts({ transactions }: Broker): () => DueWork | null {
  const findAborting = (): string[] =>
    [...transactions.metadata()].flatMap(([id, { status }]) =>
      status === TransactionStatus.PREPARE_ABORT ? [id] : [],
    );
  let ids = new Set(findAborting());
  return () => {
    ids = new Set(findAborting().filter((id) => ids.has(id)));
    const [id] = ids;
    if (id === undefined) return null;
    return { text: `the abort of transaction ${id} is not committed`, progress: ids.size };
  };
}

function watchLogs({ logs }: Broker): () => DueWork | null {
  return () => {
    const { catchUp, stepCount } = logs.housekeeping;
    const [log] = catchUp.endOffsets.keys();
    if (log === undefined) return null;
    const others = catchUp.endOffsets.size - 1;
    const place = `${log.topic}-${log.partition}${others > 0 ? ` and ${others} more` : ''}`;
    const state = logs.pendingIoCount > 0 ? 'waits for the disk' : 'has not finished';
    return { text: `retention or compaction of ${place} ${state}`, progress: stepCount };
  };
}

function watchTier({ tier }: Broker): () => DueWork | null {
  const text = 'an upload to the remote tier, or a deletion there, has not finished';
  return () => (tier?.hasDueJobs === true ? { text, progress: tier.doneJobCount } : null);
}
