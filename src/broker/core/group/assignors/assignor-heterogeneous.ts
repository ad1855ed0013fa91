/**
 * The `uniform` assignor for members with different subscriptions. It assigns the free partitions, and then moves partitions
 * from the most loaded owners of each topic to its least loaded subscribers.
 *
 * It takes topics and members in the same order as Apache Kafka, so the results differ only where Kafka's random ids decide.
 * Like Kafka, it leaves an imbalance that only a chain of moves through a third member would remove.
 */
import type { Uuid } from '../../../../base/uuid.ts';
import type { AssignorInput, AssignorOutput } from './assignor.ts';
import { AssignmentDraft, subscribersByTopic } from './assignor-draft.ts';

/** Bounds the work of one assignment. The next assignment corrects any imbalance that remains. */
const BALANCING_PASSES_MAX = 16;

type Topic = {
  readonly topicId: Uuid;
  readonly partitionCount: number;
  /** The indexes of the members in the draft. */
  readonly subscribers: readonly number[];
};

export function assignHeterogeneous(input: AssignorInput): AssignorOutput {
  const draft = new AssignmentDraft(input);
  const topics = [...subscribersByTopic(draft.members)]
    .map(([topicId, subscribers]) => ({
      topicId,
      subscribers,
      partitionCount: input.partitionCountByTopic.get(topicId)!,
    }))
    .sort(heaviestFirst);
  for (const topic of topics) assignFreePartitions(draft, topic);
  for (let pass = 0, hasMoved = true; hasMoved && pass < BALANCING_PASSES_MAX; pass++) {
    hasMoved = false;
    for (const topic of topics) if (balance(draft, topic)) hasMoved = true;
  }
  return draft.finish();
}

/** The topics with fewer partitions for each subscriber, or with more subscribers, come later and even out the load. */
function heaviestFirst(a: Topic, b: Topic): number {
  const loadOf = (topic: Topic): number => topic.partitionCount / topic.subscribers.length;
  return loadOf(b) - loadOf(a) || a.subscribers.length - b.subscribers.length;
}

function assignFreePartitions(draft: AssignmentDraft, topic: Topic): void {
  const { topicId, partitionCount, subscribers } = topic;
  const receivers = leastLoaded(draft, subscribers);
  for (let partition = 0; partition < partitionCount; partition++) {
    if (!draft.isTaken(topicId, partition)) draft.give(receivers.next().value, topicId, partition);
  }
}

/** Returns whether a partition has moved. */
function balance(draft: AssignmentDraft, { topicId, subscribers }: Topic): boolean {
  const { sizes } = draft;
  const fewest = subscribers.reduce((size, index) => Math.min(size, sizes[index]!), Infinity);
  const owners = subscribers.filter(
    (index) => sizes[index]! - fewest >= 2 && draft.countOf(index, topicId) > 0,
  );
  for (const index of owners) draft.sortPartitions(index, topicId);
  const receivers = leastLoaded(draft, subscribers);
  for (const from of mostLoaded(draft, owners, topicId)) {
    const to = receivers.next().value;
    if (sizes[from]! - sizes[to]! < 2) break;
    draft.move(topicId, from, to);
  }
  return owners.length > 0;
}

/**
 * Yields the member with the fewest partitions, to which the caller then gives one. Among equals, the member that began
 * with fewer comes first.
 */
function* leastLoaded(
  { sizes }: AssignmentDraft,
  indexes: readonly number[],
): Generator<number, never> {
  const order = indexes.toSorted((a, b) => sizes[a]! - sizes[b]!);
  for (let level = sizes[order[0]!]!, end = 0; ; level++) {
    while (end < order.length && sizes[order[end]!]! <= level) end++;
    for (let i = 0; i < end; i++) yield order[i]!;
  }
}

/** The mirror image of `leastLoaded`. It ends when these owners have no partition of the topic left. */
function* mostLoaded(
  draft: AssignmentDraft,
  owners: readonly number[],
  topicId: Uuid,
): Generator<number, void> {
  const { sizes } = draft;
  const waiting = owners.toSorted((a, b) => sizes[a]! - sizes[b]!);
  let givers: number[] = [];
  while (givers.length > 0 || waiting.length > 0) {
    const level = sizes[givers[0] ?? waiting.at(-1)!]!;
    while (waiting.length > 0 && sizes[waiting.at(-1)!]! >= level) givers.push(waiting.pop()!);
    yield* givers;
    givers = givers.filter((index) => draft.countOf(index, topicId) > 0);
  }
}
