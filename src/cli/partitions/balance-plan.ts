/**
 * Plans `odradek partitions balance`: spreads replicas and preferred leaders evenly over brokers, and moves few replicas.
 * It counts replicas, not bytes. Each partition ends up on as many racks as possible, which takes precedence over an
 * even spread. The plan is deterministic, so a preview shows what `--execute` does.
 */
import type { Assignment } from './cluster-state.ts';

export type PlanBroker = { readonly nodeId: number; readonly rack: string | null };

type Draft = { readonly topic: string; readonly partition: number; replicas: number[] };

/** Decides whether a replica of `topic` should move between two brokers. */
type MoveRule = (topic: string, from: number, to: number) => boolean;

/**
 * Returns the new replicas of each partition, in the order of `current`. There must be at least as many brokers as a
 * partition has replicas.
 *
 * @param replicationFactor The new replication factor of all partitions. By default each keeps its own.
 */
export function planBalance(
  current: readonly Assignment[],
  brokers: readonly PlanBroker[],
  replicationFactor?: number,
): Assignment[] {
  const layout = new Layout(brokers);
  const drafts = current.map((assignment) => layout.keep(assignment));
  const factorOf = (at: number): number => replicationFactor ?? current[at]!.replicas.length;
  drafts.forEach((draft, at) => {
    layout.shrink(draft, factorOf(at));
  });
  drafts.forEach((draft, at) => {
    layout.grow(draft, factorOf(at));
  });
  // Taking the first partition of every topic, then the second, and so on, keeps one topic from supplying all moves.
  layout.spread([...drafts].sort((a, b) => a.partition - b.partition));
  spreadLeaders(drafts, brokers);
  return drafts;
}

class Counts<Key> {
  private readonly counts: Map<Key, number> = new Map();

  of(key: Key): number {
    return this.counts.get(key) ?? 0;
  }

  add(key: Key, change: number): void {
    this.counts.set(key, this.of(key) + change);
  }
}

/** The number of replicas on each broker, overall and by topic, while a plan is made. */
class Layout {
  private readonly rackById: ReadonlyMap<number, string | null>;
  private readonly ids: readonly number[];
  private readonly rackCount: number;
  private readonly replicas: Counts<number> = new Counts();
  private readonly ofTopics: Counts<string> = new Counts();

  constructor(brokers: readonly PlanBroker[]) {
    this.rackById = new Map(brokers.map(({ nodeId, rack }) => [nodeId, rack]));
    this.ids = [...this.rackById.keys()].sort((a, b) => a - b);
    this.rackCount = this.racksOf(this.ids);
  }

  /** Returns a draft with those replicas of the partition that are on the plan's brokers. */
  keep({ topic, partition, replicas }: Assignment): Draft {
    const kept = replicas.filter((id) => this.rackById.has(id));
    for (const id of kept) this.count(topic, id, 1);
    return { topic, partition, replicas: kept };
  }

  /** Removes replicas beyond `factor`, and replicas that must make room for a missing rack. */
  shrink(draft: Draft, factor: number): void {
    const missingRacks = (): number =>
      Math.max(0, Math.min(factor, this.rackCount) - this.racksOf(draft.replicas));
    while (draft.replicas.length + missingRacks() > factor) {
      const without = (id: number): number[] => draft.replicas.filter((other) => other !== id);
      const [id] = [...draft.replicas]
        .reverse()
        .sort(
          (a, b) =>
            this.racksOf(without(b)) - this.racksOf(without(a)) || this.compare(draft.topic, b, a),
        );
      this.count(draft.topic, id!, -1);
      draft.replicas = without(id!);
    }
  }

  /** Adds replicas up to `factor`: on a rack that has none if possible, and on the broker with the fewest replicas. */
  grow(draft: Draft, factor: number): void {
    while (draft.replicas.length < factor) {
      const racksWith = (id: number): number => this.racksOf([...draft.replicas, id]);
      const [id] = this.ids
        .filter((it) => !draft.replicas.includes(it))
        .sort((a, b) => racksWith(b) - racksWith(a) || this.compare(draft.topic, a, b));
      this.count(draft.topic, id!, 1);
      draft.replicas.push(id!);
    }
  }

  /**
   * Moves replicas until no move would make two brokers more equal. The first rules move replicas only from above the
   * average to below it, so that no broker gives up a replica and later receives another.
   */
  spread(drafts: readonly Draft[]): void {
    const average = drafts.reduce((sum, it) => sum + it.replicas.length, 0) / this.ids.length;
    const count = (id: number): number => this.replicas.of(id);
    const crosses =
      (level: number): MoveRule =>
      (_, from, to) =>
        count(from) > level && count(to) < level;
    const isUneven: MoveRule = (_, from, to) => count(from) > count(to) + 1;
    const fills: MoveRule = (topic, from, to) =>
      count(from) > Math.ceil(average) && crosses(Math.floor(average))(topic, from, to);
    for (const rule of [
      fills,
      crosses(Math.ceil(average)),
      crosses(Math.floor(average)),
      isUneven,
    ]) {
      // Prefer the moves that also even out the replicas of their own topic.
      for (const gapMin of [2, 1, -Infinity]) {
        const narrowed: MoveRule = (topic, from, to) =>
          rule(topic, from, to) && this.ofTopic(topic, from) - this.ofTopic(topic, to) >= gapMin;
        while (drafts.filter((draft) => this.moveOne(draft, narrowed)).length > 0);
      }
    }
  }

  /** Moves one replica of the partition, a follower if possible. Returns false if `rule` and the racks allow no move. */
  private moveOne(draft: Draft, rule: MoveRule): boolean {
    const { topic, replicas } = draft;
    for (let at = replicas.length - 1; at >= 0; at--) {
      const from = replicas[at]!;
      const keepsRacks = (id: number): boolean =>
        this.racksOf(replicas.with(at, id)) >= this.racksOf(replicas);
      const [to] = this.ids
        .filter((id) => !replicas.includes(id) && rule(topic, from, id) && keepsRacks(id))
        .sort((a, b) => this.compare(topic, a, b));
      if (to === undefined) continue;
      this.count(topic, from, -1);
      this.count(topic, to, 1);
      replicas[at] = to;
      return true;
    }
    return false;
  }

  /** Orders brokers by their number of replicas, and then by their number of replicas of `topic`. */
  private compare(topic: string, a: number, b: number): number {
    return (
      this.replicas.of(a) - this.replicas.of(b) || this.ofTopic(topic, a) - this.ofTopic(topic, b)
    );
  }

  private ofTopic(topic: string, id: number): number {
    return this.ofTopics.of(`${id}:${topic}`);
  }

  private count(topic: string, id: number, change: number): void {
    this.replicas.add(id, change);
    this.ofTopics.add(`${id}:${topic}`, change);
  }

  private racksOf(ids: readonly number[]): number {
    return new Set(ids.map((id) => this.rackById.get(id))).size;
  }
}

/**
 * Reorders replicas so that the brokers are preferred leaders equally often. If the busiest broker shares no partition
 * with an idle one, leadership is passed along a chain of partitions.
 */
function spreadLeaders(drafts: readonly Draft[], brokers: readonly PlanBroker[]): void {
  const ledBy = new Map(brokers.map(({ nodeId }) => [nodeId, new Set<Draft>()]));
  for (const draft of drafts) ledBy.get(draft.replicas[0]!)!.add(draft);
  const unsettled = [...ledBy.keys()];
  while (unsettled.length > 0) {
    unsettled.sort((a, b) => ledBy.get(b)!.size - ledBy.get(a)!.size || a - b);
    const chain = findChain(unsettled[0]!, ledBy);
    if (chain.length === 0) unsettled.shift();
    for (const [draft, leader] of chain) {
      ledBy.get(draft.replicas[0]!)!.delete(draft);
      ledBy.get(leader)!.add(draft);
      draft.replicas = [leader, ...draft.replicas.filter((id) => id !== leader)];
    }
  }
}

/** Returns the fewest changes of leader that pass one leadership from `start` to a broker with at least two fewer. */
function findChain(
  start: number,
  ledBy: ReadonlyMap<number, ReadonlySet<Draft>>,
): readonly (readonly [Draft, leader: number])[] {
  const chains = new Map<number, readonly (readonly [Draft, number])[]>([[start, []]]);
  for (const [from, chain] of chains) {
    for (const draft of ledBy.get(from)!) {
      for (const id of draft.replicas) {
        if (chains.has(id)) continue;
        chains.set(id, [...chain, [draft, id]]);
        if (ledBy.get(id)!.size + 1 < ledBy.get(start)!.size) return chains.get(id)!;
      }
      if (chains.size === ledBy.size) return [];
    }
  }
  return [];
}
