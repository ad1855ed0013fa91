/** Tells a helper when the brokers' state of a topic or a group has changed, so that it need not poll with requests. */
import { hash } from 'node:crypto';
import {
  GROUP_METADATA_TOPIC_NAME,
  SHARE_GROUP_STATE_TOPIC_NAME,
} from '../../base/internal-topics.ts';
import type { ProcessView } from '../../broker/inspect/process-view.ts';
import type { Partition } from '../../broker/replication/partition.ts';
import { nowMs } from '../../platform/real-time.ts';
import { sleep, waitAtMost } from '../../platform/timers.ts';
import type { PositionTracker } from '../groups/position-tracker.ts';
import { type AwaitChange, POLL_INTERVAL_MS, type Watched } from '../wait.ts';

export type TickingProcess = ProcessView & {
  /** Resolves after the broker's next tick, or when it has stopped. It does not wake the broker. */
  nextTick(): Promise<void>;
};

export function localChanges(
  running: () => readonly TickingProcess[],
  positions: PositionTracker,
): AwaitChange {
  return async ({ since, timeoutMs = 0, ...watched }) => {
    const endMs = nowMs() + timeoutMs;
    for (;;) {
      const startMs = nowMs();
      const processes = running();
      const members = watched.group === undefined ? [] : positions.membersOf(watched.group);
      const state = [
        processes.map((it) => stateOf(it, watched)),
        members.map((member) => ({ ...member, idleMs: member.idleMs > 0 })),
      ];
      const version = hash('sha256', JSON.stringify(state));
      if (version !== since || nowMs() >= endMs) return version;
      const tick = Promise.race(processes.map((it) => it.nextTick()));
      // A busy broker ticks thousands of times a second, and a topic can have thousands of partitions.
      const restMs = Math.min(2 + 20 * (nowMs() - startMs), POLL_INTERVAL_MS);
      await Promise.all([waitAtMost(tick, endMs - nowMs()), sleep(restMs)]);
    }
  };
}

/** Returns everything on which a broker's responses about the topic or the group depend. */
function stateOf(process: ProcessView, { topic, group }: Watched): unknown {
  const { broker, isServing, isStopping } = process;
  if (broker === null || !isServing || isStopping) return null;
  const { groups, partitions, sharePartitions } = broker;
  const logsOf = (name: string): unknown => partitions.findTopic(name)?.map(logState);
  const aclIds = [...broker.metadata.image.acls.keys()];
  if (group === undefined) return [aclIds, logsOf(topic ?? '')];
  const status = groups.statusOf(group, process.nowMs(), process.wallMs());
  const { members = [], offsets = [] } = status ?? {};
  const shares = [...sharePartitions.values()].filter(({ groupId }) => groupId === group);
  const read = [
    ...offsets,
    ...members.flatMap(({ assignment }) => assignment),
    ...shares.map(({ partition }) => partition),
  ];
  const topics = new Set(read.map((it) => it.topic));
  if (status?.protocol === 'share') topics.add(SHARE_GROUP_STATE_TOPIC_NAME);
  // A change of the group is visible once its records in this partition are committed.
  const shard = partitions.findTopic(GROUP_METADATA_TOPIC_NAME)?.[groups.topic.partitionFor(group)];
  return [
    aclIds,
    status?.state,
    members.map(({ memberId, assignment }) => [memberId, assignment]),
    shares.map(({ state }) => state === null),
    shard && logState(shard),
    [...topics].map(logsOf),
  ];
}

/** A restore and a power cut raise the leader epoch. An append counts once it is committed. */
function logState({ topicId, leaderEpoch, log }: Partition): unknown {
  const offsets = [log?.logStartOffset, log?.lastStableOffset, log?.highWatermark];
  return [topicId, leaderEpoch, log?.cleanedEndOffset, offsets];
}
