/** What the other replicas have answered about the records that a log needs, for `repair-table.ts`. */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { CompactionFacts } from './compaction-facts.ts';
import type { LogEvidence } from './log-evidence.ts';

/**
 * Why a replica has not supplied a damaged range. It is `behind` if it has no committed copy: after a restart, its high
 * watermark is outdated, and it serves nothing beyond that.
 */
export type Refusal =
  | { readonly kind: 'down' | 'silent' | 'behind' | 'redirects' | 'noGoodCopy' }
  | { readonly kind: 'error'; readonly errorCode: number };

/**
 * - `none`: the partition has no other replica.
 * - `pending`: the peers have not answered yet.
 * - `unsure`: their answers prove nothing, for example because one is down.
 * - `has`, `lacks`: they have the records, or will never supply them.
 */
export const PEER_FACTS = ['none', 'pending', 'unsure', 'has', 'lacks'] as const;
export type PeerFact = (typeof PEER_FACTS)[number];

export type PeerAnswer =
  | { readonly kind: PeerFact }
  /** The refusals in the last of `roundCount` failed rounds of a repair. */
  | {
      readonly kind: 'refusals';
      readonly roundCount: number;
      readonly refusals: readonly Refusal[];
    }
  /** The leader's next batches. `isHeld` says that it has kept its tombstones since the log was empty (`tombstone-hold.ts`). */
  | {
      readonly kind: 'batches';
      readonly skipsOffsets: boolean;
      readonly isHeld: boolean;
      readonly compaction: CompactionFacts | null;
    }
  /** Where the epoch of the catch-up's target ends on a new leader. */
  | { readonly kind: 'epochEnd'; readonly endOffset: number }
  /** The leader lacks the log's records from `endOffset` on. `isSuccessor` says that it has taken over from this replica. */
  | {
      readonly kind: 'divergence';
      readonly endOffset: number;
      readonly lacksOwnEpoch: boolean;
      readonly isSuccessor: boolean;
    };

export const NO_PEER: PeerAnswer = { kind: 'none' };
export const PENDING: PeerAnswer = { kind: 'pending' };
export const HAS: PeerAnswer = { kind: 'has' };
export const LACKS: PeerAnswer = { kind: 'lacks' };

/** A follower learns of a commit with its next fetch, so the first rounds can fail although it has the records. */
const ROUNDS_MIN = 3;
const TEMPORARY_ERRORS: readonly number[] = [
  ErrorCode.KAFKA_STORAGE_ERROR,
  ErrorCode.OFFSET_NOT_AVAILABLE,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.UNKNOWN_TOPIC_ID,
];

export function peerFactOf(answer: PeerAnswer, log: LogEvidence): PeerFact {
  switch (answer.kind) {
    case 'refusals':
      if (answer.roundCount < ROUNDS_MIN) return 'pending';
      return answer.refusals.some(isTemporary) ? 'unsure' : 'lacks';
    case 'batches':
      if (answer.isHeld || !maySkipTombstone(answer.compaction, log)) return 'has';
      // A leader states the gaps that faults have left, so only compaction explains those of a silent one.
      if (answer.compaction === null) return 'lacks';
      return answer.compaction.supersedingEndOffset > log.logEndOffset ? 'lacks' : 'unsure';
    case 'epochEnd':
      return answer.endOffset >= log.missing.catchUp.target.endOffset ? 'has' : 'lacks';
    case 'divergence': {
      // A leader never loses records of its own epoch or a later one, unless its state was rolled back.
      const firstOffset = Math.max(answer.endOffset, log.logStartOffset);
      if (answer.lacksOwnEpoch || firstOffset < log.highWatermark) return 'lacks';
      // A former leader knows what it has committed. Any other follower learns it a fetch late, or from a checkpoint.
      return answer.isSuccessor ? 'has' : 'unsure';
    }
    default:
      return answer.kind;
  }
}

/** Returns whether the leader may have removed a tombstone or a marker that the log has not reached. */
export function maySkipTombstone(stated: CompactionFacts | null, log: LogEvidence): boolean {
  return stated === null || stated.removedEndOffset > log.logEndOffset;
}

function isTemporary(refusal: Refusal): boolean {
  if (refusal.kind === 'error') return TEMPORARY_ERRORS.includes(refusal.errorCode);
  return refusal.kind !== 'redirects' && refusal.kind !== 'noGoodCopy';
}
