/**
 * Describes where a request in flight is waiting. Every part that holds tickets reports them in its `notePlaces`, so
 * that GET /inspect/tickets shows all pending requests.
 */

export type PlacedPartition = { readonly topic: string; readonly partition: number };

/**
 * A request in a coordinator shard. It waits for its records to commit (`commit`), or for other members or a timer
 * (`coordinator`).
 */
export type ShardPlace = {
  readonly kind: 'groupShard' | 'transactionShard' | 'shareStateShard';
  readonly partition: number;
  readonly command: string;
  /** The group id or transactional id. Null if the request concerns several. */
  readonly id: string | null;
  readonly waitsFor: 'coordinator' | 'commit';
};

export type TicketPlace =
  /** The response is ready, but waits behind an earlier response on the connection. */
  | { readonly kind: 'replyQueue'; readonly behindTicket: number }
  /** A Fetch that waits for `minBytes`, or for a disk read, which has no deadline (null). */
  | {
      readonly kind: 'parkedFetch';
      readonly waitsFor: 'bytes' | 'disk';
      readonly replicaId: number;
      readonly minBytes: number;
      readonly deadlineMs: number | null;
      readonly partitions: readonly (PlacedPartition & { readonly fetchOffset: number })[];
    }
  | {
      readonly kind: 'parkedShareFetch';
      readonly groupId: string;
      readonly deadlineMs: number | null;
      readonly partitions: readonly PlacedPartition[];
    }
  /** A Produce that waits for its records to be written or replicated. */
  | {
      readonly kind: 'parkedProduce';
      readonly deadlineMs: number | null;
      readonly partitions: readonly (PlacedPartition & { readonly requiredOffset: number })[];
    }
  | {
      readonly kind: 'parkedDeleteRecords';
      readonly deadlineMs: number;
      readonly partitions: readonly (PlacedPartition & { readonly requiredOffset: number })[];
    }
  | ShardPlace
  /** The request waits for a coordinator's internal topic to be created. */
  | { readonly kind: 'internalTopic'; readonly topic: string; readonly deadlineMs: number }
  /** The request waits for a remote transaction coordinator to verify the transaction, or for a retry. */
  | { readonly kind: 'transactionVerification'; readonly coordinatorId: number | null }
  | { readonly kind: 'transactionMarkers' }
  /** The request waits for a call to the share coordinator on another broker, or to retry one. */
  | { readonly kind: 'shareState' }
  /** A Produce that waits for `_schemas` to be read, for schema validation. */
  | { readonly kind: 'schemas'; readonly deadlineMs: number }
  /** A search by timestamp that waits for the object store, or for the metadata of remote segments. */
  | { readonly kind: 'remoteTier'; readonly deadlineMs: number }
  /** A search by timestamp that waits until a segment without timestamps is verified. */
  | { readonly kind: 'segmentCheck'; readonly partitions: readonly PlacedPartition[] }
  /** The request waits for the next block of producer ids. */
  | { readonly kind: 'producerIds' }
  /**
   * The request waits for the active controller, which is not known yet (`unknown`), in this process (`here`) or
   * `remote`.
   */
  | {
      readonly kind: 'forwarder';
      readonly controller: 'unknown' | 'here' | 'remote';
      readonly deadlineMs: number;
    }
  /** The controller has decided the request. The response waits until this node has applied the proposed records. */
  | { readonly kind: 'controller'; readonly requiredOffset: number }
  /** A Fetch or Vote request from another replica of the metadata log. */
  | { readonly kind: 'quorum' }
  /** No part has reported the ticket, which indicates a bug in the broker. */
  | { readonly kind: 'unknown' };

/** Reports where a ticket waits. A later report for the same ticket replaces an earlier one. */
export type NotePlace = (ticket: number, place: TicketPlace) => void;

/** Converts an infinite deadline to null, because JSON cannot represent Infinity. */
export function finiteDeadline(deadlineMs: number): number | null {
  return Number.isFinite(deadlineMs) ? deadlineMs : null;
}
