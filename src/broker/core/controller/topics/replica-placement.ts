/**
 * Replica placement for new partitions (StripedReplicaPlacer). From a random start, consecutive partitions begin on
 * consecutive racks, and on consecutive brokers within a rack, so leaders are spread evenly. A partition's replicas
 * span as many racks as possible, and prefer unfenced brokers within a rack. The first replica, the leader, is always
 * on an unfenced broker. After as many partitions as there are unfenced brokers, racks and brokers are shuffled, so
 * that the same brokers do not always share partitions.
 */
import { getOrMake } from '../../../../base/collections/maps.ts';
import type { Prng } from '../../../../base/prng.ts';
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import { type ApiError, apiError } from '../api-error.ts';

export type UsableBroker = {
  readonly brokerId: number;
  readonly rack: string | null;
  readonly fenced: boolean;
};

export type Placement =
  | { readonly kind: 'placed'; readonly replicas: readonly (readonly number[])[] }
  | { readonly kind: 'refused'; readonly error: ApiError };

/** Iterates over the brokers of a rack in a circle, starting one position later for each partition. */
class BrokerRing {
  private readonly brokers: number[];
  /** The index of the first broker to return for the partition that is being placed. */
  private start: number;
  private taken = 0;
  private turn = 0;

  constructor(brokers: number[], prng: Prng) {
    this.brokers = brokers;
    this.start = brokers.length === 0 ? 0 : prng.below(brokers.length);
  }

  get size(): number {
    return this.brokers.length;
  }

  /**
   * Returns the rack's next broker for the partition being placed, or -1 if all have been used. `turn` changes with
   * each new partition.
   */
  next(turn: number): number {
    const { brokers } = this;
    if (brokers.length === 0) return -1;
    if (this.turn !== turn) {
      this.turn = turn;
      this.taken = 0;
      this.start = (this.start + 1) % brokers.length;
    }
    if (this.taken >= brokers.length) return -1;
    const brokerId = brokers[(this.start + this.taken) % brokers.length]!;
    this.taken++;
    return brokerId;
  }

  /**
   * Shuffles the brokers, and makes the next partition start a new pass over them. Departure from Apache Kafka, where a
   * broker list that only the first partition used continues at its old position after a shuffle.
   */
  shuffle(prng: Prng): void {
    shuffle(this.brokers, prng);
    this.turn = -1;
  }
}

type Rack = { readonly unfenced: BrokerRing; readonly fenced: BrokerRing };

class RackRing {
  private readonly racks: Rack[];
  private readonly unfencedCount: number;
  private readonly prng: Prng;
  private turn = 0;
  private start: number;

  constructor(racks: Rack[], prng: Prng) {
    this.racks = racks;
    this.unfencedCount = racks.reduce((sum, { unfenced }) => sum + unfenced.size, 0);
    this.prng = prng;
    this.start = prng.below(racks.length);
  }

  /** Returns the next partition's replicas. There must be at least `factor` brokers, and at least one unfenced. */
  place(factor: number): number[] {
    const { racks, prng } = this;
    if (this.turn === this.unfencedCount && this.unfencedCount > 1) {
      shuffle(racks, prng);
      for (const rack of racks) {
        rack.unfenced.shuffle(prng);
        rack.fenced.shuffle(prng);
      }
      this.turn = 0;
    }
    const first = this.firstReplica();
    const replicas = [first.brokerId];
    // The leader's rack already has a replica, so skip it in the first pass over the racks.
    let skipped = first.rackIndex;
    for (let at = this.start; replicas.length < factor; at = (at + 1) % racks.length) {
      if (at === skipped) {
        skipped = -1;
        continue;
      }
      const rack = racks[at]!;
      const unfenced = rack.unfenced.next(this.turn);
      const brokerId = unfenced >= 0 ? unfenced : rack.fenced.next(this.turn);
      if (brokerId >= 0) replicas.push(brokerId);
    }
    this.turn++;
    this.start = (this.start + 1) % racks.length;
    return replicas;
  }

  private firstReplica(): { readonly brokerId: number; readonly rackIndex: number } {
    for (let at = this.start; ; at = (at + 1) % this.racks.length) {
      const brokerId = this.racks[at]!.unfenced.next(this.turn);
      if (brokerId >= 0) return { brokerId, rackIndex: at };
    }
  }
}

export function placeReplicas(
  brokers: Iterable<UsableBroker>,
  partitionCount: number,
  replicationFactor: number,
  prng: Prng,
): Placement {
  const all = [...brokers];
  const refusal = placementError(all, replicationFactor);
  if (refusal !== null) return { kind: 'refused', error: refusal };
  const racks = new RackRing(rackList(all, prng), prng);
  const replicas: number[][] = [];
  for (let index = 0; index < partitionCount; index++) {
    replicas.push(racks.place(replicationFactor));
  }
  return { kind: 'placed', replicas };
}

function placementError(brokers: readonly UsableBroker[], factor: number): ApiError | null {
  if (brokers.every((broker) => broker.fenced)) {
    const why = 'All brokers are currently fenced, or have all their log directories cordoned.';
    return apiError(ErrorCode.INVALID_REPLICATION_FACTOR, why);
  }
  if (factor <= brokers.length) return null;
  const why =
    `The target replication factor of ${factor} cannot be reached because only ` +
    `${brokers.length} broker(s) are registered or some brokers have all their log ` +
    'directories cordoned.';
  return apiError(ErrorCode.INVALID_REPLICATION_FACTOR, why);
}

/** Groups the brokers by rack, sorted by name. Brokers without a rack form one group, which comes first. */
function rackList(brokers: readonly UsableBroker[], prng: Prng): Rack[] {
  const byRack = new Map<string | null, UsableBroker[]>();
  const sorted = [...brokers].sort((a, b) => a.brokerId - b.brokerId);
  for (const broker of sorted) getOrMake(byRack, broker.rack, () => []).push(broker);
  const named = [...byRack].sort(([a], [b]) => {
    if (a === null || b === null) return a === null ? -1 : 1;
    return a < b ? -1 : 1;
  });
  return named.map(([, members]) => {
    const ids = (fenced: boolean): number[] =>
      members.filter((it) => it.fenced === fenced).map((it) => it.brokerId);
    return {
      fenced: new BrokerRing(ids(true), prng),
      unfenced: new BrokerRing(ids(false), prng),
    };
  });
}

/** Shuffles in place with Fisher-Yates, from the end, like java.util.Collections.shuffle. */
function shuffle<Item>(items: Item[], prng: Prng): void {
  for (let at = items.length - 1; at > 0; at--) {
    const other = prng.below(at + 1);
    const item = items[at]!;
    items[at] = items[other]!;
    items[other] = item;
  }
}
