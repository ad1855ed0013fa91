/**
 * Finds the records of later tests in a suite that shares one consumer group. The broker cannot see where a test ends, so
 * each delivery of new records after the first one is a round, which gets a fault of its own.
 */
import { groupBy } from '../../../base/collections/maps.ts';
import type { QueuedResponse } from '../../../broker/node/response-queue.ts';
import { topicPartitionKey } from '../../../client/partition-offsets.ts';
import type { FetchResponse } from '../../../protocol/generated/fetch.ts';
import { endOffsetOf } from '../../../protocol/records/end-offset.ts';
import { partitionNameOf } from '../../audit/watch.ts';
import { partitionsOf, type SeenRequest } from '../../faults/seen-request.ts';
import type { ApplicationPlan } from '../../verdict/faults/chaos-kinds.ts';
import { LATER_ROUNDS_MAX, scopeOf } from '../../verdict/faults/fault.ts';
import type { ChaosFault } from '../../verdict/faults/fault-text.ts';
import type { ChaosContext } from './application-chaos.ts';

/** The reach of a repeat, from the least to the most that it shows. */
const REACHES = ['fetched', 'committed', 'settled'] as const;
const ROUND_SEPARATOR = '/';

type Stream = {
  roundCount: number;
  /** Whether a later delivery of new records has begun no round. */
  isPartial: boolean;
  /** The offset after the records that each partition has delivered so far. */
  readonly ends: Map<string, number>;
};

export class LaterRounds {
  private readonly streams: Map<string, Stream> = new Map();
  /** The number of writes that `takeWrite` has selected, for each topic that has had its first delivery. */
  private readonly writeCounts: Map<string, number> = new Map();
  private readonly onGap: (sentence: string) => void;

  constructor(onGap: (sentence: string) => void) {
    this.onGap = onGap;
  }

  /**
   * Returns the plan of the round that a delivery up to `ends` begins, or null if it begins none. A group has one round
   * at a time, so new records get none while it `isRewinding`, even if they share a response with the repeat.
   */
  takeDelivery(
    plan: ApplicationPlan,
    topic: string,
    ends: ReadonlyMap<string, number>,
    isRewinding: boolean,
  ): ApplicationPlan | null {
    const stream = this.streams.get(plan.id);
    if (stream === undefined) {
      this.streams.set(plan.id, { roundCount: 0, isPartial: false, ends: new Map(ends) });
      this.writeCounts.set(topic, this.writeCounts.get(topic) ?? 0);
      return null;
    }
    const fresh = [...ends].filter(([name, it]) => it > (stream.ends.get(name) ?? -1));
    if (fresh.length === 0) return null;
    for (const [name, end] of fresh) stream.ends.set(name, end);
    if (!isRewinding && ++stream.roundCount <= LATER_ROUNDS_MAX)
      return { ...plan, id: `${plan.id}${ROUND_SEPARATOR}${stream.roundCount}` };
    stream.isPartial = true;
    if (!isRewinding)
      this.onGap(`only the first ${LATER_ROUNDS_MAX} later deliveries of ${topic} were repeated`);
    return null;
  }

  /** Returns whether a write to the topic may begin a round, so that its acknowledgement should wait. */
  takeWrite(topic: string): boolean {
    const count = this.writeCounts.get(topic);
    if (count === undefined || count >= LATER_ROUNDS_MAX) return false;
    this.writeCounts.set(topic, count + 1);
    return true;
  }

  /** Lists the rounds of each stream as one fault. It has arrived if any round has, and reaches as far as the least of them. */
  merge(rounds: readonly ChaosFault[]): ChaosFault[] {
    return [...groupBy(rounds, ({ id }) => id.split(ROUND_SEPARATOR)[0]!)].map(([id, own]) => {
      const arrived = own.filter((it) => !it.isIncomplete);
      const isPending = own.some((it) => it.isPending) || undefined;
      if (arrived.length === 0) return { ...own[0]!, id, isPending };
      return {
        ...arrived[0]!,
        id,
        isPending,
        isPartial: this.streams.get(id)?.isPartial || undefined,
        text: arrived.map(({ text }) => text).join(' '),
        reach: REACHES.find((it) => own.some(({ reach = 'fetched' }) => reach === it))!,
        heldMs: Math.max(...arrived.map(({ heldMs = 0 }) => heldMs)),
        mayHaveStopped: own.some((it) => it.mayHaveStopped),
        mayChangeBatches: own.some((it) => it.mayChangeBatches),
      };
    });
  }
}

/** Returns the offset after the last record that a Fetch response delivers, for each partition of a topic. */
export function deliveredEnds(
  seen: SeenRequest,
  answer: QueuedResponse,
  topic: string,
): Map<string, number> {
  const { responses = [] } = (
    answer.kind === 'response' ? answer.response : {}
  ) as Partial<FetchResponse>;
  return new Map(
    responses.flatMap((data) =>
      data.partitions.flatMap(({ partitionIndex, records }) => {
        const name = partitionNameOf(seen.node, data, partitionIndex);
        return name.topic === topic
          ? [[topicPartitionKey(name), endOffsetOf(records)] as const]
          : [];
      }),
    ),
  );
}

/** Selects the writes of input that a control delays: the first to each topic, or with `isLater`, those after it. */
export class InputWrites {
  private readonly context: ChaosContext;
  private readonly counts: Map<string, number> = new Map();

  constructor(context: ChaosContext) {
    this.context = context;
  }

  /** Returns the topic of a Produce request if the request is selected, or else null. */
  take(seen: SeenRequest): string | null {
    const { aim, fault } = this.context;
    const topic = partitionsOf(seen)[0]?.topic;
    if (topic === undefined || !aim?.hitsTopic(topic)) return null;
    const round = this.counts.get(topic) ?? 0;
    this.counts.set(topic, round + 1);
    const isSelected = scopeOf(fault).isLater
      ? round > 0 && round <= LATER_ROUNDS_MAX
      : round === 0;
    return isSelected ? topic : null;
  }
}
