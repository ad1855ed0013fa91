/**
 * In the calm mode, a broker may refuse a request for a partition only for one of Apache Kafka's reasons, or to keep a producer's
 * batches in order: behind a refused batch, or once after the partition has moved to another broker. A broker that has just
 * started cannot know whether a replicated partition has moved.
 */
import { Violation } from './violation.ts';

export type PartitionState = {
  /** -1 without a leader. */
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly isUnderMinIsr: boolean;
  readonly isReplicated?: boolean;
};

export type Outcome = {
  readonly nodeId: number;
  /** The name of the error code, or `NONE`. */
  readonly error: string;
  readonly message: string | null;
  /** Whether the partition's latest change has yet to reach the node's metadata. Apache Kafka acts on the old state too. */
  readonly hasOldMetadata?: boolean;
  /** Set for a batch with a producer id. `producer` is unique for an id and an epoch. */
  readonly batch?: { readonly producer: string; readonly sequence: number } | undefined;
};

/** How long a change of the leading broker counts as recent: the default of a producer's `metadata.max.age.ms`. */
export const RECENT_CHANGE_MS = 300_000;
/** How long a broker may take to act on a change of a partition. */
export const PROPAGATION_MS = 2000;

/** Apache Kafka returns these errors only if the broker is not the leader, has just been elected, or has too small an ISR. */
const UNAVAILABLE =
  /^(NOT_LEADER_OR_FOLLOWER|NOT_ENOUGH_REPLICAS|(LEADER|REPLICA|OFFSET)_NOT_AVAILABLE)$/;
/** Apache Kafka passes on the error of a transaction's coordinator with this message, and gives the others none. */
const KAFKA_MESSAGE = /^Unable to verify the partition has been added to the transaction/;

const CHECK_MESSAGE = /^The producer's open transaction is being checked/;
const ORDER_MESSAGE = /^Any earlier batch of this producer must be retried first/;

export type Reason = 'a change of leader' | 'a refused batch' | "its leader's startup";

/** Judges the responses for one partition. */
export class Refusals {
  private readonly name: string;
  private readonly nowMs: () => number;
  private state: PartitionState = { leaderId: -1, leaderEpoch: -1, isUnderMinIsr: false };
  private changedAtMs: number = -Infinity;
  /** The last broker that has led. A restart or a new leader epoch does not change it. */
  private leadingId = -1;
  private movedAtMs: number = -Infinity;
  private startedAtMs: number = -Infinity;
  /** The batches that were refused although no earlier one was. */
  private readonly doubted: Set<string> = new Set();
  /** The sequences of each producer that were refused, and not accepted since. */
  private readonly refused: Map<string, Set<number>> = new Map();

  constructor(name: string, nowMs: () => number) {
    this.name = name;
    this.nowMs = nowMs;
  }

  onCommitted(state: PartitionState): void {
    const { leaderId, leaderEpoch, isUnderMinIsr } = state;
    const nowMs = this.nowMs();
    if (leaderEpoch !== this.state.leaderEpoch || isUnderMinIsr !== this.state.isUnderMinIsr)
      this.changedAtMs = nowMs;
    // One commit of the metadata can hold several elections, whose leaders no image shows.
    if (leaderEpoch > this.state.leaderEpoch + 1 && state.isReplicated) this.movedAtMs = nowMs;
    this.state = state;
    if (leaderId < 0) return;
    if (this.leadingId >= 0 && leaderId !== this.leadingId) this.movedAtMs = nowMs;
    this.leadingId = leaderId;
  }

  onRestarted(nodeId: number): void {
    if (nodeId !== this.leadingId || !this.state.isReplicated) return;
    this.startedAtMs = this.nowMs();
    this.doubted.clear();
  }

  /** Returns why a defence was allowed to refuse the request, or null if none has. */
  onResponse(outcome: Outcome): Reason | null {
    const { nodeId, error, message, batch } = outcome;
    const refused = [...(this.refused.get(batch?.producer ?? '') ?? [])];
    if (batch !== undefined) {
      const left =
        error === 'NONE'
          ? refused.filter((it) => it > batch.sequence)
          : [...refused, batch.sequence];
      this.refused.set(batch.producer, new Set(left));
    }
    if (!this.isByDefence(outcome)) return null;
    if (batch !== undefined && UNAVAILABLE.test(error) && ORDER_MESSAGE.test(message ?? '')) {
      if (refused.some((it) => it < batch.sequence)) return 'a refused batch';
      const identity = `${nodeId} ${this.state.leaderEpoch} ${batch.producer} ${batch.sequence}`;
      const isFirst = !this.doubted.has(identity);
      this.doubted.add(identity);
      const recentMs = this.nowMs() - RECENT_CHANGE_MS - PROPAGATION_MS;
      if (isFirst && this.movedAtMs >= recentMs) return 'a change of leader';
      if (isFirst && this.startedAtMs >= recentMs) return "its leader's startup";
    }
    throw new Violation(
      this.name,
      `node ${nodeId} refuses a request needlessly: ${error}, ${message ?? 'without a message'}`,
    );
  }

  private isByDefence({ nodeId, error, message, hasOldMetadata }: Outcome): boolean {
    if (error === 'KAFKA_STORAGE_ERROR') return true;
    if (!UNAVAILABLE.test(error)) return false;
    // A deposed leader misses the markers that its successor gets. It could not commit the producer's batch either.
    if (CHECK_MESSAGE.test(message ?? '') && nodeId !== this.state.leaderId) return false;
    if (message !== null) return !KAFKA_MESSAGE.test(message);
    if (hasOldMetadata === true && nodeId === this.state.leaderId) this.changedAtMs = this.nowMs();
    const { leaderId, isUnderMinIsr } = this.state;
    return (
      nodeId === leaderId && !isUnderMinIsr && this.nowMs() - this.changedAtMs > PROPAGATION_MS
    );
  }
}
